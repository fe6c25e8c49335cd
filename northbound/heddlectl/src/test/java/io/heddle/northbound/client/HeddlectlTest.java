package io.heddle.northbound.client;

import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Eventually;
import io.heddle.model.FreePort;
import io.heddle.model.Thorough;
import io.heddle.model.counter.CounterReport;
import io.heddle.model.counter.RowCount;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.store.Edit;
import io.heddle.northbound.access.CannotListenException;
import io.heddle.northbound.grpc.TestServer;
import io.heddle.northbound.recovery.StoreSeed;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command line against a real server. */
class HeddlectlTest {
  private static final String ROWS =
      """
      - {kind: LogicalSwitch, name: blue}
      - {kind: LogicalSwitchPort, name: vm1, logical_switch: blue, addresses: ["0a:00:00:00:00:01 10.0.0.1"]}
      - {kind: LogicalSwitchPort, name: vm2, logical_switch: blue, addresses: [unknown]}
      """;

  private record Ran(int exitCode, String out, String err) {
    List<String> lines() {
      return out.lines().toList();
    }
  }

  @TempDir private Path folder;
  private TestServer served;

  @BeforeEach
  void serve() throws CannotListenException {
    served = new TestServer();
  }

  @AfterEach
  void close() {
    served.close();
  }

  private Ran run(String... arguments) {
    return runAt("127.0.0.1:" + served.server.port(), arguments);
  }

  private static Ran runAt(String server, String... arguments) {
    var out = new StringWriter();
    var err = new StringWriter();
    var all = Stream.concat(Stream.of(arguments), Stream.of("--server", server));
    int code =
        Heddlectl.run(new PrintWriter(out), new PrintWriter(err), all.toArray(String[]::new));
    return new Ran(code, out.toString(), err.toString());
  }

  private Ran ok(String... arguments) {
    var ran = run(arguments);
    assertEquals(0, ran.exitCode(), ran.toString());
    return ran;
  }

  private String file(String text) throws IOException {
    return Files.writeString(folder.resolve("rows.yaml"), text).toString();
  }

  @Test
  void rowsAreAppliedListedAndShown() throws Exception {
    assertEquals("revision 2: 3 rows\n", ok("apply", file(ROWS)).out());
    var list = ok("list", "logical_switch_port").lines();
    assertTrue(
        list.get(0).matches("NAME +LOGICAL_SWITCH +ADDRESSES +UP +TUNNEL_KEY +SENDER_KEY +UUID"),
        list.get(0));
    assertTrue(
        list.get(1)
            .matches("vm1 +blue +0a:00:00:00:00:01 10.0.0.1 +false +1 +\\d+ +[0-9a-f-]{36}"));
    assertEquals(3, list.size());
    var one = ok("list", "LogicalSwitchPort", "--where", "addresses=unknown").lines();
    assertTrue(one.get(1).startsWith("vm2 "), one.get(1));
    var shown = ok("get", "LogicalSwitch", "blue").out();
    assertTrue(shown.matches("(?s)uuid +[0-9a-f-]{36}\nname +blue\ntunnel_key +1\n.*"), shown);
  }

  @Test
  void listedJsonCanBeAppliedAgain() throws Exception {
    ok("apply", file(ROWS));
    var json = ok("list", "LogicalSwitchPort", "--json").out();
    var port = ok("get", "LogicalSwitchPort", "vm1", "--json").out();
    assertTrue(port.contains("\"addresses\": ["), port);
    assertEquals("revision 2: 2 rows\n", ok("apply", file(json)).out(), "nothing changed");
    ok("delete", "LogicalSwitchPort", "vm1", "vm2");
    assertEquals("revision 4: 2 rows\n", ok("apply", file(json)).out());
    assertEquals(
        json.replaceAll("(created|version)\": 2", "$1\": 4"),
        ok("list", "LogicalSwitchPort", "--json").out());
  }

  /** Restores them even if the rows come in another order, as those of a backup do. */
  @Test
  void allocatedAddressesAreShownAndRestored() throws Exception {
    var row = "- {kind: LogicalSwitchPort, name: %s, logical_switch: blue, addresses: [dynamic]}\n";
    var network = "- {kind: LogicalSwitch, name: blue, other_config: {subnet: 10.0.0.0/24}}\n";
    ok("apply", file(network + row.formatted("z")));
    ok("apply", file(row.formatted("a")));
    var json = ok("list", "LogicalSwitchPort", "--json").out();
    assertTrue(json.contains("\"dynamic_addresses\": \"0a:00:00:00:00:02 10.0.0.2\""), json);
    var table = ok("list", "LogicalSwitchPort").out();
    assertTrue(table.contains("0a:00:00:00:00:03 10.0.0.3"), table);
    ok("delete", "LogicalSwitchPort", "a", "z");
    ok("apply", file(json));
    assertEquals("0a:00:00:00:00:03 10.0.0.3", given("a"));
    assertEquals("0a:00:00:00:00:02 10.0.0.2", given("z"));
  }

