package io.heddle.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.heddle.distribution.Instance.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * The console as an operator sees it, with real hosts: {@code hv1} with {@code vm1} and {@code hv2}
 * with {@code vm2}, in one network. All tests share one container, so the test that deletes rows
 * comes last.
 */
@TestMethodOrder(OrderAnnotation.class)
class ConsoleIT {
  private static final String ROWS =
      """
      [ { "kind": "LogicalSwitch", "name": "web" },
        { "kind": "LogicalSwitchPort", "name": "vm1", "logical_switch": "web",
          "addresses": [ "0a:00:00:00:00:01 10.0.0.1" ] },
        { "kind": "LogicalSwitchPort", "name": "vm2", "logical_switch": "web",
          "addresses": [ "0a:00:00:00:00:02 10.0.0.2" ] },
        { "kind": "LogicalSwitchPort", "name": "spare", "logical_switch": "web" } ]
      """;

  private static final String PACKET = "eth 0a:00:00:00:00:01 > 0a:00:00:00:00:02";

  @TempDir static Path folder;

  private static LabHosts lab;
  private static Instance heddle;

  @BeforeAll
  static void start() throws Exception {
    var ports = Ports.free();
    lab = LabHosts.up(ports.ovsdb());
    heddle = Instance.start(folder.resolve("data"), ports, "0.0.0.0");
    for (int i = 1; i <= 2; i++) {
      lab.call("host", "hv" + i, "192.0.2." + i);
      var mac = "0a:00:00:00:00:0" + i;
      lab.call("vm", "vm" + i, "hv" + i, "vm" + i, mac, "10.0.0." + i + "/24");
    }
    var rows = Files.writeString(folder.resolve("rows.json"), ROWS);
    assertTrue(done("heddle:apply", rows.toString()).matches("(?s)revision \\d+: 4 rows\n.*"));
    // After that Heddle writes no more rows by itself; the tests compare revisions.
    eventually("heddle:show", a -> up(a, "vm1") && up(a, "vm2") && saysWhetherUp(a, "spare"));
  }

  @AfterAll
  static void stop() throws Exception {
    if (heddle != null) {
      heddle.close();
    }
    if (lab != null) {
      lab.close();
    }
  }

  private static boolean up(JsonElement answer, String port) {
    return ports(answer)
        .filter(p -> text(p, "name").equals(port))
        .anyMatch(p -> p.has("up") && p.get("up").getAsBoolean());
  }

  private static boolean saysWhetherUp(JsonElement answer, String port) {
    return ports(answer).anyMatch(p -> text(p, "name").equals(port) && p.has("up"));
  }

  private static Stream<JsonObject> ports(JsonElement answer) {
    return objects(answer.getAsJsonObject().getAsJsonArray("switches"))
        .flatMap(s -> objects(s.getAsJsonArray("ports")));
  }

  @Test
  @Order(1)
  void showPrintsTheChassisOfEachPort() throws Exception {
    var shown = json("heddle:show", "web").getAsJsonObject();
    var vm2 = ports(shown).filter(p -> text(p, "name").equals("vm2")).findFirst().orElseThrow();
    var binding = vm2.getAsJsonArray("bindings").get(0);
    assertEquals("hv2", text(binding, "chassis"));
    assertFalse(up(shown, "spare"));
    var lines = done("heddle:show").lines().toList();
    assertTrue(lines.get(0).matches("SWITCH +KEY +MTU +PORT +ADDRESSES +HOST +INTERFACE +UP"));
    assertTrue(
        lines.stream()
            .anyMatch(
                l ->
                    l.matches(
                        "web +1 +\\d+ +vm1 +0a:00:00:00:00:01 10\\.0\\.0\\.1 +hv1 +\\S+ +up")),
        lines.toString());
    assertTrue(lines.stream().anyMatch(l -> l.matches("web +1 +\\d+ +spare .* down")), "" + lines);
  }

