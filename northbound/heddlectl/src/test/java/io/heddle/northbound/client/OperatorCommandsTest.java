package io.heddle.northbound.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.activity.ActivityReport;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.analysis.Reachability.Step;
import io.heddle.model.analysis.Reachability.StepKind;
import io.heddle.model.counter.LivePath;
import io.heddle.model.counter.LivePath.Flow;
import io.heddle.model.gateway.DrainStage;
import io.heddle.model.schema.Schema;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.northbound.client.text.ActivityText;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.grpc.TestServer;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.HostActivity;
import io.heddle.v1.MemberActivity;
import io.heddle.v1.Operation;
import io.heddle.v1.PortActivity;
import io.heddle.v1.PortBinding;
import io.heddle.v1.api.Activity;
import java.io.BufferedWriter;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands that operators need beside those for rows. */
class OperatorCommandsTest {
  @TempDir private Path folder;
  private final TestServer served = new TestServer();

  OperatorCommandsTest() throws Exception {}

  @AfterEach
  void close() {
    served.close();
  }

  private String run(int expected, String... arguments) {
    var out = new StringWriter();
    var server = List.of("--server", "127.0.0.1:" + served.server.port());
    var all = Stream.concat(Stream.of(arguments), server.stream()).toArray(String[]::new);
    int code = Heddlectl.run(terminal(out), terminal(out), all);
    assertEquals(expected, code, out::toString);
    return out.toString();
  }

  /** Buffers like the program's own output. */
  private static PrintWriter terminal(StringWriter out) {
    return new PrintWriter(new BufferedWriter(out), true);
  }

  private void apply() throws Exception {
    var rows =
        Files.writeString(
            folder.resolve("rows.yaml"),
            """
            - {kind: LogicalSwitch, name: blue}
            - {kind: LogicalSwitch, name: empty}
            - {kind: LogicalSwitchPort, name: vm1, logical_switch: blue, addresses: ["0a:00:00:00:00:01 10.0.0.1"],
               options: {requested-chassis: "hv2.example,hv1"}}
            """);
    run(0, "apply", rows.toString());
  }

  private void observe(Operation operation) {
    served.store.commit(Edit.observation(operation)).join();
  }

  private void bind(String host) {
    observe(Edit.put(Chassis.newBuilder().setName(host).setHostname(host + ".example").build()));
    observe(
        Edit.put(
            PortBinding.newBuilder()
                .setLogicalPort("vm1")
                .setChassis(host)
                .setInterface("tap-" + host)
                .setOfport(1)
                .build()));
  }

  @Test
  void showNamesTheHostOfEachPort() throws Exception {
    apply();
    bind("hv1");
    assertTrue(run(0, "show").contains("10.0.0.1  hv1   tap-hv1"), () -> run(0, "show"));
    bind("hv2");
    var shown = run(0, "show", "blue");
    assertTrue(shown.contains("hv2 and 1 more  tap-hv2"), shown);
    assertTrue(run(4, "show", "green").contains("no logical switch green"));
  }

  @Test
  void backupRestores() throws Exception {
    apply();
    var file = folder.resolve("backup").toString();
    run(0, "backup", file);
    run(0, "delete", "LogicalSwitchPort", "vm1");
    run(0, "restore", file);
    assertTrue(run(0, "list", "LogicalSwitchPort").contains("vm1"));
    run(2, "restore", folder.resolve("none").toString());
    run(1, "restore", folder.resolve("rows.yaml").toString());
  }

  @Test
  void clusterShowsTheMembers() {
    var shown = run(0, "cluster");
    assertTrue(shown.contains("leader"), shown);
    run(1, "cluster", "--remove", "nobody");
  }

  /** Two members, of which the second has a host that lags behind, and a third one is silent. */
  private static Activity.Builder activity(long packets) {
    var first = MemberActivity.newBuilder().setMember("m1").setRevision(9).setCompiled(9);
    first.setCompilerRuns(4).setCompilerNanoseconds(10_000_000);
    first.addHosts(host("hv1").setInstalled(9).setPackets(packets));
    first.addPorts(port("vm1", "hv1", "DNS").setPackets(packets).setPacketsDropped(3));
    first.addPorts(port("vm2", "hv1", "DHCP").setPackets(50));
    var second = MemberActivity.newBuilder().setMember("m2").setRevision(9).setCompiled(7);
    second.addHosts(host("hv2").setInstalled(2));
    return Activity.newBuilder().addMembers(first).addMembers(second);
  }

