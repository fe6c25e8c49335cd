package io.heddle.it;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.SourceTree;
import io.heddle.model.Thorough;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code make release-check} and {@code make search} continue where they have stopped. */
@Thorough
class ReleaseCheckTest {
  private static final String FIRST = "a printf a >>ran";
  private static final String LAST = "c printf c >>ran";

  @TempDir Path folder;

  @Test
  void onlyAFailedStepRunsAgainAndItsFailureStaysVisible() throws Exception {
    var steps = List.of(FIRST, "b printf b >>ran; cat repaired", LAST);
    assertTrue(run(1, steps, "steps results").contains("2 of 3 steps"));
    Files.createFile(folder.resolve("repaired"));
    assertTrue(run(1, steps, "steps results").contains("needs its CAUSE"));
    run(1, steps, "steps --cause='all of them' results");
    run(0, steps, "steps --only=b --cause='a missing file' results");
    assertTrue(run(0, steps, "steps results").contains("passed after a failure: a missing file"));
    assertEquals("abcb", ran());
    assertTrue(Files.readString(folder.resolve("results/b.failed")).contains("repaired"));
  }

  @Test
  void anInterruptedStepHasNotPassedWhateverItsStatus() throws Exception {
    var steps = List.of(FIRST, "b printf b >>ran; [ -z \"$STOP\" ] || kill -$STOP $STEPS", LAST);
    run(130, steps, "STOP=TERM STEPS=$$ exec steps results");
    run(137, steps, "STOP=KILL STEPS=$$ exec steps results");
    run(0, steps, "STOP= steps results");
    assertEquals("abbbc", ran());
  }

  @Test
  void aResultHoldsOnlyForItsCommand() throws Exception {
    run(0, List.of(FIRST, LAST), "steps results");
    run(0, List.of(FIRST, "c printf C >>ran"), "steps results");
    assertEquals("acC", ran());
  }

  @Test
  void aRepairRepeatsItsTopicsAndALargeChangeEverything() throws Exception {
    var steps =
        List.of(
            "a [topic=^nat/] printf a >>ran",
            "b [topic=^raft/] printf b >>ran",
            "ci [topic=.] printf c >>ran");
    var start = "sha256sum nat/* raft/* other/* >sums && steps --sources sums results";
    run(0, steps, "mkdir nat raft other; touch nat/A raft/A other/A; " + start);
    run(0, steps, "echo repaired >nat/A; " + start);
    run(0, steps, "echo repaired >other/A; " + start);
    run(0, steps, "mv raft/A raft/B; " + start);
    run(0, steps, start);
    assertEquals("abc" + "ac" + "c" + "bc", ran());
    run(0, steps, "rm ran; touch other/{1..30}; " + start);
    assertEquals("abc", ran());
  }

  @Test
  void aRunOfAGivenTimeTakesTheOldestResultFirst() throws Exception {
    var steps = List.of(FIRST, "b printf b >>ran; [ -z \"$BROKEN\" ]", LAST);
    run(0, steps, "for run in 1 2 3 4; do steps --minutes 0 results <input || exit; done");
    run(1, steps, "BROKEN=1 steps --minutes 0 results");
    assertEquals("abcab", ran());
  }

  @Test
  void onlyAFailedStepGetsItsSeedAgain() throws Exception {
    var steps = List.of("a echo $ROTATION >>ran; [ -z \"$BROKEN\" ]");
    run(1, steps, "BROKEN=1 steps --fresh results");
    run(0, steps, "for run in 1 2; do steps --fresh --minutes 0 results <input || exit; done");
    var seeds = ran().lines().toList();
    assertEquals(seeds.get(0), seeds.get(1));
    assertNotEquals(seeds.get(1), seeds.get(2));
  }

  @Test
  void aStepGetsNoSeedUnlessItIsAskedFor() throws Exception {
    run(0, List.of("a [ -z \"$ROTATION\" ]"), "steps results");
  }

  /** The search ends when each step has failed, which b does in its third run. */
  @Test
  void aSearchContinuesAfterAFailureAndItsCommandRepeatsTheSeed() throws Exception {
    var steps =
        List.of(
            "a bash -c 'echo $ROTATION >>a; false'",
            "b echo $ROTATION >>ran; [ $(wc -l <ran) -lt 3 ]",
            "c [minutes=61] echo long >>ran");
    var output = run(1, steps, "steps --search findings --minutes 60 results");
    assertEquals(3, Set.copyOf(ran().lines().toList()).size(), output);
    var findings = Files.readAllLines(folder.resolve("findings"));
    assertEquals(2, findings.size());
    assertTrue(output.lines().toList().containsAll(findings), output);
    run(1, steps, findings.get(0));
    var seeds = Files.readAllLines(folder.resolve("a"));
    assertEquals(List.of(seeds.get(0), seeds.get(0)), seeds);
  }

  @Test
  void aSearchBeginsWithTheStepsThatEarlierOnesLeftOut() throws Exception {
    var steps = List.of(FIRST, "b printf b >>ran; false", LAST);
    run(0, steps, "for run in 1 2 3; do steps --search found --minutes 0 results <input; done; :");
    assertEquals("abc", Stream.of(ran().split("", 0)).sorted().collect(joining()));
  }

  @Test
  void anOpenFindingBlocksTheRelease() throws Exception {
    var finding = "ROTATION=7 make storm";
    Files.writeString(folder.resolve("found"), "# A comment\n" + finding + "\n");
    var output = run(1, List.of(), "FINDINGS=$PWD/found release-check --list");
    assertTrue(output.contains(finding), output);
    run(1, List.of(), "FINDINGS=$PWD/found search --findings");
    run(0, List.of(), "sed -i 2d found; FINDINGS=$PWD/found search --findings");
  }