  @Test
  @Order(2)
  void chassisPrintsConnectionsRevisionFlowsAndTunnels() throws Exception {
    var revision = installed();
    var rows = objects(jsonLines("heddle:chassis")).toList();
    assertEquals(List.of("hv1", "hv2"), rows.stream().map(r -> text(r, "name")).toList());
    for (var row : rows) {
      var management = lab.call("address", text(row, "name")).strip();
      var activity = row.getAsJsonObject("activity");
      assertTrue(text(activity, "ovsdb").startsWith(management + ":"), "" + row);
      assertTrue(text(activity, "openflow").contains(management + ":"), "" + row);
      assertEquals(flows(text(row, "name")), activity.get("flows").getAsInt());
      assertEquals(1, activity.get("tunnels").getAsInt(), "" + row);
      if (activity.get("packets_by_reason") instanceof JsonObject reasons) {
        assertEquals(Set.of("TUNNEL_PROBE"), reasons.keySet(), "" + row);
      }
      for (var count : List.of("packets_dropped", "packets_strange", "packets_lost")) {
        assertFalse(activity.has(count), "" + row);
      }
    }
    var encaps = rows.get(0).getAsJsonArray("encaps");
    assertEquals("geneve:192.0.2.1", encaps.get(0).getAsString());

    var lines = done("heddle:chassis").lines().toList();
    var hv2 =
        Pattern.compile(
            "hv2 .* geneve:192\\.0\\.2\\.2 +\\d+ +\\S+:\\d+ +\\S+:\\d+ +" + revision + " +\\d+ +1");
    assertTrue(lines.stream().anyMatch(hv2.asMatchPredicate()), lines.toString());
    assertEquals("The newest revision is " + revision + ".", lines.get(lines.size() - 1));
  }

  /** Waits until the hosts run the newest revision, and returns it. */
  private static String installed() throws Exception {
    done("heddle:wait", "latest", "--for", "installed");
    return text(json("heddle:status"), "revision");
  }

  /** The number of flows according to the host. */
  private static int flows(String host) throws Exception {
    var flows = lab.call("exec", host, "ovs-ofctl", "-OOpenFlow13", "dump-flows", "br-int");
    return (int) flows.lines().filter(l -> l.contains("cookie=")).count();
  }

  @Test
  @Order(3)
  void traceFollowsAPacketToTheOtherHost() throws Exception {
    var answer = json("heddle:trace", "vm1", "'" + PACKET + "'").getAsJsonObject();
    assertTrue(answer.get("works").getAsBoolean(), answer.toString());
    assertEquals("the packet is delivered", text(answer, "verdict"));
    assertTrue(done("heddle:trace", "vm1", "'" + PACKET + "'").contains("hv2 vm2"));

    var unknown = heddle.console("heddle:trace", "nobody", "'" + PACKET + "'");
    assertNotEquals(0, unknown.status());
    assertTrue(unknown.output().contains("no logical port nobody"), unknown.output());
  }

  @Test
  @Order(4)
  void problemsComeAndGo() throws Exception {
    assertEquals("", done("heddle:problems").strip());
    encapAddress("192.0.2.1");
    var problems = eventually(() -> jsonLines("heddle:problems"), all -> !all.isEmpty());
    var problem = problems.getAsJsonArray().get(0);
    assertEquals("Chassis", text(problem, "kind"));
    assertEquals("hv2", text(problem, "name"));
    assertTrue(text(problem, "message").contains("192.0.2.1 is that of chassis"), "" + problem);
    assertTrue(done("heddle:problems").lines().anyMatch(l -> l.startsWith("Chassis  hv2   ")));
    encapAddress("192.0.2.2");
    eventually(() -> jsonLines("heddle:problems"), JsonArray::isEmpty);
  }

  private static void encapAddress(String address) throws Exception {
    lab.call(
        "exec",
        "hv2",
        "ovs-vsctl",
        "set",
        "Open_vSwitch",
        ".",
        "external_ids:ovn-encap-ip=" + address);
  }

