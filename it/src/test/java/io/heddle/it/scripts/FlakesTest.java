package io.heddle.it.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script that lists tests that passed only when they were repeated. */
class FlakesTest {
  /** Written by Surefire. One test failed twice, two failed once, and two never. */
  private static final Path REPORT = Path.of("src/test/resources/flakes/repeated.xml");

  @Test
  void namesEachTestWithItsFirstFailure() throws Exception {
    assertEquals(
        List.of(
            "Tests that passed only when repeated: 2."
                + " Each may hide a fault of the product: find the cause.",
            "FLAKY example.PingTest#losesAPacket",
            "org.opentest4j.AssertionFailedError: replies ==> expected: <10> but was: <9>",
            "PingTest.java:7, see " + REPORT,
            "FLAKY example.PingTest#connects(int)[2]",
            "java.io.IOException: timed out after 1 s",
            "PingTest.java:9, see " + REPORT),
        flakes(REPORT).lines().map(String::strip).filter(line -> !line.matches("!*")).toList());
  }

  @Test
  void namesWhatTestsHaveRepeatedByThemselves(@TempDir Path folder) throws Exception {
    var repeats =
        Files.writeString(
            folder.resolve("repeats.txt"), "OraclePacketsIT nat.packets\tline 7 differs\n");
    assertEquals(
        List.of("FLAKY OraclePacketsIT nat.packets", "line 7 differs"),
        flakes(repeats).lines().skip(3).limit(2).map(String::strip).toList());
  }

  @Test
  void printsNothingWithoutSuchTests(@TempDir Path folder) throws Exception {
    var steady = Files.readString(REPORT).replaceAll("(?s)<(flaky\\w+) .*?</\\1>", "");
    assertEquals("", flakes(Files.writeString(folder.resolve("steady.xml"), steady)));
  }

  private static String flakes(Path report) throws Exception {
    var process = new ProcessBuilder("tools/flakes", "" + report).redirectErrorStream(true).start();
    var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output;
  }
}
