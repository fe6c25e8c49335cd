package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Host;
import io.heddle.model.gateway.GatewayLink;
import io.heddle.v1.Chassis;
import io.heddle.v1.api.ProblemMessage;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two gateways watch each other in each VLAN in which they share a router port. */
@Timeout(300)
class GatewayLinksIT extends TwoGateways {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String IN_VLAN = "203.0.113.8";
  private static final String OWN_UPLINKS = "02:00:00:00:01:04";

  /** A further port of the router, in the VLAN with this number. */
  private void vlan(int tag, String mac, String address) {
    northbound.commit(
        """
        - {kind: LogicalSwitch, name: vTAG}
        - {kind: LogicalSwitchPort, name: wireTAG, logical_switch: vTAG, type: localnet, tag: TAG, addresses: [unknown], options: {network_name: phys}}
        - {kind: LogicalRouterPort, name: r-TAG, logical_router: r, mac: "MAC", networks: [ADDRESS/24]}
        - {kind: LogicalSwitchPort, name: vTAG-r, logical_switch: vTAG, type: router, addresses: [router], options: {router-port: r-TAG}}
        - {kind: GatewayChassis, name: firstTAG, router_ports: [r-TAG], chassis_name: FIRST, priority: 20}
        - {kind: GatewayChassis, name: secondTAG, router_ports: [r-TAG], chassis_name: SECOND, priority: 10}
        """
            .replace("TAG", String.valueOf(tag))
            .replace("MAC", mac)
            .replace("ADDRESS", address)
            .replace("FIRST", gw1.name())
            .replace("SECOND", gw2.name()));
  }

  /** Lets a gateway's cable carry only these VLANs; 0 stands for untagged frames. */
  private void trunk(Host gateway, String vlans) {
    gateway.vsctl("set", "Port", "to-" + wires.name(), "trunks=" + vlans);
  }

  private List<String> problems() {
    return northbound.problems().stream().map(ProblemMessage::getMessage).toList();
  }

  private void awaitProblem(String text) {
    Northbound.await(text, PATIENCE, () -> problems().stream().anyMatch(p -> p.contains(text)));
  }

  private void awaitHeard(int sessions) {
    Northbound.await(
        sessions + " sessions that have been up",
        PATIENCE,
        () ->
            northbound.rows(Chassis.class).stream()
                    .flatMap(row -> GatewayLink.of(row).stream())
                    .filter(GatewayLink::heard)
                    .count()
                == sessions);
    northbound.awaitInstalled();
  }

  /** Whether such a frame passes an interface within two seconds. */
  private static boolean passes(Host host, String device, String filter) {
    var capture = "timeout 2 tcpdump -n -e -c 1 -i %s '%s' || true".formatted(device, filter);
    return host.run("sh", "-c", capture).contains("ethertype");
  }

  /** The gateways from which the switch gets frames of the router. */
  private List<Host> speakers() {
    var capture =
        "timeout 2 tcpdump -n -e -c 1 -Q in -i to-%s 'ether src 02:00:00:00:01:02' || true";
    return Stream.of(gw1, gw2)
        .filter(one -> wires.run("sh", "-c", capture.formatted(one.name())).contains("ethertype"))
        .toList();
  }

  @Test
  void oneGatewaySpeaksWhenTheNetworkBeginsToDropTheirFrames() {
    awaitHeard(2);
    withoutController(
        () -> {
          for (var gateway : List.of(gw1, gw2)) {
            wires.run("bridge", "link", "set", "dev", "to-" + gateway.name(), "isolated", "on");
          }
          Northbound.await("one speaker", PATIENCE, () -> speakers().equals(List.of(gw2)));
          try (var traffic = inside.startPing(OUTSIDE, Duration.ofMillis(50))) {
            Northbound.await("one uplink", PATIENCE, () -> speakers().equals(List.of(gw2)));
            assertTrue(inside.pingAnswered(OUTSIDE, 20, Duration.ofMillis(20)).lossless());
            assertEquals(List.of(), traffic.stop().missing());
          }
          gw1.unplug(Host.Cable.UNDERLAY);
          inside.awaitReaches(OUTSIDE, PATIENCE);
          Northbound.await("one speaker", PATIENCE, () -> speakers().equals(List.of(gw2)));
          gw1.plug(Host.Cable.UNDERLAY);
        });
  }

  @Test
  void eachVlanHasItsOwnFailover() {
    vlan(20, "02:00:00:00:01:03", "203.0.113.1");
    var machine = vm(8, wires, IN_VLAN + "/24", "203.0.113.1");
    wires.vsctl("add-br", "br-v", "--", "set", "Bridge", "br-v", "datapath_type=netdev");
    wires.run("ip", "link", "add", "trunk", "up", "type", "veth", "peer", "name", "trunk-p");
    wires.run("ip", "link", "set", "trunk-p", "master", "phys", "up");
    wires.vsctl("del-port", "tap-vm8", "--", "add-port", "br-v", "tap-vm8", "tag=20");
    wires.vsctl("add-port", "br-v", "trunk");
    inside.awaitReaches(IN_VLAN, PATIENCE);
    awaitHeard(4);
    awaitSessions(gw1, gw2);

    var announcements = "ether src 02:00:00:00:01:02 and ether[0:2] = 0x0afe";
    assertTrue(passes(wires, "to-" + gw2.name(), announcements));
    Northbound.await("no floods", PATIENCE, () -> !passes(wires, "tap-vm9", announcements));

    withoutController(
        () -> {
          trunk(gw1, "0");
          inside.awaitReaches(IN_VLAN, PATIENCE);
          machine.awaitReaches("10.0.0.1", PATIENCE);
        });
    awaitProblem("has lost gateway \"" + gw2.name() + "\" in VLAN 20 of");
    assertTrue(inside.pingAnswered(OUTSIDE, 20, Duration.ofMillis(20)).lossless());

    trunk(gw1, "0,20");
    Northbound.await("the return", PATIENCE, () -> problems().isEmpty());

    // No cable carries this VLAN, as if each gateway had an uplink of its own.
    vlan(30, OWN_UPLINKS, "192.168.30.1");
    northbound.commit(
        "- {kind: StaticMacBinding, logical_port: r-30, ip: 192.168.30.9, mac: \"02:00:00:00:30:09\"}");
    for (var gateway : List.of(gw1, gw2)) {
      gateway.vsctl(
          "add-port", "br-ex", "own", "tag=30", "--", "set", "Interface", "own", "type=internal");
      gateway.run("ip", "link", "set", "own", "up");
    }
    awaitProblem("has never heard gateway \"" + gw2.name() + "\" in VLAN 30 of");
    // Then the gateways hear each other in no VLAN.
    link("down");
    awaitProblem("has lost gateway \"" + gw2.name() + "\" in the provider network");
    try (var ping = inside.startPing("192.168.30.9", Duration.ofMillis(50))) {
      var leaving = List.of(passes(gw1, "own", "icmp"), passes(gw2, "own", "icmp"));
      assertEquals(List.of(true, false), leaving);
      assertEquals(0, ping.stop().received());
    }
  }
}