  @Test
  @Order(5)
  void statusIsJsonToo() throws Exception {
    var status = json("heddle:status").getAsJsonObject();
    assertTrue(status.get("ready").getAsBoolean());
    assertFalse(status.has("lacking"));
    assertTrue(done("heddle:status").startsWith("ready     yes"));
  }

  @Test
  @Order(6)
  void errorsOfApplyArePrinted() throws Exception {
    var bad =
        Files.writeString(
            folder.resolve("bad.json"),
            """
            [ { "kind": "LogicalSwitch", "name": "lost" },
              { "kind": "LogicalSwitchPort", "name": "p", "logical_switch": "nowhere" } ]
            """);
    var refused = heddle.console("heddle:apply", bad.toString());
    assertNotEquals(0, refused.status());
    assertTrue(refused.output().contains("there is no LogicalSwitch nowhere"), refused.output());
    assertFalse(done("heddle:show").contains("lost"));
    assertNotEquals(0, heddle.console("heddle:apply", folder + "/none.json").status());
    assertNotEquals(0, heddle.console("heddle:delete", "LogicalSwitch", "lost").status());
  }

  @Test
  @Order(6)
  void optionsMayFollowArguments() throws Exception {
    var pki = folder.resolve("pki").toString();
    var names = List.of("--controller", "heddle", "--address", "192.0.2.100", "--chassis", "hv1");
    var words = new ArrayList<>(List.of("heddle:certificates", pki));
    words.addAll(names);
    assertTrue(done(words.toArray(String[]::new)).contains(pki + "/hv1.pem"));
    assertTrue(Files.exists(Path.of(pki, "heddle-key.pem")));

    assertEquals(
        json("heddle:show", "web"), JsonParser.parseString(done("heddle:show", "web", "--json")));
    for (var wrong : List.of("--nothing", "more", "--json=maybe")) {
      var refused = heddle.console("heddle:show", "web", wrong);
      assertNotEquals(0, refused.status(), refused.output());
      assertTrue(refused.output().startsWith("heddle-console: "), refused.output());
    }
  }

  @Test
  @Order(6)
  void theLogLevelCanBeSet() throws Exception {
    done("log:set", "DEBUG", "io.heddle.openflow");
    assertTrue(done("log:get").matches("(?s).*io\\.heddle\\.openflow +\\| DEBUG.*"));
    done("log:set", "DEFAULT", "io.heddle.openflow");
    var wrong = heddle.console("log:set", "LOUD");
    assertNotEquals(0, wrong.status());
    assertTrue(wrong.output().startsWith("There is no log level \"LOUD\"; "), wrong.output());
  }

  @Test
  @Order(6)
  void theLogCanBeRead() throws Exception {
    assertTrue(done("log:display").contains("authenticated"));
    var remote = heddle.heddlectl("log", "--lines", "1000");
    assertTrue(remote.output().contains("authenticated"), remote.output());
  }

  @Test
  @Order(6)
  void accessRulesAreNamedAndCounted() throws Exception {
    var rule =
        Files.writeString(
            folder.resolve("rule.json"),
            """
            [ { "kind": "Acl", "name": "closed", "switches": ["web"], "direction": "to-lport",
                "priority": 5, "match": "ip4.dst == 10.0.0.2", "action": "drop" } ]
            """);
    done("heddle:apply", rule.toString());
    installed();
    var packet = "'" + PACKET + " ip 10.0.0.1 > 10.0.0.2 icmp echo'";
    var traced = heddle.console("heddle:trace", "vm1", packet, "--ct", "est").output();
    assertTrue(
        traced.contains(
            "hv2 SWITCH_OUT_FILTER: access rule closed (drop, to-lport, tier 0, priority 5)"),
        traced);

    lab.call("exec", "vm1", "sh", "-c", "ping -c 3 -i 0.2 -W 1 10.0.0.2 || true");
    var counted =
        eventually("heddle:counters", a -> text(counted(a), "packets").equals("3"))
            .getAsJsonObject();
    assertTrue(counted.getAsJsonArray("silent_chassis").isEmpty(), "" + counted);
    var lines = done("heddle:counters", "--switch", "web").lines().toList();
    assertTrue(
        lines.get(1).matches("web +to-lport +0 +5 +drop +3 +294 +0 +0 +closed .*"), "" + lines);
    assertEquals("", done("heddle:counters", "--rule", "open").strip());
    var observed = done("heddle:observe", "--verdict", "refused");
    assertTrue(observed.contains("Nothing is observed"), observed);
  }

