package io.heddle.northbound.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.v1.AuditRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

class TextTableTest {
  private static String table(Terminal terminal) {
    var table = new TextTable(terminal, "A", "LONG", "NONE", "C");
    table.add("one", "2", "", "");
    table.add("", "three", "", "x");
    return table.text();
  }

  @Test
  void columnsFitTheirWidestCell() {
    assertEquals(
        """
        A    LONG   NONE  C
        one  2
             three        x
        """,
        table(Terminal.CONSOLE));
  }

  @Test
  void heddlectlLeavesOutEmptyColumns() {
    assertEquals(
        """
        A    LONG   C
        one  2
             three  x
        """,
        table(Terminal.HEDDLECTL));
  }

  @Test
  void controlCharactersAreNotPrinted() {
    var table = new TextTable(Terminal.CONSOLE, "NAME");
    table.add("\u001b[2Jlsp\n\u202e1\"\\ü");
    assertEquals("NAME\n?[2Jlsp??1\"\\ü\n", table.text());
    assertEquals("a\nb?", Terminal.CONSOLE.safe("a\nb\u0007"));
    assertEquals("a b\uFFFD", Terminal.HEDDLECTL.oneLine("a\r\nb\u0007"));
  }

  @Test
  void onlyTheConsoleExplainsAnEmptyList() {
    var none = new ProblemsView(List.of());
    assertEquals("There are no problems.\n", none.text(Terminal.CONSOLE));
    assertEquals("", none.text(Terminal.HEDDLECTL));
  }

  @Test
  void theAuditLogNamesTheEndpoint() {
    var commit = AuditRecord.newBuilder().setRevision(7);
    commit.getOriginBuilder().setDoor("grpc");
    for (var terminal : Terminal.values()) {
      var lines = new AuditView(List.of(commit.build())).text(terminal).lines().toList();
      assertEquals("grpc", lines.get(1).substring(lines.get(0).indexOf("ENDPOINT")));
    }
  }
}