  private String given(String port) {
    var snapshot = served.store.snapshot();
    var uuid = snapshot.index(LogicalSwitchPort.class, "name", port).iterator().next();
    return snapshot.get(LogicalSwitchPort.class, uuid).orElseThrow().getDynamicAddresses();
  }

  @Test
  void errorsNameTheRowOfTheFileAndTheField() throws Exception {
    var path =
        file(
            """
            - {kind: LogicalSwitch, name: blue}
            - {kind: LogicalSwitchPort, name: vm1, logical_switch: red}
            - {kind: LogicalSwitchPort, name: vm2, logical_switch: blue, addresses: [nonsense]}
            """);
    var ran = run("apply", path);
    assertEquals(1, ran.exitCode());
    var lines = ran.err().lines().toList();
    assertEquals(
        "heddlectl: "
            + path
            + " row 2 (LogicalSwitchPort vm1) logical_switch: there is no LogicalSwitch red",
        lines.get(0));
    assertTrue(
        lines
            .get(1)
            .startsWith("heddlectl: " + path + " row 3 (LogicalSwitchPort vm2) addresses[0]: "),
        lines.get(1));
    assertEquals("heddlectl: (2 errors)", lines.get(2));
    assertEquals(1, served.store.snapshot().revision());
  }

  @Test
  void malformedFileIsNotSent() throws Exception {
    var ran = run("apply", file("{\"kind\": \"LogicalSwitch\", \"nmae\": \"blue\"}"));
    assertEquals(2, ran.exitCode());
    assertTrue(ran.err().contains("row 1 (LogicalSwitch): "), ran.err());
    assertTrue(ran.err().contains("nmae"), ran.err());
    assertEquals(2, run("apply", folder.resolve("absent").toString()).exitCode());
  }

  @Test
  void exitCodesDistinguishErrors() throws Exception {
    var absent = run("get", "LogicalSwitch", "absent");
    assertEquals(4, absent.exitCode());
    assertEquals("heddlectl: there is no LogicalSwitch absent\n", absent.err());
    assertEquals(1, run("delete", "LogicalSwitch", "absent").exitCode());
    var unknown = run("list", "Nothing");
    assertEquals(2, unknown.exitCode());
    assertTrue(unknown.err().contains("the kinds are LogicalSwitch, "), unknown.err());
    assertEquals(2, run("list", "LogicalSwitch", "--where", "name").exitCode());
    assertEquals(1, run("list", "LogicalSwitch", "--where", "colour=red").exitCode());
    assertEquals(2, run().exitCode());
    assertEquals(5, run("wait", "7", "--timeout", "1").exitCode());
    assertEquals(2, run("wait", "soon").exitCode());
  }

  @Test
  void unreachableServerIsReported() throws Exception {
    int port = FreePort.next();
    var ran = runAt("127.0.0.1:" + port, "status");
    assertEquals(3, ran.exitCode());
    assertTrue(
        ran.err().startsWith("heddlectl: no answer from 127.0.0.1:" + port + ": "), ran.err());
    assertTrue(ran.err().contains("Connection refused"), ran.err());
    assertEquals(3, runAt("127.0.0.1:" + port, "delete", "LogicalSwitch", "x").exitCode());
  }

  @Test
  void applyCanWait() throws Exception {
    var path = file(ROWS);
    var applied = CompletableFuture.supplyAsync(() -> run("apply", path, "--wait", "compiled"));
    TestServer.eventually("it waits", () -> served.server.waiting() == 1);
    assertFalse(applied.isDone());
    served.progress.compiled(2);
    assertEquals(0, applied.get(120, TimeUnit.SECONDS).exitCode());
    ok("wait", "latest", "--for", "COMPILED");
    ok("wait", "1");
    served.progress.connected(UUID.randomUUID());
    var late = run("wait", "2", "--for", "installed", "--timeout", "1");
    assertEquals(5, late.exitCode(), late.toString());
  }