  /** The limit ends the daemon after a second of CPU time, and the pipe stays open until then. */
  @Test
  void theCpuTimeOfAStepIncludesItsDaemons() throws Exception {
    var daemon = "pid=$(setsid -f sh -c 'echo $$; ulimit -t 1; while :; do :; done')";
    var step = "a " + daemon + "; while [ -e /proc/$pid ]; do sleep 0.01; done";
    var output = run(0, List.of(step), "steps results");
    assertTrue(output.contains("with 1 s of CPU time"), output);
  }

  /** A pipe opens only if both of its steps run, and a lock is free only if a step is alone. */
  @Test
  void stepsRunSideBySideAsFarAsLoadsAndLabsAllow() throws Exception {
    var alone = " flock --nonblock lock sleep 0.2";
    var start = "PROCESSORS=2 steps results";
    run(
        0,
        List.of("a [load=1] echo >p", "b [load=1] cat p q", "c [load=0] echo >q"),
        "mkfifo p q; " + start);
    run(0, List.of("a [load=1.2]" + alone, "b [load=1]" + alone), start);
    run(0, List.of("c [load=1 lab=x]" + alone, "d [load=1 lab=x]" + alone), start);
  }

  @Test
  void testsAndTheManualAreNoSourcesOfTheProduct() throws Exception {
    var files = run(0, List.of(), "sources").lines().map(line -> line.substring(66)).toList();
    assertTrue(
        files.containsAll(List.of("pom.xml", "distribution/cni/go.mod", "it/packaging/image")));
    assertEquals(
        List.of(),
        files.stream().filter(file -> file.matches("docs/.*|.*/src/test/.*|it/lab/.*")).toList());
  }

  @Test
  void aPartOfTheStepsIsNoSuccess() throws Exception {
    run(1, List.of(FIRST, LAST), "steps --only=c results");
    run(1, List.of(FIRST, LAST), "steps --list results");
    assertEquals("c", ran());
  }

  @Test
  void theStepsHaveEachLongTestOnceAndEachTopicHasSources() throws Exception {
    var steps = run(0, List.of(), "release-check --steps");
    var classes =
        Pattern.compile("] it/tools/junit '([\\w/:*-]+)' --reports=(?!\\S+-1 )")
            .matcher(steps)
            .results()
            .map(found -> found.group(1))
            .toList();
    assertEquals(classes.stream().distinct().toList(), classes);
    var expected =
        List.of(
            "distribution:*IT", "flow-compiler:*Test", "CrowdIT", "PacketsSoak", "OraclePacketsIT");
    assertTrue(classes.containsAll(expected), steps);
    assertTrue(steps.contains("kernel-13-KernelPacketsIT") && steps.contains("FuzzTest#"), steps);
    assertTrue(steps.endsWith("|.] .ci/run\n"), steps);

    // A topic without files would never repeat its steps, as after a package is renamed.
    var sources = run(0, List.of(), "sources").lines().map(line -> line.substring(66)).toList();
    var topics = run(0, List.of(), ". topics.sh; printf '%s\\n' \"${topics[@]}\"");
    for (var topic : topics.lines().toList()) {
      for (var word : topic.split("\\|(?![^(]*\\))", -1)) {
        assertTrue(sources.stream().anyMatch(Pattern.compile(word).asPredicate()), word);
      }
    }
  }

  /** A Soak is the longer form of the IT with its name. */
  @Test
  void whatCiLeavesOutRunsInTheSearchOrTheReleaseCheck() throws Exception {
    var steps = run(0, List.of(), "search --steps && release-check --steps");
    var find =
        "cd '%s' && grep -rlE '^ *@(Tag\\(\"long\"|EnabledIf.*Depth)' */src/test northbound/*/src/test";
    for (var file : run(0, List.of(), find.formatted(SourceTree.path(""))).lines().toList()) {
      var module = file.replaceFirst("/src/.*", "");
      var name = file.replaceAll(".*/|\\.java", "");
      var all = "'" + module + ":\\*" + (name.endsWith("IT") ? "IT'" : "Test'");
      var step =
          "junit '?(%s:)?%s(%s|Soak)\\b|"
              .formatted(module, name.replaceFirst("IT$", ""), name.endsWith("IT") ? "IT" : "");
      assertTrue(Pattern.compile(step + all).matcher(steps).find(), file);
    }
    for (var lab : List.of("make storm\n", "make migration ONCE=1\n", "ALL=1 it/kubernetes/")) {
      assertTrue(steps.contains(lab), lab);
    }
  }

  @Test
  void theSearchFindsTestsByTheirAnnotationsAndCalls() throws Exception {
    var steps = run(0, List.of(), "search --steps");
    for (var test :
        List.of(
            "flow-compiler:IncrementalTest --tags=random",
            "it:PacketsIT",
            "it:SimulationTest",
            "northbound/api:InterruptedHostTest")) {
      assertTrue(steps.contains("junit " + test), test);
    }
  }

  private String ran() throws IOException {
    return Files.readString(folder.resolve("ran"));
  }

  private String run(int status, List<String> steps, String command) throws Exception {
    var builder =
        new ProcessBuilder("bash", "-c", command)
            .directory(folder.toFile())
            .redirectInput(Files.write(folder.resolve("input"), steps).toFile())
            .redirectErrorStream(true);
    builder.environment().remove("ROTATION");
    var path = Stream.of("release", "tools").map(name -> ":" + Path.of(name).toAbsolutePath());
    builder.environment().put("PATH", System.getenv("PATH") + path.collect(joining()));
    var process = builder.start();
    var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(status, process.waitFor(), output);
    return output;
  }
}