  private static HostActivity.Builder host(String name) {
    return HostActivity.newBuilder().setUuid(name).setName(name).setOpenflow("192.0.2.1:6653");
  }

  private static PortActivity.Builder port(String name, String host, String reason) {
    return PortActivity.newBuilder().setPort(name).setHost(host).setReason(reason);
  }

  @Test
  void topShowsSlowHostsAndBusyPortsFirst() {
    var members = activity(20).getMembersList();
    served.activity =
        () -> CompletableFuture.completedFuture(new ActivityReport(members, List.of("m3")));
    served.commit(Edit.put(Chassis.newBuilder().setName("hv9").build()));
    var once = run(0, "top", "--once");
    assertEquals(
        """
        MEMBER  REVISION  COMPILED  COMPILING TAKES
        m1      9         9         2.5 ms
        m2      9         7         -

        HOST  MEMBER  BEHIND  FLOWS  PACKETS  DROPPED
        hv2   m2      7       0      0        0
        hv1   m1      0       0      20       0

        PORT  HOST  REASON  PACKETS  DROPPED
        vm2   hv1   dhcp    50       0
        vm1   hv1   dns     23       3

        Incomplete: no answer from member m3, so the hosts that it controls are missing.

        Not connected to the members above: hv9
        """,
        once);
    assertEquals(once, run(0, "top"), "the output is no terminal");
    var json = run(0, "top", "--json");
    assertTrue(json.contains("\"silent_members\":[\"m3\"],\"missing_chassis\":[\"hv9\"]"), json);
    run(2, "top", "--interval", "0");
    run(2, "top", "--interval", "often");
    run(2, "top", "--lines", "0");
  }

  @Test
  void topSortsByRatesOfTheLastInterval() {
    var before = new ActivityText.Before(activity(20).build(), Duration.ofSeconds(2));
    var text = new ActivityText(activity(60).build(), Optional.of(before), 1).text();
    var lines = text.lines().toList();
    assertTrue(lines.contains("HOST  MEMBER  BEHIND  FLOWS  PACKETS  PER SECOND  DROPPED"), text);
    assertTrue(lines.contains("vm1   hv1   dns     63       20.0        3"), text);
    assertTrue(lines.contains("and 1 more"), text);
    assertTrue(!text.contains("vm2"), text);
  }

  @Test
  void chassisShowsHostsWithTheirConnections() {
    observe(Edit.put(Chassis.newBuilder().setName("hv1").setHostname("one.example").build()));
    observe(Edit.put(Chassis.newBuilder().setName("hv2").build()));
    observe(
        Edit.put(
            Encap.newBuilder().setChassis("hv1").setType("geneve").setIp("192.0.2.1").build()));
    var uuid = served.store.snapshot().named(Schema.rows().kind(Chassis.class), "hv1");
    var member = MemberActivity.newBuilder().setMember("m1").setRevision(1);
    member.addHosts(
        host("hv1")
            .setUuid(uuid.iterator().next().toString())
            .setOvsdb("192.0.2.1:6640")
            .setInstalled(1)
            .setFlows(70)
            .setTunnels(4)
            .setLastError("a bundle failed")
            .setRole("MASTER")
            .putPacketsByReason("DNS", 5)
            .setMtu(1442));
    served.activity =
        () ->
            CompletableFuture.completedFuture(
                new ActivityReport(List.of(member.build()), List.of("m2")));
    assertEquals(
        """
        CHASSIS  HOST         ENCAPS            MTU   OVSDB           OPENFLOW        INSTALLED  FLOWS  TUNNELS
        hv1      one.example  geneve:192.0.2.1  1442  192.0.2.1:6640  192.0.2.1:6653  1          70     4
        hv2                                           -               -
        Last error of hv1: a bundle failed
        The newest revision is 1.
        Incomplete: no answer from member m2, so the state of its hosts is missing.
        """,
        run(0, "chassis"));
    var json = run(0, "chassis", "--json").lines().toList();
    assertEquals(2, json.size());
    assertTrue(json.get(0).contains("\"flows\":70"), json.get(0));
    assertTrue(json.get(0).contains("\"packets_by_reason\":{\"DNS\":\"5\"}"), json.get(0));
  }

