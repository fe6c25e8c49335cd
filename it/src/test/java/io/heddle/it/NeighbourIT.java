package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Vm;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.MacBinding;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A VM behind a router whose addresses are not configured, so the router has to learn them. */
@Timeout(300)
class NeighbourIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** Ten times the packets that a switch sends to the controller per second. */
  private static final long STORM = 10L * Meter.RESOLVE_IPV4.rate();

  /** The reason of the packet-in, as ovs-ofctl prints it. */
  private static final String NOTE =
      Punt.RESOLVE_IPV4.name().chars().mapToObj("%02x"::formatted).collect(Collectors.joining("."));

  /** p2 may use any address; p3, on the same host, has configured ones. */
  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: s1}
      - {kind: LogicalSwitch, name: s2}
      - {kind: LogicalRouter, name: r1}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: s1, addresses: ["02:00:00:00:00:01 10.0.1.11 fd00:1::11"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: s2, addresses: [unknown]}
      - {kind: LogicalSwitchPort, name: p3, logical_switch: s2, addresses: ["02:00:00:00:00:03 10.0.2.13 fd00:2::13"]}
      - {kind: LogicalRouterPort, name: r1-s1, logical_router: r1, mac: "0e:00:00:00:00:11", networks: [10.0.1.1/24, "fd00:1::1/64"]}
      - {kind: LogicalRouterPort, name: r1-s2, logical_router: r1, mac: "0e:00:00:00:00:12", networks: [10.0.2.1/24, "fd00:2::1/64"]}
      - {kind: LogicalSwitchPort, name: s1-r1, logical_switch: s1, type: router, addresses: [router], options: {router-port: r1-s1}}
      - {kind: LogicalSwitchPort, name: s2-r1, logical_switch: s2, type: router, addresses: [router], options: {router-port: r1-s2}}
      - {kind: LogicalSwitchPort, name: "10.0.2.99", logical_switch: s2, type: virtual, options: {virtual-ip: "10.0.2.99", virtual-parents: "p2,p3"}}
      - {kind: LogicalSwitchPort, name: "fd00:2::99", logical_switch: s2, type: virtual, options: {virtual-ip: "fd00:2::99", virtual-parents: "p2,p3"}}
      """;

  /** Another tenant's network on the same hosts; p5 may use any address. */
  private static final String OTHERS =
      """
      - {kind: LogicalSwitch, name: s4}
      - {kind: LogicalSwitch, name: s5}
      - {kind: LogicalRouter, name: r2}
      - {kind: LogicalSwitchPort, name: p4, logical_switch: s4, addresses: ["02:00:00:00:00:04 10.0.4.11"]}
      - {kind: LogicalSwitchPort, name: p5, logical_switch: s5, addresses: [unknown]}
      - {kind: LogicalRouterPort, name: r2-s4, logical_router: r2, mac: "0e:00:00:00:00:14", networks: [10.0.4.1/24]}
      - {kind: LogicalRouterPort, name: r2-s5, logical_router: r2, mac: "0e:00:00:00:00:15", networks: [10.0.5.1/24]}
      - {kind: LogicalSwitchPort, name: s4-r2, logical_switch: s4, type: router, addresses: [router], options: {router-port: r2-s4}}
      - {kind: LogicalSwitchPort, name: s5-r2, logical_switch: s5, type: router, addresses: [router], options: {router-port: r2-s5}}
      """;

  private static final String UNKNOWN = "10.0.2.12";
  private static final String UNKNOWN_IPV6 = "fd00:2::12";

  private Vm vm1;
  private Vm vm2;
  private Vm vm3;

  private void network() {
    northbound.commit(NETWORK);
    vm1 = vm(1, hv1, "10.0.1.11", "fd00:1::11");
    vm2 = vm(2, hv2, UNKNOWN, UNKNOWN_IPV6);
    vm3 = vm(3, hv2, "10.0.2.13", "fd00:2::13");
    northbound.awaitUp("p1", "p2", "p3");
    vm1.assertReaches("10.0.2.13");
  }

  private Vm vm(int number, Host host, String ip, String ipv6) {
    var network = number == 1 ? 1 : 2;
    var gateway = "fd00:" + network + "::1";
    var addresses = ip + "/24," + ipv6 + "/64";
    var vm = super.vm(number, host, addresses, "10.0." + network + ".1", gateway);
    introduce(vm, gateway, "0e:00:00:00:00:1" + network);
    return vm;
  }

  private Set<String> learned() {
    return northbound.rows(MacBinding.class).stream()
        .map(MacBinding::getIp)
        .collect(Collectors.toSet());
  }

  /** Sends one packet, which must be answered. */
  private void assertAnswered(String address) {
    vm1.run("ping", "-n", "-c", "1", "-W", "30", address);
  }

  @ParameterizedTest
  @ValueSource(strings = {"geneve", "vxlan"})
  void theFirstPacketIsNotLost(String encapsulation) {
    encapsulation(encapsulation);
    network();
    assertAnswered(UNKNOWN);
    assertAnswered(UNKNOWN_IPV6);
    var both = Set.of(UNKNOWN, UNKNOWN_IPV6);
    Northbound.await("both addresses to be learned", PATIENCE, () -> learned().equals(both));
    assertTrue(vm1.pingAnswered(UNKNOWN, 20, Duration.ofMillis(20)).lossless());

    // Virtual addresses move to another VM and back, as keepalived moves them.
    for (var address : List.of("10.0.2.99", "fd00:2::99")) {
      vm2.run("ip", "address", "add", address, "dev", "eth0", "nodad");
      assertAnswered(address);
      move(address, vm2, vm3, 3);
      move(address, vm3, vm2, 2);
      vm2.run("ip", "address", "del", address, "dev", "eth0");
    }

    // No VM has this address, and the router reports it as unreachable.
    var nobody = vm1.tryRun("ping", "-n", "-c", "1", "-w", "30", "10.0.2.77");
    assertTrue(nobody.contains("From 10.0.2.1 icmp_seq=1 Destination Host Unreachable"), nobody);

    // Addresses still in use are kept; others age out.
    vm2.run("ip", "address", "del", UNKNOWN + "/24", "dev", "eth0");
    northbound.commit(
        "- {kind: LogicalRouter, name: r1, options: {mac_binding_age_threshold: \"1\"}}");
    var one = Set.of(UNKNOWN_IPV6);
    Northbound.await("the lost address to be forgotten", PATIENCE, () -> learned().equals(one));
    assertAnswered(UNKNOWN_IPV6);
    assertEquals(one, learned());
  }

  /**
   * Moves an address to another VM on hv2. The new VM, pN, announces it, and vm1 must reach it
   * there. The virtual port with the address follows.
   */
  private void move(String address, Vm from, Vm to, int number) {
    from.run("ip", "address", "del", address, "dev", "eth0");
    to.run("ip", "address", "add", address, "dev", "eth0", "nodad");
    var announcement =
        address.contains(":")
            ? "33:33:00:00:00:01 ip6 %1$s > ff02::1 icmp advertise %1$s flags 0x20"
            : "broadcast arp request who-has %1$s tell %1$s";
    var frame = Packet.parse("eth " + mac(number) + " > " + announcement.formatted(address));
    var options = "in_port=tap-" + to.name() + " packet=" + frame.hex() + " actions=table";
    hv2.run("ovs-ofctl", "-OOpenFlow13", "packet-out", "br-int", options);
    vm1.awaitReaches(address, PATIENCE);
    Northbound.await(
        address + " to be at p" + number,
        PATIENCE,
        () ->
            northbound.rows(LogicalSwitchPort.class).stream()
                .filter(port -> port.getName().equals(address) && port.getUp())
                .anyMatch(port -> port.getVirtualParent().equals("p" + number)));
  }

  /** vm1 sends packets to unused addresses at many times the rate of packet-ins. */
  @Test
  void whoScansCostsNobodyElseANeighbour() {
    network();
    northbound.commit(OTHERS);
    var others = List.of("10.0.5.12", "10.0.5.13", "10.0.5.14", "10.0.5.15", "10.0.5.16");
    var addresses = others.stream().map(ip -> ip + "/24").collect(Collectors.joining(","));
    var vm4 =
        lab.vm("vm4", hv1, "p4", "02:00:00:00:00:04", "10.0.4.11/24", "--gateway", "10.0.4.1");
    lab.vm("vm5", hv2, "p5", "02:00:00:00:00:05", addresses, "--gateway", "10.0.5.1");
    northbound.awaitUp("p4", "p5");
    vm4.assertReaches("10.0.5.1");

    var interval = Duration.ofMillis(1);
    long calm = searched();
    try (var one = vm1.startPing("10.0.2.71", interval);
        var two = vm1.startPing("10.0.2.72", interval);
        var three = vm1.startPing("10.0.2.73", interval)) {
      Northbound.await("the storm to be there", PATIENCE, () -> searched() > calm + STORM);
      for (var other : others) {
        vm4.run("ping", "-n", "-c", "1", "-W", "30", other);
      }
      long before = searched();
      Northbound.await("the storm to go on", PATIENCE, () -> searched() > before + STORM / 10);
    }
  }

  /** Packets on hv2 that triggered a search for a next hop. */
  private long searched() {
    return hv2.flows("br-int").stream()
        .filter(flow -> flow.contains("table=" + Table.CONTROL.number() + ","))
        .filter(flow -> flow.contains("userdata=" + NOTE))
        .mapToLong(flow -> Long.parseLong(flow.replaceAll(".*n_packets=(\\d+).*", "$1")))
        .sum();
  }

  @Test
  void aStormOfAnswersIsOfNoEffect() {
    network();
    int storm = 200;
    var answers = new StringBuilder("set -e\n");
    for (int i = 1; i <= storm; i++) {
      var frame =
          Packet.parse(
              "eth 02:00:00:00:00:02 > 0e:00:00:00:00:12 arp reply 10.0.2.%d is-at 02:02 to 10.0.2.1"
                  .formatted(20 + i));
      answers.append("ovs-ofctl -OOpenFlow13 packet-out br-int 'in_port=tap-vm2 packet=");
      answers.append(frame.hex()).append(" actions=table'\n");
    }
    hv2.run("sh", "-c", answers.toString());
    long heard =
        hv2.flows("br-int").stream()
            .filter(flow -> flow.contains(" table=" + Table.ROUTER_IN_LOCAL.number() + ","))
            .filter(flow -> flow.contains(",arp,") && flow.contains("controller("))
            .mapToLong(flow -> Long.parseLong(flow.replaceAll(".*n_packets=(\\d+).*", "$1")))
            .sum();
    assertTrue(heard >= storm, "the router heard only " + heard);
    // Only answers to the router's own requests are learned.
    assertAnswered(UNKNOWN);
    Northbound.await("the address to be learned", PATIENCE, () -> learned().contains(UNKNOWN));
    assertEquals(Set.of(UNKNOWN), learned());
  }
}