  @Test
  void problemsOfAppliedRowsAreWarnings() throws Exception {
    served.progress.compiled(Long.MAX_VALUE);
    assertEquals("", ok("apply", file(ROWS)).err());
    var path =
        file(
            """
            - {kind: LogicalSwitchPort, name: vm1, logical_switch: blue}
            - {kind: AddressSet, name: web, options: {ic-adv: z}}
            - {kind: StaticRoute, logical_router: web, ip_prefix: 10.0.0.9, nexthop: discard, options: {colour: red}}
            - {kind: LogicalRouter, name: web}
            """);
    served.problems.replace("x", List.of(new Problem("LogicalSwitchPort", "vm1", "is odd")));
    var ran = ok("apply", path);
    assertEquals("revision 3: 4 rows\n", ran.out());
    var why =
        "AddressSet web: options[ic-adv]: no effect: Heddle does not offer address sets to other"
            + " zones yet; remove it if you set it yourself";
    assertEquals(
        List.of(
            "warning: LogicalSwitchPort vm1: is odd",
            "warning: " + why,
            "warning: "
                + path
                + " row 3 (StaticRoute): options[colour] is kept, but has no effect"
                + " yet; remove it if you set it yourself"),
        ran.err().lines().toList());
    assertTrue(ok("apply", path, "--json").err().contains(why), "each time");
  }

  @Test
  void watchPrintsTheSnapshotAndThenChanges() throws Exception {
    ok("apply", file(ROWS));
    var watched =
        CompletableFuture.supplyAsync(
            () -> run("watch", "--revisions", "3", "LogicalSwitch", "LogicalSwitchPort"));
    TestServer.eventually("it watches", () -> served.server.watching() == 1);
    ok("apply", file("{kind: LogicalSwitchPort, name: vm2, logical_switch: blue}"));
    ok("delete", "LogicalSwitch", "blue");
    var lines = watched.get(120, TimeUnit.SECONDS).lines();
    assertEquals("2 = LogicalSwitch blue", lines.get(0));
    assertTrue(lines.contains("3 ~ LogicalSwitchPort vm2 addresses="), lines.toString());
    assertTrue(lines.contains("4 - LogicalSwitch blue"), lines.toString());
    assertTrue(lines.contains("4 - LogicalSwitchPort vm1"), lines.toString());
    var resumed = ok("watch", "--from", "3", "--revisions", "1", "LogicalSwitch", "--json").lines();
    assertEquals(2, resumed.size(), resumed.toString());
    assertTrue(resumed.get(1).contains("\"revision\":\"4\""), resumed.get(1));
  }

  /** No commit follows, so the watch would otherwise wait for ever. */
  @Test
  void aRecoveryEndsAWatchForLostRevisions() throws Exception {
    ok("apply", file(ROWS));
    StoreSeed.commit(served.store.snapshot(), served.store, Scheduler.system());
    var watched =
        CompletableFuture.supplyAsync(
            () -> run("watch", "LogicalSwitch", "--from", "50", "--revisions", "2"));
    var lines = watched.get(120, TimeUnit.SECONDS).lines();
    assertEquals(List.of(served.store.snapshot().revision() + " = LogicalSwitch blue"), lines);
  }

