package io.heddle.northbound.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.v1.AuditRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

class TextTableTest {
  private static String table() {
    var table = new TextTable("A", "LONG", "NONE", "C");
    table.add("one", "2", "", "");
    table.add("", "three", "", "x");
    return table.text();
  }

  @Test
  void columnsFitTheirWidestCellAndEmptyOnesAreLeftOut() {
    assertEquals(
        """
        A    LONG   C
        one  2
             three  x
        """,
        table());
  }

  @Test
  void controlCharactersAreNotPrinted() {
    var table = new TextTable("NAME");
    table.add("\u001b[2Jlsp\n\u202e1\"\\ü");
    assertEquals("NAME\n\uFFFD[2Jlsp \uFFFD1\"\\ü\n", table.text());
    assertEquals("a\nb\uFFFD", SafeText.lines("a\nb\u0007"));
    assertEquals("a b\uFFFD", SafeText.oneLine("a\r\nb\u0007"));
  }

  @Test
  void anEmptyListPrintsNothing() {
    var none = new ProblemsView(List.of());

    assertEquals("", none.text());
  }

  @Test
  void theAuditLogNamesTheEndpoint() {
    var commit = AuditRecord.newBuilder().setRevision(7);
    commit.getOriginBuilder().setDoor("grpc");

    var lines = new AuditView(List.of(commit.build())).text().lines().toList();
    assertEquals("grpc", lines.get(1).substring(lines.get(0).indexOf("ENDPOINT")));
  }
}