  @Test
  void certificatesShowsWhenThoseOfTheMembersExpire() {
    var encrypted = MemberActivity.newBuilder().setMember("m1").setCertificate("heddle");
    var members =
        List.of(
            encrypted.setCertificateExpires(1_800_000_000).build(),
            MemberActivity.newBuilder().setMember("m2").build());
    served.activity =
        () -> CompletableFuture.completedFuture(new ActivityReport(members, List.of("m3")));
    assertEquals(
        """
        MEMBER  CERTIFICATE                  VALID UNTIL
        m1      heddle                       2027-01-15T08:00:00Z
        m2      none: TLS is not configured
        Incomplete: no answer from m3
        """,
        run(0, "certificates"));
  }

  @Test
  void certificatesCreatesThoseForTests() throws Exception {
    var pki = folder.resolve("pki");
    var created =
        run(0, "certificates", pki.toString(), "--controller", "heddle", "--chassis", "hv1");
    assertEquals(
        List.of(
            pki.resolve("heddle.pem").toString(),
            pki.resolve("hv1.pem").toString(),
            "The authority's certificate is " + pki.resolve("ca.pem") + "."),
        created.lines().toList());
    var again = run(2, "certificates", pki.toString(), "--chassis", "hv1");
    assertTrue(again.contains("hv1-key.pem exists already"), again);
    run(2, "certificates", "--chassis", "hv2");
    run(2, "certificates", pki.toString(), "--chassis", "hv2", "--days", "0");
    run(2, "certificates", pki.toString(), "--controller", "c", "--address", "192.0.2.256");
  }

  @Test
  void logSetsTheLevelOfTheServer() {
    assertTrue(run(1, "log", "debug").contains("cannot be changed here"));
    var set = new ArrayList<String>();
    served.logLevels = (logger, level) -> set.add(logger + " " + level);
    run(0, "log", "debug");
    run(0, "log", "DEFAULT", "io.heddle");
    assertEquals(List.of("ROOT debug", "io.heddle DEFAULT"), set);
  }

  @Test
  void tokenPrintsTheLineForTheFile() {
    var lines = run(0, "token", "read", "grafana").lines().toList();
    assertTrue(lines.get(1).startsWith("grafana."), lines.toString());
    assertTrue(lines.get(3).startsWith("read token grafana sha256:"), lines.toString());
    run(2, "token", "reader", "grafana");
    run(2, "token", "read", "no spaces");
  }

  @Test
  void traceSendsAnyPacket() {
    served.reachability =
        Optional.of(
            new Reachability.Source() {
              @Override
              public CompletableFuture<Reachability.Answer> ask(
                  List<String> words, Optional<Reachability.Watch> watch) {
                throw new AssertionError(words);
              }

              @Override
              public CompletableFuture<Reachability.Answer> trace(
                  String port, String packet, List<String> states) {
                if (packet.equals("nonsense")) {
                  return CompletableFuture.failedFuture(new IllegalArgumentException("no packet"));
                }
                var all = String.join(" ", port, packet, states.toString());
                return CompletableFuture.completedFuture(
                    new Reachability.Answer(1, true, all, List.of(), "flows"));
              }
            });
    assertEquals(
        "vm1 arp [est, rpl]\nflows\n",
        run(0, "trace", "vm1", "--packet", "arp", "--ct", "est", "--ct", "rpl"));
    assertTrue(run(1, "trace", "vm1", "--packet", "nonsense").contains("no packet"));
    run(2, "trace", "vm1");
    run(2, "trace", "vm1", "vm2", "--packet", "arp");
    run(2, "trace", "vm1", "vm2", "--ct", "est");
  }

  private static final Step STEP = new Step(false, "hv1", StepKind.SWITCH, "a step");

  /**
   * Answers with the words of the question. Packets reach vm2, and switches are fine unless the
   * port is 1.
   */
  private static CompletableFuture<Reachability.Answer> echo(
      List<String> words, Optional<Reachability.Watch> watch) {
    var host = new LivePath.Host(false, "hv1", "", 2, List.of(new Flow("a flow", false, 9, 2)));
    return CompletableFuture.completedFuture(
        new Reachability.Answer(
            1,
            words.contains("vm2"),
            String.join(" ", words),
            List.of(STEP),
            "",
            List.of(),
            watch.map(
                how ->
                    new LivePath(!words.contains("1"), "watched " + how.time(), List.of(host)))));
  }

