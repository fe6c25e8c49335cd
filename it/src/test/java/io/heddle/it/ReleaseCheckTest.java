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
    assertTrue(run(0, steps, "steps results").contains("passed after a failure"));
    run(0, steps, "steps results");
    assertEquals("abcb", ran());
    assertTrue(Files.readString(folder.resolve("results/b.failed")).contains("repaired"));
  }

  @Test
  void anInterruptedStepHasNotPassedWhateverItsStatus() throws Exception {
    var steps = List.of(FIRST, "b printf b >>ran; [ -z \"$STOP\" ] || kill -$STOP $PPID", LAST);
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
    assertEquals("acacC", ran());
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
        Pattern.compile(" -Dit.test=(\\w+)")
            .matcher(steps)
            .results()
            .map(found -> found.group(1))
            .toList();
    assertEquals(classes.stream().distinct().toList(), classes);
    assertTrue(
        classes.containsAll(List.of("JavaVersionsIT", "CrowdIT", "PacketsSoak", "OraclePacketsIT")),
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
