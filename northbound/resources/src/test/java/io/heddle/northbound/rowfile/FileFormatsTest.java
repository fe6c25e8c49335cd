package io.heddle.northbound.rowfile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.schema.ModelLimits;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Transaction;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files are read as common programs save them, or refused with one line that names the cause. */
class FileFormatsTest {
  private static final String ROW = "- {kind: LogicalSwitch, name: \"Büro 東京\"}\n";

  @TempDir private Path folder;

  private static Transaction switches(String... names) {
    return Edit.transaction(
        List.of(names).stream()
            .map(name -> Edit.put(LogicalSwitch.newBuilder().setName(name).build()))
            .toArray(io.heddle.v1.Operation[]::new));
  }

  private static Transaction read(byte[] file) throws Exception {
    return RowFile.read("f", new ByteArrayInputStream(file)).transaction();
  }

  private static String fault(byte[] file) {
    var malformed = assertThrows(RowFile.MalformedException.class, () -> read(file));
    assertEquals(1, malformed.faults().size(), malformed.getMessage());
    var line = malformed.getMessage();
    assertEquals(1, line.lines().count(), line);
    assertFalse(line.matches("(?s).*(Exception|java\\.|com\\.|org\\.).*"), line);
    return line;
  }

  private static String fault(String text) {
    return fault(text.getBytes(StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void unicodeIsRead(String encoding) throws Exception {
    for (var text :
        List.of(
            "\uFEFF" + ROW,
            "\uFEFF" + ROW.replace("\n", "\r\n"),
            ("\uFEFF# Offices\n" + ROW).replace("\n", "\r"))) {
      assertEquals(switches("Büro 東京"), read(text.getBytes(Charset.forName(encoding))));
    }
  }

  @Test
  void otherEncodingsAreReported() {
    var text = "kind: LogicalSwitch\nname: Büro";
    assertEquals(
        "cannot read f: line 2 is not in UTF-8; save it as plain text in UTF-8",
        fault(text.getBytes(StandardCharsets.ISO_8859_1)));
    assertEquals(
        "cannot read f: line 1 has a zero byte; save it as plain text in UTF-8",
        fault("HEDL\0\0\0\1"));
  }

  @Test
  void typographicQuotationMarksAreReported() {
    for (var text :
        List.of(
            "{“kind”: “LogicalSwitch”, “name”: “blue”}",
            "[{\"kind\": \"LogicalSwitch\", \"name\": “blue”}]",
            "kind: LogicalSwitch\nname: “blue”",
            "kind: LogicalSwitch\nname: ‘blue’",
            "- {„kind“: „LogicalSwitch“}",
            "{“kind”:“LogicalSwitch”,“name”:“blue”}",
            "kind: LogicalSwitch\nname: “blue")) {
      assertTrue(fault(text).contains("typographic quotation marks"), text);
    }
  }

  @Test
  void jsonWithCommentsAndTrailingCommasIsRead() throws Exception {
    var row = "{\"kind\": \"LogicalSwitch\", \"name\": \"%s\"}";
    var a = row.formatted("a");
    var b = row.formatted("b");
    for (var text :
        List.of(
            a + "\n" + b + "\n",
            "// exported\n[" + a + ", /* more */ " + b + ",]\n",
            "# exported\n[" + a + ",\n" + b + "] // end",
            a + "\n---\n" + b)) {
      assertEquals(switches("a", "b"), read(text.getBytes(StandardCharsets.UTF_8)), text);
    }
    assertEquals(
        "f: line 1: Unexpected character (','): expected a valid value; put several rows in [ ]",
        fault(a + ",\n" + b));
    assertEquals(
        "f: line 2: the file ends too early; the bracket in line 1 is not closed",
        fault("[" + a + ",\n"));
  }

  @Test
  void otherFormatsAreRefused() {
    for (var text :
        List.of(
            "kind,name\nLogicalSwitch,a",
            "{\"data\":[],\"headings\":[]}",
            "ovn-nbctl ls-add sw0",
            "[switch]\nname = blue\n",
            "> - kind: LogicalSwitch\n>   name: a\n",
            "kind\uFF1A LogicalSwitch",
            "- kind:LogicalSwitch\n  name:a",
            "\u2022 kind: LogicalSwitch\n  name: a",
            "kind: LogicalSwitch\n<<<<<<< ours\nname: a\n=======\n")) {
      assertTrue(fault(text).matches("f.*line \\d.*"), text);
    }
  }

  @Test
  void invisibleCharactersAreReported() {
    assertEquals(
        "f: line 2: delete the invisible character U+200B",
        fault("kind: LogicalSwitch\nname: \u200Ba"));
  }

  /** Word processors and web pages contain spaces that YAML, JSON and addresses do not know. */
  @Test
  void oddSpacesAreReported() throws Exception {
    var row = "{\"kind\": \"LogicalSwitch\", \"name\": \"a\"}";
    for (var text :
        List.of(
            row.replace("{", "{\u00A0"),
            row.replace(": ", ":\u00A0"),
            row.replace(", ", ",\u00A0"),
            row.replace("\":", "\"\u00A0:"),
            "kind: LogicalSwitch\u00A0",
            "kind\u00A0: LogicalSwitch",
            "{kind: LogicalSwitch, name: a\u00A0}",
            "{kind: LogicalSwitchPort, addresses: [\"0a:00:00:00:00:01\u00A010.0.0.1\"]}")) {
      assertTrue(fault(text).contains("replace the no-break space (U+00A0) with a space"), text);
    }
    assertTrue(fault("kind:\u3000LogicalSwitch\nname: a").contains("special space (U+3000)"));
    var quoted = "kind: LogicalSwitch\nname: \"a\u00A0\"";
    assertEquals(switches("a\u00A0"), read(quoted.getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void filesWithoutTextHaveNoRows() {
    for (var text : List.of("", " \n\t\n", "\uFEFF\r\n", "# later\n", "---\n")) {
      assertEquals("f: no rows", fault(text));
    }
    assertEquals("the name of the file is empty", unread(Path.of("")));
  }

  /** YAML 1.2.2, section 6.2. */
  @Test
  void aTabMayFollowAColon() throws Exception {
    var text = "kind: LogicalSwitch\nname:\ta";
    assertEquals(switches("a"), read(text.getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void yamlErrorsSayWhatToDo() {
    var row = "kind: LogicalSwitch\n";
    assertEquals("f: line 2: replace the tab with spaces", fault(row + "\tname: a"));
    assertEquals(
        "f: line 2: put the text that begins with @ in quotation marks", fault(row + "name: @a"));
    for (var text : List.of(row + "  name: a", row + "name: a: b", "- " + row + "name: a")) {
      assertTrue(fault(text).contains("check the indentation"), text);
    }
    assertTrue(fault("%YAML 2.0\n---\n" + row).contains("remove the line with %YAML"));
    assertEquals("f: line 1: the character U+0001 is not allowed", fault("\u0001" + row));
  }

  /** In YAML these texts are keys or anchors, so that the value would be empty. */
  @Test
  void valuesThatYamlWouldLoseAreReported() throws Exception {
    var row = "kind: LogicalSwitch\nname: a\nexternal_ids: ";
    for (var lost : List.of("{a:b}", "{x: y, a:b }", "{a=b, x: y}", "{a=b\n}")) {
      var fault = fault(row + lost);
      assertTrue(fault.endsWith(" needs a colon and a space between the name and the value"), lost);
      assertTrue(fault.startsWith("f: line 3: a"), fault);
    }
    assertEquals(
        "f: line 2: put the text that begins with & in quotation marks: \"&a\"",
        fault("kind: LogicalSwitch\nname: &a\n"));
    for (var empty : List.of("{a:b: , c: }", "{a:b: }", "\n  a:b:\n  c:\n", "{\"a:b\": \"\"}")) {
      var read = RowFile.parse("f", row + empty).transaction().getOperations(0).getPut().getRow();
      assertTrue(read.unpack(LogicalSwitch.class).containsExternalIds("a:b"), empty);
    }
  }

  @Test
  void outputsOfOvnAreReported() {
    var uuid = "5a0a5f0e-7a0e-4a8f-8d4c-0c2a3f6b7d11";
    var listed = "_uuid               : " + uuid + "\nname                : sw\n";
    var shown =
        "switch " + uuid + " (sw0)\n    port p1\n        addresses: [\"0a:00:00:00:00:01\"]\n";
    for (var text : List.of(listed, listed + "\n" + listed, shown, uuid + " (sw0)\n")) {
      assertTrue(fault(text).contains("is the output of ovn-nbctl"), text);
    }
  }

  @Test
  void quotationMarksAndColonsAreExplained() {
    var row = "kind: LogicalSwitch\n";
    assertEquals(
        "f: line 2: the quotation mark is not closed",
        fault(row + "name: \"a\nexternal_ids: {a: b}\n"));
    assertEquals("f: line 2: replace the \\ before s with \\\\", fault(row + "name: \"C:\\sw\""));
    assertTrue(fault(row + "name: 'it's'").contains("quotation marks"));
    assertTrue(fault(row + "name: {{ name }}").contains("text with {{ }} in quotation marks"));
    assertTrue(fault("{kind: LogicalSwitch, other_config: {a: fd00::}}").contains("with a colon"));
    var port = "kind: LogicalSwitchPort\nname: p\naddresses:\n- 0a:00:00:00:00:01 fd00::";
    assertTrue(fault(port).contains("; put a text that ends with a colon in quotation marks"));
  }

  @Test
  void yamlErrorsNameTheLine() {
    assertTrue(fault("- kind: LogicalSwitch\n\tname: a").startsWith("f: line 2: "));
    assertTrue(
        fault("kind: LogicalSwitch\nname: a\u0001").startsWith("f: line 2: the character U+0001 "));
    assertTrue(
        fault("kind: LogicalSwitch\nname:\u00A0a").contains("line 2: replace the no-break space"));
    assertTrue(fault("kind:\u00A0LogicalSwitch").contains("line 1: replace the no-break space"));
    assertTrue(fault("[".repeat(100_000)).startsWith("f: line 1: more than 32 "));
  }

  @Test
  void unreadableFilesAreReported() throws Exception {
    var absent = folder.resolve("absent");
    assertEquals("cannot read " + absent + ": there is no such file", unread(absent));
    assertEquals(folder + ": is a directory", unread(folder));
    var huge = folder.resolve("huge");
    try (var file =
        Files.newByteChannel(
            huge,
            java.nio.file.StandardOpenOption.CREATE_NEW,
            java.nio.file.StandardOpenOption.WRITE)) {
      file.position(RowFile.LENGTH).write(java.nio.ByteBuffer.allocate(1));
    }
    assertEquals(huge + ": is longer than 64 MiB (RowFile.LENGTH)", unread(huge));
  }

  private static String unread(Path file) {
    return assertThrows(RowFile.MalformedException.class, () -> RowFile.read(file)).getMessage();
  }

  @Test
  void tooManyRowsAreRefused() throws IOException {
    var row = "- {kind: LogicalSwitch, name: x}\n";
    var fault = fault(row.repeat(ModelLimits.OPERATIONS_PER_TRANSACTION + 1));
    assertTrue(fault.startsWith("f: line 20001: more than 20000 rows"), fault);
  }
}