  @Test
  void traceExitsWithItsVerdict() {
    served.reachability = Optional.of(OperatorCommandsTest::echo);
    assertEquals("vm1 vm2 tcp 443\n  hv1: a step\n", run(0, "trace", "vm1", "vm2", "tcp", "443"));
    assertEquals("vm1 vm3\n  hv1: a step\n", run(1, "trace", "vm1", "vm3"));
    assertTrue(run(0, "trace", "vm1", "vm2", "--size", "1500").startsWith("vm1 vm2 size 1500\n"));
  }

  @Test
  void traceWatchesTheSwitches() {
    served.reachability = Optional.of(OperatorCommandsTest::echo);
    assertEquals(
        "vm1 vm2\nwatched PT3S\n  hv1: a step\n  the switches:\n  hv1: all flows, 2 packets\n",
        run(0, "trace", "vm1", "vm2", "--live"));
    var lost = run(1, "trace", "vm1", "vm2", "tcp", "1", "--live", "--seconds", "1");
    assertTrue(lost.startsWith("watched PT1S\naccording to the flows, vm1 vm2 tcp 1\n"), lost);
    run(2, "trace", "vm1", "vm2", "--seconds", "1");
  }

  @Test
  void traceDrawsItsPath() throws Exception {
    served.reachability = Optional.of(OperatorCommandsTest::echo);
    var printed = run(0, "trace", "vm1", "vm2", "--svg", "-");
    assertTrue(printed.startsWith("<svg ") && printed.endsWith("</svg>\n"), printed);
    var file = folder.resolve("path.svg");
    assertEquals("vm1 vm2\n  hv1: a step\n", run(0, "trace", "vm1", "vm2", "--svg", "" + file));
    assertEquals(printed, Files.readString(file));
    run(2, "trace", "vm1", "vm2", "--svg", folder.resolve("none/path.svg").toString());
  }

  /** Answers each request for a drain as the leader would. */
  private Store.Subscription verdicts(DrainStage stage, String... obstacles) {
    return served.store.subscribe(
        (after, changes) -> {
          var row = after.rowByName(Chassis.class, "gw1").orElseThrow();
          var host = row.as(Chassis.class);
          if (host.getDrainRequest() != host.getDrainAnswered()) {
            var next = stage.in(host).setDrainAnswered(host.getDrainRequest());
            next.clearDrainObstacles().addAllDrainObstacles(List.of(obstacles));
            var edit = Edit.observation(Edit.put(row.uuid(), next.build()));
            ForkJoinPool.commonPool().execute(() -> served.store.commit(edit).join());
          }
        });
  }

  private boolean isRequested() {
    return served.store.snapshot().byName(Chassis.class, "gw1").orElseThrow().getDrain();
  }

  @Test
  void drainReportsTheVerdictOfTheLeader() throws Exception {
    var rows = Files.writeString(folder.resolve("rows.yaml"), "{kind: Chassis, name: gw1}");
    run(0, "apply", rows.toString());
    assertTrue(run(ErrorMessages.NOT_FOUND, "drain", "gw9").contains("there is no host gw9"));
    try (var _ = verdicts(DrainStage.BLOCKED, "gw2 is broken")) {
      assertEquals("heddlectl: gw2 is broken\n", run(1, "drain", "gw1"));
      assertFalse(isRequested());
    }
    try (var _ = verdicts(DrainStage.INCOMPLETE, "gw1 has a VM")) {
      assertTrue(run(1, "drain", "gw1", "--force").contains("gw1 has a VM"));
      assertTrue(isRequested());
    }
    // The last verdict does not answer a new request.
    assertTrue(run(5, "drain", "gw1", "--timeout", "1").contains("the drain of gw1 continues"));
    try (var _ = verdicts(DrainStage.DRAINED)) {
      assertTrue(run(0, "drain", "gw1").endsWith("gw1 is draining\ngw1 can be switched off.\n"));
    }
    try (var _ = verdicts(DrainStage.IN_SERVICE)) {
      assertTrue(run(0, "undrain", "gw1").endsWith("gw1 is returning\ngw1 is in service.\n"));
      assertFalse(isRequested());
    }
  }
}
