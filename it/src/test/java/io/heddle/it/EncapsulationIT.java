package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Host;
import io.heddle.it.lab.RunningPing;
import io.heddle.model.host.TunnelPorts;
import io.heddle.model.net.TunnelProtocol;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.SharedTunnel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Changes the encapsulation of a running network, and looks at the packets between the hosts. */
@Timeout(600)
class EncapsulationIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final Duration OFTEN = Duration.ofMillis(20);

  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: s1}
      - {kind: LogicalSwitch, name: s2}
      - {kind: LogicalRouter, name: r1}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: s1, addresses: ["02:00:00:00:00:01 10.0.1.1 fd00::1"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: s1, addresses: ["02:00:00:00:00:02 10.0.1.2 fd00::2"]}
      - {kind: LogicalSwitchPort, name: p3, logical_switch: s2, addresses: ["02:00:00:00:00:03 10.0.2.3"]}
      - {kind: LogicalRouterPort, name: r1-s1, logical_router: r1, mac: "0e:00:00:00:00:01", networks: [10.0.1.254/24]}
      - {kind: LogicalRouterPort, name: r1-s2, logical_router: r1, mac: "0e:00:00:00:00:02", networks: [10.0.2.254/24]}
      - {kind: LogicalSwitchPort, name: s1-r1, logical_switch: s1, type: router, addresses: [router], options: {router-port: r1-s1}}
      - {kind: LogicalSwitchPort, name: s2-r1, logical_switch: s2, type: router, addresses: [router], options: {router-port: r1-s2}}
      """;

  /** A rule for receivers, which need the port that frames came from. */
  private static final String RULE =
      """
      - {kind: Acl, switches: [s1], direction: to-lport, priority: 1, action: drop, match: 'inport == "p1" && ip6'}
      """;

  private void change(String encapsulation) {
    nbctl("set", "NB_Global", ".", "options:encapsulation=" + encapsulation);
  }

  /** Tunnel interfaces of a host as "TYPE REMOTE-IP", sorted. */
  private static List<String> tunnels(Host host) {
    return host.vsctl(
            "--bare",
            "-f",
            "csv",
            "--columns=type,options",
            "find",
            "Interface",
            "options:key=flow")
        .lines()
        .map(line -> line.replaceFirst("^(\\w+),.*remote_ip=\"?([^ ,\"]+).*", "$1 $2"))
        .sorted()
        .toList();
  }

  private void awaitOnly(String type) {
    for (var host : shared.hosts) {
      Northbound.await(
          host.name() + " to have one port for " + type,
          PATIENCE,
          () -> tunnels(host).equals(List.of(type + " flow")));
    }
  }

  /** Packets between the hosts match the filter, and no other packet is a tunnel's. */
  private static void assertOnWire(Host host, String filter) {
    try (var expected = host.capture(filter);
        var others =
            host.capture(
                "(proto 47 or udp port 6081 or udp port 4789 or udp port 4899 or udp port 8472)"
                    + " and not ("
                    + filter
                    + ")")) {
      expected.await("length", PATIENCE);
      assertEquals("", packets(others.output()));
    }
  }

  private static String packets(String output) {
    return String.join("\n", output.lines().filter(line -> line.contains("ethertype")).toList());
  }

  @Test
  @Tag("long")
  void aRunningNetworkChangesItsEncapsulationWithoutLoss() {
    northbound.commit(NETWORK);
    northbound.commit(RULE.replace("p1", "p3"));
    var vm1 = vm(1, hv1, "10.0.1.1/24,fd00::1/64", "10.0.1.254");
    vm(2, hv2, "10.0.1.2/24,fd00::2/64", "10.0.1.254");
    vm(3, hv3, "10.0.2.3/24", "10.0.2.254");
    northbound.awaitUp("p1", "p2", "p3");
    var addresses = List.of("10.0.1.2", "fd00::2", "10.0.2.3");
    addresses.forEach(address -> vm1.assertReaches(address));
    assertOnWire(hv1, "udp port 6081");

    var pings = new ArrayList<RunningPing>();
    addresses.forEach(address -> pings.add(vm1.startPing(address, OFTEN)));
    try {
      change("geneve:4899");
      awaitOnly("geneve");
      assertOnWire(hv1, "udp port 4899");
      change("gre");
      awaitOnly("gre");
      assertOnWire(hv1, "proto 47");
      change("vxlan:8472");
      awaitOnly("vxlan");
      assertOnWire(hv1, "udp port 8472");
      nbctl("remove", "NB_Global", ".", "options", "encapsulation");
      Northbound.await(
          "the hosts' own tunnels", PATIENCE, () -> northbound.rows(SharedTunnel.class).isEmpty());
      assertOnWire(hv1, "udp port 6081");
      for (int i = 0; i < pings.size(); i++) {
        var result = pings.get(i).stop();
        var address = addresses.get(i);
        assertTrue(result.lossless(), () -> address + ": " + result + "\n" + result.output());
      }
    } finally {
      pings.forEach(RunningPing::close);
    }
  }

  @Test
  void aHostWithAPortForEachOtherWorksWithTheRest() {
    var other = host("--id", "heddle-tunnel-ports=per-host");
    northbound.commit(NETWORK);
    var vm1 = vm(1, hv1, "10.0.1.1/24");
    vm(2, other, "10.0.1.2/24");
    northbound.awaitUp("p1", "p2");
    vm1.assertReaches("10.0.1.2");
    assertEquals(List.of("geneve flow", "vxlan flow"), tunnels(hv1));
    assertEquals(
        List.of("geneve 192.0.2.1", "geneve 192.0.2.2", "geneve 192.0.2.3"), tunnels(other));
  }

  @Test
  void hostsWithOnlyGreSendTheNetworkInItsKey() {
    var one = host("--encap", "gre");
    var other = host("--encap", "gre");
    northbound.commit(NETWORK);
    var vm1 = vm(1, one, "10.0.1.1/24,fd00::1/64", "10.0.1.254");
    vm(2, other, "10.0.1.2/24,fd00::2/64", "10.0.1.254");
    northbound.awaitUp("p1", "p2");
    int network =
        northbound.rows(LogicalSwitch.class).stream()
            .filter(row -> row.getName().equals("s1"))
            .mapToInt(LogicalSwitch::getTunnelKey)
            .sum();
    try (var wire = one.capture("proto gre and dst host " + address(other))) {
      vm1.assertReaches("10.0.1.2");
      vm1.assertReaches("fd00::2");
      wire.await("key=0x" + Integer.toHexString(network) + ",", PATIENCE);
    }
  }

  @Test
  void rulesKnowThePortOfAnUnknownAddress() {
    var one = host("--encap", "gre");
    var other = host("--encap", "gre");
    northbound.commit(NETWORK.replace("02:00:00:00:00:01 10.0.1.1 fd00::1", "unknown"));
    var vm1 = vm(1, one, "10.0.1.1/24,fd00::1/64", "10.0.1.254");
    vm(2, other, "10.0.1.2/24,fd00::2/64", "10.0.1.254");
    northbound.awaitUp("p1", "p2");
    vm1.assertReaches("10.0.1.2");
    vm1.assertReaches("fd00::2");
    northbound.commit(RULE);
    northbound.awaitInstalled();
    assertTrue(vm1.reaches("10.0.1.2"));
    assertFalse(vm1.reaches("fd00::2"));
  }

  private static String address(Host host) {
    return host.vsctl("get", "Open_vSwitch", ".", "external_ids:ovn-encap-ip")
        .replace("\"", "")
        .strip();
  }

  @Test
  void aHostWithoutThePortKeepsItsTunnelsAndIsNamed() {
    shared.tunnelPorts(TunnelPorts.PER_HOST);
    northbound.commit(NETWORK);
    var vm1 = vm(1, hv1, "10.0.1.1/24,fd00::1/64", "10.0.1.254");
    vm(3, hv3, "10.0.2.3/24", "10.0.2.254");
    northbound.awaitUp("p1", "p3");
    vm1.assertReaches("10.0.2.3");
    int number = TunnelProtocol.GRE.ofport();
    // Not an interface of the kernel: the userspace datapath can lose packets when one is deleted.
    hv3.vsctl(
        "add-port",
        "br-int",
        "taken",
        "--",
        "set",
        "Interface",
        "taken",
        "type=patch",
        "options:peer=none",
        "ofport_request=" + number);
    try (var ping = vm1.startPing("10.0.2.3", OFTEN)) {
      change("gre");
      Northbound.await(
          "a problem of hv3",
          PATIENCE,
          () ->
              northbound.problems().stream()
                  .filter(problem -> problem.getName().equals("hv3"))
                  .anyMatch(problem -> problem.getMessage().contains("keeps its other tunnels")));
      Northbound.await(
          "hv1 to have only GRE to hv2",
          PATIENCE,
          () -> tunnels(hv1).equals(List.of("geneve 192.0.2.3", "gre flow", "vxlan 192.0.2.3")));
      hv3.vsctl("del-port", "taken", "--", "del-port", "heddle-tun" + (number - 0xfd00));
      awaitOnly("gre");
      nbctl("remove", "NB_Global", ".", "options", "encapsulation");
      Northbound.await(
          "the hosts' own tunnels", PATIENCE, () -> northbound.rows(SharedTunnel.class).isEmpty());
      var result = ping.stop();
      assertTrue(result.lossless(), () -> result + "\n" + result.output());
    }
  }

  @Test
  void aBlockedEncapsulationDoesNotReplaceTheWorkingOne() {
    northbound.commit(NETWORK);
    var vm1 = vm(1, hv1, "10.0.1.1/24,fd00::1/64", "10.0.1.254");
    vm(3, hv3, "10.0.2.3/24", "10.0.2.254");
    northbound.awaitUp("p1", "p3");
    vm1.assertReaches("10.0.2.3");
    hv3.ofctl("add-flow", "br-phys", "priority=9,ip,nw_proto=47,actions=drop");
    try (var ping = vm1.startPing("10.0.2.3", OFTEN)) {
      change("gre");
      Northbound.await(
          "a problem that names the protocol",
          PATIENCE,
          () ->
              northbound.problems().stream()
                  .map(problem -> problem.getMessage())
                  .anyMatch(m -> m.contains("hv3") && m.contains("stays; allow IP protocol 47")));
      assertTrue(tunnels(hv1).contains("geneve flow"), () -> tunnels(hv1).toString());
      nbctl("remove", "NB_Global", ".", "options", "encapsulation");
      Northbound.await(
          "the hosts' own tunnels", PATIENCE, () -> northbound.rows(SharedTunnel.class).isEmpty());
      var result = ping.stop();
      assertTrue(result.lossless(), () -> result + "\n" + result.output());
    } finally {
      hv3.ofctl("del-flows", "br-phys", "ip,nw_proto=47");
    }
  }

  @Test
  void aHostThatCannotEncryptSendsNothingWhileIpsecIsRequired() {
    northbound.commit(NETWORK);
    var vm1 = vm(1, hv1, "10.0.1.1/24");
    vm(2, hv2, "10.0.1.2/24");
    northbound.awaitUp("p1", "p2");
    vm1.assertReaches("10.0.1.2");
    var files = List.of("certificate", "private_key", "ca_cert");
    try {
      nbctl("--wait=hv", "set", "NB_Global", ".", "ipsec=true");
      assertEquals(
          "hv2", hv1.vsctl("get", "Interface", "ovn-hv2-0", "options:remote_name").strip());
      awaitProblem("it has no certificate");
      files.forEach(key -> hv1.vsctl("set", "Open_vSwitch", ".", "other_config:" + key + "=/none"));
      awaitProblem("its userspace datapath bypasses");
      hv1.appctl("revalidator/purge");
      try (var sent = hv1.capture("udp")) {
        assertFalse(vm1.reaches("10.0.1.2"));
        assertFalse(sent.output().contains("ethertype"), sent::output);
      }
    } finally {
      files.forEach(key -> hv1.vsctl("remove", "Open_vSwitch", ".", "other_config", key));
      nbctl("--wait=hv", "set", "NB_Global", ".", "ipsec=false");
    }
    vm1.awaitReaches("10.0.1.2", PATIENCE);
  }

  private void awaitProblem(String text) {
    Northbound.await(
        text,
        PATIENCE,
        () ->
            northbound.problems().stream()
                .anyMatch(p -> p.getName().equals("hv1") && p.getMessage().contains(text)));
  }
}