  private static JsonElement counted(JsonElement answer) {
    return answer.getAsJsonObject().getAsJsonArray("rules").get(0);
  }

  /** Otherwise the pager of a closed terminal would read end-of-file for ever. */
  @Test
  @Order(6)
  void thePagerEndsWithItsTerminal() throws Exception {
    try (var terminal = Terminal.open(heddle)) {
      terminal.type("help | less\r").await("bundle:");
      assertTrue(heddle.threads().anyMatch(name -> name.startsWith("pipe-shell:less")));
    }
    long deadline = System.nanoTime() + Instance.PATIENCE.toNanos();
    while (heddle.threads().anyMatch(name -> name.startsWith("pipe-"))) {
      assertTrue(System.nanoTime() < deadline, "the pager still runs");
      Thread.sleep(100);
    }
  }

  /** Types the keys that a user would press. */
  @Test
  @Order(7)
  void tabCompletesCommandsKindsAndNames() throws Exception {
    try (var terminal = Terminal.open(heddle)) {

      var commands = terminal.type("heddle:s\t").await("heddle:status");
      for (var command : List.of("service", "show", "status")) {
        assertTrue(commands.contains("heddle:" + command), commands);
      }
      terminal.line("\u0015");

      var kinds = terminal.type("heddle:delete Lo\t").await("LogicalSwitchPort");
      assertFalse(kinds.contains("PortBinding"), kinds);
      terminal.line("\u0015");

      var names = terminal.type("heddle:trace v\t").await("vm2");
      assertFalse(names.contains("spare"), names);
      terminal.line("\u0015");

      terminal.type("heddle:tr\t").await("trace ");
      terminal.type("sp\t").await("are ");
      var traced = terminal.line("'" + PACKET + "'");
      assertTrue(traced.contains("spare is on "), traced);

      terminal.type("heddle:sh\t").await("show ");
      terminal.type("w\t").await("eb ");
      assertTrue(terminal.line("").contains("0a:00:00:00:00:02 10.0.0.2"));
    }
  }

  @Test
  @Order(8)
  void restoreReplacesRowsByThoseOfABackup() throws Exception {
    var file = folder.resolve("rows.backup").toString();
    var saved = done("heddle:backup", file);
    assertTrue(saved.matches("Wrote [\\d,]+ bytes to " + Pattern.quote(file) + "\\.\\s*"), saved);
    done("heddle:delete", "LogicalSwitchPort", "spare");
    assertFalse(done("heddle:show").contains("spare"));
    assertTrue(done("heddle:restore", file).startsWith("Restored; revision "));
    assertTrue(done("heddle:show").contains("spare"));

    var rows = heddle.console("heddle:restore", folder.resolve("rows.json").toString());
    assertNotEquals(0, rows.status());
    assertTrue(rows.output().contains("backup: cannot be read"), rows.output());
    assertTrue(done("heddle:show").contains("spare"));
  }

  @Test
  @Order(8)
  void guardsRefuseAndAreVerified() throws Exception {
    var rule = "- {kind: Acl, switches: [web], direction: to-lport, match: tcp.dst == 2222, name: ";
    var guard =
        Files.writeString(
            folder.resolve("guard.yaml"),
            rule
                + "shut, priority: 100, action: drop}\n"
                + "- {kind: Guard, name: ssh, rule: never-reaches, from: 'port:vm2', to: 'port:vm1',"
                + " match: tcp.dst == 2222}");
    var acl =
        Files.writeString(folder.resolve("acl.yaml"), rule + "wide, priority: 101, action: allow}");
    done("heddle:apply", guard.toString());
    assertTrue(done("heddle:verify").startsWith("Guard ssh holds"));
    var refused = heddle.console("heddle:apply", acl.toString());
    assertNotEquals(0, refused.status());
    assertTrue(refused.output().contains("ACL wide accepts it"), refused.output());
    done("heddle:delete", "Guard", "ssh");
  }

