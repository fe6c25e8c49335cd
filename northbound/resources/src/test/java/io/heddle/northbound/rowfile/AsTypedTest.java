package io.heddle.northbound.rowfile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.heddle.model.schema.Schema;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A value is read according to the type of its field, not by what it looks like. */
class AsTypedTest {
  private static <T extends Message> T row(Class<T> type, String text) throws Exception {
    var operations = RowFile.parse("f", text).transaction().getOperationsList();
    var row = operations.get(operations.size() - 1).getPut().getRow();
    return type.cast(Schema.rows().kind(type).parse(row));
  }

  private static LogicalSwitchPort port(String fields) throws Exception {
    return row(
        LogicalSwitchPort.class,
        "{kind: LogicalSwitchPort, name: p, logical_switch: s, %s}".formatted(fields));
  }

  private static String fault(String text) {
    var malformed =
        assertThrows(RowFile.MalformedException.class, () -> RowFile.parse("f", text), text);
    assertEquals(1, malformed.faults().size(), malformed.getMessage());
    assertEquals(1, malformed.getMessage().lines().count(), malformed.getMessage());
    return malformed.getMessage();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1.10",
        "7e10",
        "12e4567",
        "2.50",
        "0x1F",
        "0o17",
        "017",
        "1_000",
        "+5",
        ".5",
        "-0",
        "TRUE",
        "yes",
        "No",
        "on",
        "null",
        "~",
        ".inf",
        "2026-01-02",
        "12:30:45",
        "<<x",
        "123456789012345678901234567890",
        "0a:00:00:00:00:01"
      })
  void plainYamlScalarsAreStringsInStringFields(String typed) throws Exception {
    var row =
        row(
            LogicalSwitch.class,
            "kind: LogicalSwitch\nname: %1$s\nexternal_ids: {version: %1$s, %1$s: x}"
                .formatted(typed));
    assertEquals(typed, row.getName());
    assertEquals(Map.of("version", typed, typed, "x"), row.getExternalIdsMap());
  }

  @Test
  void jsonNumbersAreStringsInStringFields() throws Exception {
    var json = "{\"kind\": \"LogicalSwitch\", \"name\": 1.10, \"external_ids\": {\"v\": 12e4567}}";
    var row = row(LogicalSwitch.class, json);
    assertEquals("1.10", row.getName());
    assertEquals("12e4567", row.getExternalIdsOrThrow("v"));
  }

  @Test
  void nullLeavesAFieldEmpty() throws Exception {
    var port = port("type: null, parent_name: ~, tag: , addresses: null, external_ids: {note: }");
    assertTrue(port.getType().isEmpty());
    assertTrue(!port.hasParentName() && !port.hasTag() && port.getAddressesCount() == 0);
    assertEquals("", port.getExternalIdsOrThrow("note"));
    var json = "{\"kind\": \"LogicalSwitch\", \"name\": null, \"external_ids\": %s}";
    assertEquals("", row(LogicalSwitch.class, json.formatted("null")).getName());
    assertEquals(
        "f row 1 (LogicalSwitch): external_ids:a: cannot be null (line 1)",
        fault(json.formatted("{\"a\": null}")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "17", "+17", "\"17\"", "' 17 '", "17.0", "1.7e1", "0x11", "0o21", "0b10001", "1_7"
      })
  void numbersInEveryNotation(String typed) throws Exception {
    assertEquals(17, port("tag: " + typed).getTag());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1.5",
        "1.000",
        "'1,000'",
        "-1",
        "4294967296",
        "true",
        "1e99",
        "1e999999999",
        "x",
        "''"
      })
  void invalidNumbersAreReported(String typed) {
    var fault = fault("- {kind: LogicalSwitchPort,\n   name: p, tag: %s}".formatted(typed));
    assertTrue(fault.startsWith("f row 1 (LogicalSwitchPort p): tag: \""), fault);
    assertTrue(fault.endsWith(" (line 2)"), fault);
  }

  @Test
  void booleansInEveryNotation() throws Exception {
    for (var typed : List.of("true", "TRUE", "True", "yes", "On", "\"true\"")) {
      assertTrue(port("enabled: " + typed).getEnabled(), typed);
    }
    for (var typed : List.of("false", "FALSE", "no", "off")) {
      var port = port("enabled: " + typed);
      assertTrue(port.hasEnabled() && !port.getEnabled(), typed);
    }
  }

  @Test
  void macAddressesWithDashesOrDots() throws Exception {
    var port =
        port(
            "addresses: [0A-00-00-00-00-01 10.0.0.1, 0a00.0000.0002 dynamic 10.0.0.2, unknown],"
                + " port_security: [0a0000000001 fd00::1]");
    assertEquals(
        List.of("0A:00:00:00:00:01 10.0.0.1", "0a:00:00:00:00:02 dynamic 10.0.0.2", "unknown"),
        port.getAddressesList());
    assertEquals(List.of("0a:00:00:00:00:01 fd00::1"), port.getPortSecurityList());
    var router =
        row(
            LogicalRouterPort.class,
            "{kind: LogicalRouterPort, name: a0-00-00-00-00-01, mac: 0a00.0000.0001}");
    assertEquals("0a:00:00:00:00:01", router.getMac());
    assertEquals("a0-00-00-00-00-01", router.getName(), "a name is no MAC address");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0a00-0000-0001",
        "0a00:0000:0001",
        "0a0000-000001",
        "0a0000000001",
        "0a.00.00.00.00.01",
        "0a\u201100\u201100\u201100\u201100\u201101"
      })
  void macAddressesOfOtherVendors(String typed) throws Exception {
    var port =
        port("addresses: [' %1$s\t 10.0.0.1 '], port_security: ['%1$s,10.0.0.1']".formatted(typed));
    assertEquals(List.of("0a:00:00:00:00:01 10.0.0.1"), port.getAddressesList());
    assertEquals(List.of("0a:00:00:00:00:01,10.0.0.1"), port.getPortSecurityList());
  }

  @Test
  void macAddressesOfDhcpServers() throws Exception {
    var dhcp =
        row(
            DhcpOptions.class,
            "{kind: DhcpOptions, cidr: 10.0.0.0/24, options: {server_mac: 0A-00-00-00-00-01,"
                + " domain_name: 0a-00-00-00-00-01}, external_ids: {server_mac: 0a00.0000.0001}}");
    assertEquals("0A:00:00:00:00:01", dhcp.getOptionsOrThrow("server_mac"));
    assertEquals("0a-00-00-00-00-01", dhcp.getOptionsOrThrow("domain_name"));
    assertEquals("0a00.0000.0001", dhcp.getExternalIdsOrThrow("server_mac"), "free text");
  }

  @Test
  void namesOfFieldsAndKindsInOtherSpellings() throws Exception {
    var row = row(LogicalSwitch.class, "Kind: Logical Switch\nNAME: a\nexternal-ids: {A: b}");
    assertEquals("a", row.getName());
    assertEquals(Map.of("A", "b"), row.getExternalIdsMap());
    assertTrue(fault("{kind: LogicalSwitch, Kind: Acl, name: a}").contains("Kind: there is no"));
  }

  @Test
  void mistypedNamesAreCorrected() {
    assertEquals(
        "f row 1: no kind of row is called LogicalSwich; similar names: LogicalSwitch (line 1)",
        fault("{kind: LogicalSwich}"));
    assertTrue(fault("{kind: switch}").contains("; similar names: LogicalSwitch, LogicalSwitchPo"));
    assertEquals(
        "f row 1 (LogicalSwitchPort p): adresses: there is no such field; similar names: addresses"
            + " (line 1)",
        fault("{kind: LogicalSwitchPort, name: p, adresses: []}"));
  }

  /** Editors leave tabs on blank lines. Within a text of several lines they belong to the text. */
  @Test
  void tabsOnBlankLinesCountOnlyInTexts() throws Exception {
    var row =
        row(
            LogicalSwitch.class,
            """
            - kind: LogicalSwitch
            \t
              name: a\r
             \t\r
              external_ids:
                x: |-
                  1
                  \t
                  2
            \t
                y: >-
                  3
            """);
    assertEquals("a", row.getName());
    assertEquals(Map.of("x", "1\n\t\n2", "y", "3"), row.getExternalIdsMap());
  }

  @Test
  void duplicatesAreRefused() {
    assertEquals(
        "f: line 3: name is given twice, first in line 2",
        fault("kind: LogicalSwitch\nname: a\nname: b"));
    assertEquals(
        "f: line 1: name is given twice, first in line 1",
        fault("{\"kind\": \"LogicalSwitch\", \"name\": \"a\", \"name\": \"b\"}"));
    assertEquals(
        "f row 1 (LogicalSwitchPort p): logical_switch: is given twice (line 1)",
        fault("{kind: LogicalSwitchPort, name: p, logical_switch: a, logicalSwitch: b}"));
    var row = "- {kind: LogicalSwitch, name: a%s}\n";
    var uuid = ", uuid: 5a0a5f0e-7a0e-4a8f-8d4c-0c2a3f6b7d1%d";
    var twice = "f row 2 (LogicalSwitch a): is the same row as row 1 (line 2)";
    assertEquals(twice, fault(row.formatted("") + row.formatted("")));
    assertEquals(twice, fault(row.formatted("") + row.formatted(uuid.formatted(1))));
    assertEquals(twice, fault(row.formatted(uuid.formatted(1)) + row.formatted(uuid.formatted(1))));
  }

  @Test
  void rowsWithEqualNamesAreAllowed() throws Exception {
    var row = "- {kind: LogicalSwitch, name: a, uuid: 5a0a5f0e-7a0e-4a8f-8d4c-0c2a3f6b7d1%d}\n";
    var file = RowFile.parse("f", row.formatted(1) + row.formatted(2));
    assertEquals(2, file.transaction().getOperationsCount());
  }

  @Test
  void yamlAnchorsAndMergeKeysWork() throws Exception {
    var port =
        row(
            LogicalSwitchPort.class,
            """
            - &first {kind: LogicalSwitchPort, name: a, logical_switch: 1.10, tag: 7}
            - <<: *first
              name: b
            """);
    assertEquals("b 1.10 7", port.getName() + " " + port.getLogicalSwitch() + " " + port.getTag());
    assertTrue(fault("{kind: !Ref x}").contains("the tag !Ref is not supported"));
    assertTrue(fault("{kind: *x}").contains("there is no &x before *x"));
  }

  @Test
  void valuesOfTheWrongTypeAreReported() {
    var row = "{kind: LogicalSwitchPort, name: p, %s}";
    var start = "f row 1 (LogicalSwitchPort p): ";
    assertEquals(
        start + "addresses: must be a list: [\"unknown\"] (line 1)",
        fault(row.formatted("addresses: unknown")));
    assertEquals(
        start + "type: must be a single value, not a list (line 1)",
        fault(row.formatted("type: [router]")));
    assertEquals(
        start + "options: must have keys and values: {key: value} (line 1)",
        fault(row.formatted("options: [a]")));
  }
}