  @Test
  void problemsAndStatus() {
    assertEquals("", ok("problems").out());
    served.problems.replace(
        "x",
        List.of(
            new Problem(Impact.NOTICE, "Acl", "a", "is odd"),
            new Problem(Impact.OUTAGE, "Chassis", "hv\u001b1", "is odd")));
    var problems = ok("problems").lines();
    assertTrue(problems.get(0).matches("KIND +NAME +PROBLEM +IMPACT"), problems.get(0));
    assertTrue(problems.get(1).matches("Chassis +hv\uFFFD1 +is odd +outage"), problems.get(1));
    assertTrue(problems.get(2).matches("Acl +a +is odd +notice"), problems.get(2));
    var json = ok("problems", "--json").lines();
    assertTrue(json.get(0).endsWith("\"impact\":\"OUTAGE\"}"), json.get(0));
    assertTrue(ok("status").out().startsWith("ready     yes\nrevision  1\n"));
    served.ready.set(false);
    var status = run("status");
    assertEquals(6, status.exitCode());
    assertTrue(status.out().startsWith("ready     no\n  a part is missing\n"), status.out());
    assertEquals(6, run("status", "--until-ready", "1").exitCode());
    CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS)
        .execute(() -> served.ready.set(true));
    ok("status", "--until-ready", "120");
  }

  /** Reading the schema takes a third of the time of a short run. */
  @Test
  @Thorough
  void commandsWithoutRowsStartWithoutTheSchema() throws Exception {
    var log = folder.resolve("classes");
    var java =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xlog:class+load:file=" + log,
                "-Dheddle.connect.seconds=" + Eventually.PATIENCE.toSeconds(),
                "-cp",
                System.getProperty("java.class.path"),
                Heddlectl.class.getName(),
                "status",
                "--server",
                "127.0.0.1:" + served.server.port())
            .inheritIO()
            .start();
    assertEquals(0, java.waitFor());
    var loaded = Files.readString(log);
    assertTrue(loaded.contains("io.heddle.v1.api.SystemStatus "), "the log names classes");
    assertFalse(loaded.contains("io.heddle.v1.RowsProto "), "RowsProto is loaded");
  }

  @Test
  void helpNamesEveryCommand() {
    var help = ok("--help").out();
    for (var command :
        List.of("apply", "delete", "get", "list", "watch", "wait", "problems", "status")) {
      assertTrue(help.contains("  " + command + " "), help);
    }
    assertEquals(help, ok("help").out());
    assertTrue(run("lits").err().contains("Did you mean: heddlectl "), "an unknown command");
    assertTrue(ok("help", "apply").out().startsWith("Usage: heddlectl apply "));
    assertTrue(ok("apply", "--help").out().startsWith("Usage: heddlectl apply "));
  }

  @Test
  void countersOfRoutersStartAndStopWithoutTouchingOtherOptions() {
    served.commit(
        Edit.put(
            LogicalSwitch.newBuilder().setName("out").putOtherConfig("observe", "true").build()));
    ok("counters", "--start", "out");
    assertTrue(ok("get", "LogicalSwitch", "out").out().contains("count_routers"));
    ok("counters", "--stop", "out");
    var stopped = ok("get", "LogicalSwitch", "out").out();
    assertTrue(stopped.contains("observe") && !stopped.contains("count_routers"), stopped);
    assertEquals(2, run("counters", "--start", "out", "--json").exitCode());
  }

  @Test
  void countersAreSortedByOwnerAndPriority() throws Exception {
    var rules =
        """
        - {kind: LogicalSwitch, name: red}
        - {kind: LogicalSwitch, name: blue}
        - {kind: PortGroup, name: web}
        - {kind: Acl, name: late, switches: [red], direction: to-lport, priority: 1, action: drop, match: ip}
        - {kind: Acl, name: early, switches: [red], direction: to-lport, priority: 9, action: allow, match: arp}
        - {kind: Acl, switches: [blue], direction: from-lport, priority: 5, action: drop, match: udp}
        - {kind: Acl, name: tcp, port_groups: [web], direction: to-lport, priority: 5, action: allow-related, match: tcp}
        """;
    ok("apply", file(rules));
    served.counters =
        rows ->
            CompletableFuture.completedFuture(
                new CounterReport(
                    Set.of(),
                    rows.stream().collect(toMap(row -> row, row -> new RowCount(3, 180, 2, 120)))));
    var lines = ok("counters").lines();
    assertEquals(
        "OWNER  DIRECTION   TIER  PRIORITY  ACTION         PACKETS  BYTES  REPLIES  REPLY BYTES "
            + " NAME",
        lines.get(0).replaceFirst(" +MATCH$", ""));
    assertEquals(
        List.of("@web 5 tcp", "blue 5 udp", "red 9 arp", "red 1 ip"),
        lines.stream()
            .skip(1)
            .map(line -> line.split(" +", -1))
            .map(cells -> cells[0] + " " + cells[3] + " " + cells[cells.length - 1])
            .toList());
    assertTrue(lines.get(1).contains("allow-related  3        180    2        120"), lines.get(1));
    assertEquals(3, ok("counters", "--switch", "red").lines().size());
    assertEquals(2, ok("counters", "--port-group", "web").lines().size());
    assertTrue(ok("counters", "--rule", "late").lines().get(1).endsWith(" late  ip"));
    assertEquals(List.of(), ok("counters", "--rule", "none").lines());

    served.commit(Edit.put(Chassis.newBuilder().setName("hv7").build()));
    var incomplete = ok("counters", "--switch", "blue").lines();
    assertEquals("Incomplete: no answer from hv7.", incomplete.get(2));
    var uuid = incomplete.get(1).replaceFirst(".* (\\S{36}) .*", "$1");
    assertEquals(incomplete, ok("counters", "--rule", uuid).lines());
    assertEquals(2, run("counters", "--rule", uuid, "--switch", "blue").exitCode());
    var json = ok("counters", "--rule", uuid, "--json").out();
    for (var part : List.of("\"packets\": 3", "\"hv7\"", "\"blue\"", "\"match\": \"udp\"")) {
      assertTrue(json.contains(part), json);
    }
  }
}