  @Test
  @Order(8)
  void changesArePlannedConfirmedAndRolledBack() throws Exception {
    var file =
        Files.writeString(folder.resolve("red.yaml"), "{kind: LogicalSwitch, name: red}")
            .toString();
    var saved = folder.resolve("red.plan").toString();
    var plan = done("heddle:plan", file, "--prune", "--owner", "red", "--out", saved);
    assertTrue(plan.contains("+ LogicalSwitch red") && plan.contains("owner red"), plan);
    assertTrue(
        done("heddle:apply", saved, "--confirm-within", "10m").contains("heddlectl confirm"));
    var revision = text(jsonLines("heddle:history").get(0), "revision");
    assertTrue(done("heddle:confirm").contains(": confirmed revision " + revision));
    assertTrue(heddle.console("heddle:apply", saved).output().contains("the plan is stale"));
    assertTrue(done("heddle:diff", revision).contains("+ LogicalSwitch red"));
    assertTrue(done("heddle:rollback", revision, "--dry-run").contains("- LogicalSwitch red"));
    assertTrue(done("heddle:rollback", revision).contains(": rolled back revision " + revision));
    assertTrue(done("heddle:diff", revision, "latest").contains("- LogicalSwitch red"));
    assertTrue(done("heddle:history").contains("rolls back " + revision));
  }

  @Test
  @Order(9)
  void deleteRemovesRows() throws Exception {
    try (var terminal = Terminal.open(heddle)) {
      terminal.type("heddle:del\t").await("delete ");
      // LogicalSwitch is a kind of its own, so completion needs one more letter.
      terminal.type("LogicalSwitchP\t").await("ort");
      terminal.type(" sp\t").await("are ");
      assertTrue(terminal.line("").contains("revision "));
    }
    assertFalse(done("heddle:show").contains("spare"));
    assertTrue(done("heddle:delete", "LogicalSwitch", "web").startsWith("revision "));
    assertEquals("There are no switches.", done("heddle:show").strip());
  }

  /** Runs a command, which must succeed, and returns its output. */
  private static String done(String... command) throws Exception {
    var answer = heddle.console(command);
    assertEquals(0, answer.status(), answer.output());
    return answer.output();
  }

  private static JsonElement json(String... command) throws Exception {
    var words = new ArrayList<>(List.of(command));
    words.add(1, "--json");
    return JsonParser.parseString(done(words.toArray(String[]::new)));
  }

  private static JsonArray jsonLines(String command) throws Exception {
    var all = new JsonArray();
    done(command, "--json").lines().map(JsonParser::parseString).forEach(all::add);
    return all;
  }

  private static JsonElement eventually(String command, Predicate<JsonElement> wanted)
      throws Exception {
    return eventually(() -> json(command), wanted);
  }

  private static <T> T eventually(Callable<T> ask, Predicate<T> wanted) throws Exception {
    long deadline = System.nanoTime() + Instance.PATIENCE.toNanos();
    var answer = ask.call();
    while (!wanted.test(answer)) {
      assertTrue(System.nanoTime() < deadline, "the answer is still " + answer);
      Thread.sleep(200);
      answer = ask.call();
    }
    return answer;
  }

  private static Stream<JsonObject> objects(JsonArray array) {
    return StreamSupport.stream(array.spliterator(), false).map(JsonElement::getAsJsonObject);
  }

  private static String text(JsonElement object, String member) {
    var value = object.getAsJsonObject().get(member);
    return value == null ? "" : value.getAsString();
  }
}
