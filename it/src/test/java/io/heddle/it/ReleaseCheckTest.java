package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code make release-check} continues where it has stopped, and runs nothing twice. */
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
    run(1, steps, "CAUSE='all of them' steps results");
    run(0, steps, "ONLY=b CAUSE='a missing file' steps results");
    assertTrue(run(0, steps, "steps results").contains("passed after a failure: a missing file"));
    assertEquals("abcb", ran());
    assertTrue(Files.readString(folder.resolve("results/b.failed")).contains("repaired"));
  }

  @Test
  void anInterruptedStepHasNotPassedWhateverItsStatus() throws Exception {
    var steps =
        List.of(
            FIRST, "b printf b >>ran; [ -z \"$STOP\" ] || kill -$STOP $(ps -o ppid= $PPID)", LAST);
    run(130, steps, "STOP=TERM steps results");
    run(137, steps, "STOP=KILL steps results");
    run(0, steps, "STOP= steps results");
    assertEquals("abbbc", ran());
  }

  @Test
  void resultsHoldOnlyForTheirSourcesAndCommand() throws Exception {
    run(0, List.of(FIRST, LAST), "steps old");
    run(0, List.of(FIRST, LAST), "steps new");
    run(0, List.of(FIRST, "c printf C >>ran"), "steps new");
    run(0, List.of("a [sources=2] printf a >>ran", "c printf C >>ran"), "steps new");
    assertEquals("acacCa", ran());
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

  @ParameterizedTest
  @CsvSource({
    "docs/new.png,",
    "flow-compiler/src/test/java/New.java,",
    "flow-compiler/src/main/java/New.java, compiler member",
    "logical-model/src/main/java/New.java, compiler store member",
    "northbound/store/src/main/java/New.java, store member",
    "northbound/kubernetes/src/main/java/New.java, watcher",
    "new-module/pom.xml, member",
    "distribution/cni/new.go, nodes",
    "distribution/ansible/new.yml, package"
  })
  void aFileChangesOnlyItsParts(String file, String parts) throws Exception {
    var script =
        """
        set -e
        git init -q tree && cd tree && tree=$PWD
        (cd '%s' && cp --parents pom.xml northbound/kubernetes/pom.xml distribution/src/version \
          it/{common.sh,release/sources,packaging/{image,package}} "$tree")
        all() { for part in compiler store member watcher nodes package; do echo $part $(it/release/sources $part); done; }
        all >../before
        install -D pom.xml %s
        all | grep -vFf ../before | cut -d ' ' -f 1 | xargs
        """;
    var changed = run(0, List.of(), script.formatted(Path.of("..").toAbsolutePath(), file));
    assertEquals(parts == null ? "" : parts, changed.strip());
  }

  @Test
  void aPartOfTheStepsIsNoSuccess() throws Exception {
    run(1, List.of(FIRST, LAST), "ONLY=c steps results");
    run(1, List.of(FIRST, LAST), "steps --list results");
    assertEquals("c", ran());
  }

  @Test
  void theStepsHaveEachLongTestOnce() throws Exception {
    var steps = run(0, List.of(), "release-check --steps");
    var classes =
        Pattern.compile("] it/tools/junit ([\\w/-]+(?: -D\\w+.seed=\\d+)?)")
            .matcher(steps)
            .results()
            .map(found -> found.group(1))
            .toList();
    assertEquals(classes.stream().distinct().toList(), classes);
    assertTrue(
        classes.containsAll(
            List.of("distribution", "flow-compiler", "CrowdIT", "PacketsSoak", "OraclePacketsIT")),
        steps);
    assertTrue(steps.contains("kernel-13-KernelPacketsIT") && steps.contains("FuzzTest#"), steps);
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
    builder.environment().remove("ONLY");
    builder
        .environment()
        .put("PATH", System.getenv("PATH") + ":" + Path.of("release").toAbsolutePath());
    var process = builder.start();
    var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(status, process.waitFor(), output);
    return output;
  }
}
