package io.heddle.it;

import static io.heddle.model.Eventually.becomes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Command;
import io.heddle.it.lab.Frr;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Ping;
import io.heddle.it.lab.Vm;
import io.heddle.v1.Bfd;
import io.heddle.v1.LearnedNextHops;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs external BGP with one leaf for each host, and cuts links and drains hosts and a leaf under
 * traffic.
 */
@Tag("long")
@Timeout(600)
class LeafSpineIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String CLIENT = "100.64.9.9";
  private static final String VM = "10.0.0.1";

  private static final String SPINE =
      """
      router bgp 65000
       no bgp ebgp-requires-policy
       bgp bestpath as-path multipath-relax
       neighbor 100.64.11.2 remote-as 65001
       neighbor 100.64.12.2 remote-as 65002
       neighbor 100.64.11.2 timers connect 1
       neighbor 100.64.12.2 timers connect 1
       address-family ipv4 unicast
        neighbor 100.64.11.2 default-originate
        neighbor 100.64.12.2 default-originate
      """;

  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: s1}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: s1, addresses: ["02:00:00:00:00:01 10.0.0.1"]}
      - {kind: LogicalRouter, name: edge, options: {dynamic-routing: "true", dynamic-routing-redistribute: connected}}
      - {kind: LogicalRouterPort, name: edge-s1, logical_router: edge, mac: "0e:00:00:00:00:01", networks: [10.0.0.254/24]}
      - {kind: LogicalSwitchPort, name: s1-edge, logical_switch: s1, type: router, addresses: [router], options: {router-port: edge-s1}}
      """;

  private static final String LINK =
      """
      - {kind: LogicalSwitch, name: link#}
      - {kind: LogicalSwitchPort, name: phys#, logical_switch: link#, type: localnet, addresses: [unknown], options: {network_name: link#}}
      - {kind: LogicalRouterPort, name: edge-#, logical_router: edge, mac: "0e:00:00:00:0e:0#", networks: [100.64.#.2/30]}
      - {kind: LogicalSwitchPort, name: link#-edge, logical_switch: link#, type: router, addresses: [router], options: {router-port: edge-#}}
      - {kind: GatewayChassis, name: g#, router_ports: [edge-#], chassis_name: HOST}
      """;

  /** A leaf with its host. */
  private record Rack(int number, Vm leaf, Host host) {
    String spineNextHop() {
      return "100.64.1" + number + ".2";
    }

    void link(String to, String state) {
      leaf.run("ip", "link", "set", "to-" + to, state);
    }
  }

  @TempDir private Path folder;
  private Vm spine;
  private Frr spineFrr;
  private List<Rack> racks;

  @Test
  void trafficOutlastsCutLinksAndDrains() throws IOException {
    spine = lab.outside("lsspine");
    spine.run("ip", "address", "add", CLIENT + "/32", "dev", "lo");
    northbound.commit(NETWORK);
    racks = List.of(rack(1), rack(2));
    var vm1 = vm(1, racks.get(0).host(), VM + "/24", "10.0.0.254");
    Files.writeString(folder.resolve("bird.conf"), file("bird.conf"));
    try (var upper = new Frr(spine, SPINE);
        var bird =
            racks
                .get(0)
                .leaf()
                .start(
                    "env",
                    "-C",
                    folder.toString(),
                    "bird",
                    "-f",
                    "-c",
                    "bird.conf",
                    "-s",
                    "bird.ctl");
        var frr = new Frr(racks.get(1).leaf(), file("frr.conf"))) {
      spineFrr = upper;
      northbound.commit(file("peers.yaml"));
      Command.run(
          List.of("sh", "-ec", file("bfd.sh")),
          Map.of("OVN_NB_DB", "tcp:127.0.0.1:" + controller.ports().northbound()),
          PATIENCE);
      awaitWhole(vm1);
      assertEquals(List.of(), northbound.problems());

      for (var rack : racks) {
        vm1.moveTo(rack.host());
        northbound.awaitInstalled();
        cut(rack, rack.host().name(), vm1);
        cut(rack, spine.name(), vm1);
      }
      var refusal = ctl("drain " + racks.get(1).host().name());
      assertTrue(refusal.contains("is drained, but still has p1"), refusal);
      ctl("undrain " + racks.get(1).host().name());

      vm1.moveTo(hv1);
      awaitWhole(vm1);
      racks.forEach(rack -> assertEquals(List.of(), during(vm1, () -> drain(rack, vm1)).missing()));
      assertEquals(List.of(), during(vm1, () -> drain(frr, vm1)).missing());
    }
  }

  private Rack rack(int number) {
    var host = host();
    var leaf = lab.outside("lsleaf" + number);
    lab.wire(host.name(), leaf);
    lab.wire(leaf.name(), spine);
    host.vsctl("add-br", "br-ex", "--", "set", "Bridge", "br-ex", "datapath_type=netdev");
    host.vsctl("add-port", "br-ex", "to-" + leaf.name());
    host.vsctl(
        "set", "Open_vSwitch", ".", "external_ids:ovn-bridge-mappings=link" + number + ":br-ex");
    spine.run("ip", "address", "add", "100.64.1" + number + ".1/30", "dev", "to-" + leaf.name());
    leaf.run("ip", "address", "add", "100.64.1" + number + ".2/30", "dev", "to-" + spine.name());
    leaf.run("ip", "address", "add", "100.64." + number + ".1/30", "dev", "to-" + host.name());
    for (var router : List.of(leaf, spine)) {
      // Replies may return by another link, and the default route is BGP's.
      router.run(
          "sh",
          "-ec",
          "for f in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 0 >$f; done; sysctl -q net.ipv4.ip_forward=1; ip route flush exact 0.0.0.0/0");
    }
    northbound.commit(LINK.replace("#", "" + number).replace("HOST", host.name()));
    return new Rack(number, leaf, host);
  }

  /** Returns a file of the configuration, with the management addresses of the lab. */
  private String file(String name) throws IOException {
    return Files.readString(Path.of("src/test/resources/leaf-spine", name))
        .replace("192.0.2.0/24", lab.controllerAddress() + "/32")
        .replace("192.0.2.254", racks.get(0).leaf().managementAddress())
        .replace("192.0.2.253", racks.get(1).leaf().managementAddress());
  }

  private void cut(Rack rack, String to, Vm vm) {
    var ping =
        during(
            vm,
            () -> {
              rack.link(to, "down");
              awaitOnly(other(rack));
              vm.awaitReaches(CLIENT, PATIENCE);
            });
    System.out.printf(
        "%s lost its link to %s: %d ms without replies%n",
        rack.leaf().name(), to, ping.silence().toMillis());
    rack.link(to, "up");
    awaitWhole(vm);
  }

  private void drain(Rack rack, Vm vm) {
    var output = ctl("drain " + rack.host().name());
    assertTrue(output.endsWith(" can be switched off.\n"), output);
    assertEquals(List.of(other(rack).spineNextHop()), spineNextHops());
    rack.link(rack.host().name(), "down");
    becomes(List.of("down", "up"), this::sessions);
    rack.link(rack.host().name(), "up");
    becomes(List.of("up", "up"), this::sessions);
    output = ctl("undrain " + rack.host().name());
    assertTrue(output.endsWith(" is in service.\n"), output);
    awaitWhole(vm);
  }

  private void drain(Frr leaf, Vm vm) {
    leaf.vtysh("configure terminal", "bgp graceful-shutdown");
    awaitOnly(racks.get(0));
    becomes(List.of("edge-1"), this::learnedPorts);
    northbound.awaitInstalled();
    racks.get(1).link(racks.get(1).host().name(), "down");
    becomes(List.of("down", "up"), this::sessions);
    vm.assertReaches(CLIENT);
  }

  private static Ping during(Vm vm, Runnable steps) {
    try (var ping = vm.startPing(CLIENT, Duration.ofMillis(20))) {
      vm.assertReaches(CLIENT);
      steps.run();
      vm.assertReaches(CLIENT);
      return ping.stop();
    }
  }

  private Rack other(Rack rack) {
    return racks.get(2 - rack.number());
  }

  private void awaitOnly(Rack rack) {
    becomes(List.of(rack.spineNextHop()), this::spineNextHops);
  }

  private void awaitWhole(Vm vm) {
    becomes(List.of("up", "up"), this::sessions);
    becomes(racks.stream().map(Rack::spineNextHop).toList(), this::spineNextHops);
    becomes(List.of("edge-1", "edge-2"), this::learnedPorts);
    northbound.awaitInstalled();
    vm.awaitReaches(CLIENT, PATIENCE);
  }

  private List<String> spineNextHops() {
    return spineFrr.installed("10.0.0.0/24");
  }

  private List<String> sessions() {
    return northbound.rows(Bfd.class).stream().map(Bfd::getStatus).sorted().toList();
  }

  private List<String> learnedPorts() {
    return northbound.rows(LearnedNextHops.class).stream()
        .flatMap(row -> row.getPortsMap().values().stream())
        .sorted()
        .toList();
  }
}
