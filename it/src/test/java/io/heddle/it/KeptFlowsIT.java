package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Host;
import io.heddle.it.lab.Vm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A host keeps its flows through restarts of ovs-vswitchd while no controller answers. */
@Timeout(600)
class KeptFlowsIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(120);

  /** Rows whose flows need meters, groups or options of tunnels. */
  private static final String FEATURES =
      """
      - {kind: LogicalSwitch, name: outside}
      - {kind: LogicalSwitchPort, name: wire, logical_switch: outside, type: localnet, addresses: [unknown], options: {network_name: phys}}
      - {kind: LogicalRouter, name: r}
      - {kind: LogicalRouterPort, name: r-s, logical_router: r, mac: "02:00:00:00:01:01", networks: [10.0.0.254/24, "fd00::fe/64"]}
      - {kind: LogicalSwitchPort, name: s-r, logical_switch: s, type: router, addresses: [router], options: {router-port: r-s}}
      - {kind: LogicalSwitchPort, name: p4, logical_switch: s, addresses: ["02:00:00:00:00:04 10.0.0.4"]}
      """;

  private static final String ROUTER =
      """
      - {kind: LogicalRouter, name: t%1$d}
      - {kind: LogicalRouterPort, name: t%1$d-out, logical_router: t%1$d, mac: "02:00:00:01:%2$02x:%3$02x", networks: [198.18.%2$d.%3$d/16]}
      - {kind: LogicalSwitchPort, name: out-t%1$d, logical_switch: outside, type: router, addresses: [router], options: {router-port: t%1$d-out}}
      - {kind: GatewayChassis, name: t%1$d-first, router_ports: [t%1$d-out], chassis_name: %4$s, priority: 20}
      - {kind: GatewayChassis, name: t%1$d-second, router_ports: [t%1$d-out], chassis_name: %5$s, priority: 10}
      """;

  @TempDir Path folder;

  private final Host host = host();
  private Vm first;

  @BeforeEach
  void plug() {
    nbctl("ls-add", "s");
    for (int n = 1; n <= 3; n++) {
      nbctl("lsp-add", "s", "p" + n, "--", "lsp-set-addresses", "p" + n, mac(n) + " 10.0.0." + n);
    }
    first = vm(1, host, "10.0.0.1/24");
    vm(2, host, "10.0.0.2/24");
    vm(3, host, "10.0.0.3/24");
    northbound.awaitUp("p1", "p2", "p3");
    northbound.awaitInstalled();
  }

  @Test
  void aReloadKeepsThemAndAFlushIsRepaired() {
    withoutController(
        () -> {
          var before = flows();
          reload("-ec");
          assertEquals(before, flows());
          first.assertReaches("10.0.0.2");
        });
    // Open vSwitch empties a bridge without a primary controller when its fail mode changes.
    for (int i = 0; i < 2; i++) {
      host.vsctl("set-fail-mode", "br-int", "standalone");
      Northbound.await(
          "the mode", PATIENCE, () -> host.vsctl("get-fail-mode", "br-int").contains("secure"));
      // They come in one bundle, and may be newer than those that the host had before.
      Northbound.await("the flows", PATIENCE, () -> hasFlow("send_flow_rem") && !hasFlow("NORMAL"));
      first.awaitReaches("10.0.0.2", PATIENCE);
    }
  }

  @Test
  void afterACrashTheyReturnExceptThoseOfAReplacedPort() throws IOException {
    nbctl("--wait=hv", "qos-add", "s", "from-lport", "1", "ip", "rate=10000");
    var before = flows();
    try (var keeper = new FlowKeeper(host, folder)) {
      withoutController(
          () -> {
            keeper.await("Saved", 1);
            first.assertReaches("10.0.0.3");
            var third =
                "(in_port=|output:)"
                    + host.vsctl("get", "Interface", "tap-vm3", "ofport").strip()
                    + "\\b";
            assertTrue(hasFlow(third));
            host.vsctl("set", "Interface", "tap-vm3", "external_ids:iface-id=stranger");
            host.killVswitchd();
            host.startVswitchd();
            keeper.await("Restored", 1);
            first.assertReaches("10.0.0.2");
            assertFalse(hasFlow(third));
            assertEquals("nx-match", host.ofctl("get-frags", "br-int").strip());
            host.vsctl("set", "Interface", "tap-vm3", "external_ids:iface-id=p3");
          });
      first.awaitReaches("10.0.0.3", PATIENCE);
      Northbound.await("all flows", PATIENCE, () -> flows().size() == before.size());
    }
  }

  @Test
  void aGatewayWithManyRoutersAndFeaturesGetsAllBack() throws IOException {
    addFeatures();
    try (var keeper = new FlowKeeper(host, folder)) {
      withoutController(
          () -> {
            keeper.await("Saved", 1);
            Northbound.await("the report", PATIENCE, () -> keeper.report().equals("yes"));
            var before = contents();
            for (var part : List.of("actions=meter:", "type=select", "tun_metadata", "sample(")) {
              assertTrue(before.stream().anyMatch(line -> line.contains(part)), part);
            }
            assertTrue(before.stream().filter(line -> line.startsWith("meter=")).count() > 1000);

            int quiet = keeper.commands();
            assertTrue(first.pingAnswered("10.0.0.4", 30, Duration.ofMillis(100)).lossless());
            assertEquals(quiet, keeper.commands(), "commands while the flows rest");

            host.killVswitchd();
            host.startVswitchd();
            keeper.await("Restored", 1);
            assertEquals(before, contents());
            assertFalse(keeper.hasRun("add-meter"), "a process for each meter");
            first.awaitReaches("10.0.0.4", PATIENCE);

            // ovs-ctl comes first, restores the groups, and fails with the flows.
            keeper.holdAt("monitor");
            reload("-c");
            assertEquals(List.of(), flows());
            keeper.release();
            keeper.await("Restored", 2);
            assertEquals(before, contents());
          });
    }
  }

  @Test
  void theyNeverReplaceNewerFlows() throws IOException {
    nbctl("--wait=hv", "acl-add", "s", "to-lport", "9", "ip4.dst == 10.0.0.2", "drop");
    try (var keeper = new FlowKeeper(host, folder)) {
      keeper.await("Saved", 1);
      keeper.holdAt("bundle");
      withoutController(
          () -> {
            host.killVswitchd();
            host.startVswitchd();
            keeper.awaitHeld();
          });
      nbctl("acl-del", "s");
      first.awaitReaches("10.0.0.2", PATIENCE);
      northbound.awaitInstalled();
      // No member can repair the flows afterwards.
      withoutController(
          () -> {
            var newer = flows();
            keeper.release();
            keeper.await("Saved", 2);
            assertEquals(newer, flows());
            assertFalse(keeper.output().contains("Restored"), keeper::output);
            assertFalse(keeper.output().contains("cannot read pidfile"), keeper::output);

            host.killVswitchd();
            host.startVswitchd();
            keeper.await("Restored", 1);
            first.assertReaches("10.0.0.2");
          });
    }
  }

  @Test
  void aChangeDiscardsTheCopy() throws IOException {
    try (var keeper = new FlowKeeper(host, folder)) {
      keeper.await("Saved", 1);
      keeper.holdAt("dump-groups");
      nbctl("--wait=hv", "acl-add", "s", "to-lport", "9", "ip4.dst == 10.0.0.2", "drop");
      keeper.awaitHeld();
      withoutController(
          () -> {
            host.killVswitchd();
            host.startVswitchd();
            keeper.release();
            Northbound.await("the report", PATIENCE, () -> keeper.report().contains("no flows"));
            assertEquals(List.of(), flows());
          });
    }
  }

  private void addFeatures() {
    var standby = host();
    connect(host, standby);
    connect(standby, host);
    var rows = new StringBuilder(FEATURES);
    for (int n = 1; n <= 320; n++) {
      rows.append(ROUTER.formatted(n, n / 200, n % 200 + 1, host.name(), standby.name()));
    }
    northbound.commit(rows.toString());
    nbctl(
        ("set Logical_Switch s other_config:observe=true other_config:mcast_snoop=true"
                + " -- qos-add s from-lport 1 udp rate=3000000000 burst=5000 dscp=46"
                + " -- meter-add logs drop 10 pktps"
                + " -- --log --meter=logs acl-add s to-lport 9 tcp.dst==23 reject"
                + " -- acl-add s to-lport 8 ip allow-related"
                + " -- lb-add four 10.0.0.100:80 10.0.0.2:80,10.0.0.3:80 -- ls-lb-add s four"
                + " -- lb-add six [fd00::64]:80 [fd00::2]:80,[fd00::3]:80 -- ls-lb-add s six"
                + " -- --ecmp lr-route-add r 0.0.0.0/0 10.0.0.2"
                + " -- --ecmp lr-route-add r 0.0.0.0/0 10.0.0.3")
            .split(" ", -1));
    vm(4, standby, "10.0.0.4/24");
    northbound.awaitUp("p4");
    awaitSessions(host, standby);
    northbound.awaitInstalled();
    first.assertReaches("10.0.0.4");
  }

  /** The steps of "ovs-ctl restart". */
  private void reload(String shellOptions) {
    var restore = host.run("/usr/share/openvswitch/scripts/ovs-save", "save-flows", "br-int");
    host.killVswitchd();
    host.vsctl("--no-wait", "set", "Open_vSwitch", ".", "other_config:flow-restore-wait=true");
    host.startVswitchd();
    host.run("sh", shellOptions, restore);
    host.vsctl("remove", "Open_vSwitch", ".", "other_config", "flow-restore-wait");
  }

  /** All that members have given to the bridge. */
  private List<String> contents() {
    return Stream.of(
            dump(),
            host.ofctl("--no-names", "dump-groups", "br-int"),
            host.ofctl("dump-meters", "br-int").replace("bands=\n", "bands="),
            host.ofctl("dump-tlv-map", "br-int"),
            host.ofctl("get-frags", "br-int"))
        .flatMap(String::lines)
        .filter(line -> !line.isBlank() && !line.contains("(xid="))
        .filter(line -> !line.matches("[^(]*_timeout=.*"))
        .sorted()
        .toList();
  }

  private boolean hasFlow(String pattern) {
    return dump().lines().anyMatch(flow -> flow.matches(".*" + pattern + ".*"));
  }

  /** Their cookies. ovs-save spells some actions differently. */
  private List<String> flows() {
    return dump().lines().map(flow -> flow.replaceFirst(",.*", "")).sorted().toList();
  }

  private String dump() {
    return host.ofctl("--no-names", "--no-stats", "dump-flows", "br-int");
  }
}
