package io.heddle.it.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.ovn.OvnReason;
import io.heddle.packets.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordedResultsTest {
  @Test
  void reasonExcusesOnlyTheRecordedResult(@TempDir Path folder) throws IOException {
    var file = Files.createFile(folder.resolve("results.txt"));
    new RecordedResults(file).replace("a", excused("  only OVN: x"));
    var recorded = new RecordedResults(file);
    assertEquals(Optional.empty(), recorded.fault("a", excused("  only OVN: x\n  OVN lacks y")));
    assertTrue(recorded.fault("a", excused("  only OVN: y")).orElseThrow().endsWith("only OVN: y"));
    assertTrue(recorded.fault("a", excused("  only OVN: x", "  only OVN: x")).isPresent());
    assertTrue(recorded.fault("a", excused()).isPresent());
    assertTrue(recorded.fault("b", excused("  only OVN: x")).isPresent());
  }

  @Test
  void eachSectionOfAFileIsAPossibleResult(@TempDir Path folder) throws IOException {
    var file = Files.writeString(folder.resolve("results.txt"), "== a\nx\n\n== a\ny\n");
    new RecordedResults(file).replace("a", List.of("y"));
    var recorded = new RecordedResults(file);
    assertEquals(Optional.empty(), recorded.fault("a", List.of("x")));
    assertEquals(Optional.empty(), recorded.fault("a", List.of("y")));
    assertTrue(recorded.fault("a", List.of("x", "y")).isPresent());
  }

  @Test
  void eachFileWithADeliberateDifferenceHasResults() throws IOException {
    var deliberate = new TreeSet<String>();
    for (var file : Script.all(Path.of("..", "flow-compiler").resolve(Script.FOLDER))) {
      if (Files.readAllLines(file).stream()
          .flatMap(line -> OvnReason.parse(line).stream())
          .anyMatch(reason -> reason.kind() == OvnReason.Kind.DELIBERATE)) {
        deliberate.add(file.getFileName().toString());
      }
    }
    assertEquals(deliberate, new TreeSet<>(new RecordedResults(RecordedResults.FILE).files()));
  }

  private static List<String> excused(String... differences) {
    var reasons = new Reasons("file");
    reasons.read(new Script.Entry(1, "# ovn: deliberate: why", "", List.of()));
    for (var difference : differences) {
      reasons.differs(new Script.Entry(2, "send", "send", List.of()), difference);
    }
    return reasons.excused();
  }
}
