package io.heddle.it.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunSummaryTest {
  /** Surefire has written these. */
  private static final Path REPORTS = Path.of("src/test/resources/reports");

  /** One test failed twice, two failed once, and two never. */
  private static final Path REPEATED = REPORTS.resolve("repeated.xml");

  private final RunSummary summary = new RunSummary();

  @Test
  void namesSkippedTestsWithTheirReasons() throws Exception {
    summary.add(REPORTS.resolve("skipped.xml"));
    summary.add(REPORTS.resolve("empty.xml"));
    assertEquals(
        List.of(
            "Tests that were left out, by reason",
            "make kernel: 1 in SwitchTest",
            "needs the program ovs-vswitchd: 2 in SwitchTest",
            "see its output in Maven's log: all in HostTest"),
        lines(summary.skipped()));
    assertEquals("", summary.failed());
  }

  @Test
  void aRunPassesWithTestsAndWithoutFailures() throws Exception {
    assertFalse(summary.passed());
    summary.add(REPORTS.resolve("skipped.xml"));
    assertTrue(summary.passed());
    summary.add(REPEATED);
    assertFalse(summary.passed());
    assertEquals("Tests run: 9, Failures: 1, Errors: 0, Skipped: 3", summary.totals());
    assertEquals(2, lines(summary.failed()).size(), summary.failed());
  }

  @Test
  void readsAReportWithBinaryOutput(@TempDir Path folder) throws Exception {
    var binary = "" + (char) 1 + (char) 0xFFFF;
    var text = Files.readString(REPEATED).replace("timed out\n", binary);
    summary.add(Files.writeString(folder.resolve("binary.xml"), text));
    assertEquals("Tests run: 5, Failures: 1, Errors: 0, Skipped: 0", summary.totals());
  }

  @Test
  void findsTheNewReportsOfNestedModules(@TempDir Path top) throws Exception {
    var folder = Files.createDirectories(top.resolve("outer/inner/target/failsafe-reports"));
    Files.createFile(Files.createDirectory(top.resolve("src")).resolve("TEST-Sample.xml"));
    var report = Files.createFile(folder.resolve("TEST-New.xml"));
    Files.setLastModifiedTime(
        Files.createFile(folder.resolve("TEST-Old.xml")), FileTime.fromMillis(0));
    assertEquals(List.of(report), RunSummary.reports(top, Instant.ofEpochSecond(1)));
  }

  private static List<String> lines(String text) {
    return text.strip().lines().map(String::strip).toList();
  }
}
