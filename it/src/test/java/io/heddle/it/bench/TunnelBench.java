package io.heddle.it.bench;

import io.heddle.it.LabMember;
import io.heddle.it.LabMember.Ports;
import io.heddle.it.Northbound;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import io.heddle.it.lab.Vm;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalRouter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * TCP throughput between VMs on two hosts, over each encapsulation and without any, beside hosts
 * with the same tunnel between two bridges that forward by MAC address alone (Open vSwitch's action
 * NORMAL).
 */
class TunnelBench {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** The VMs p1 and p2 are in one switch; p3 is behind a router. */
  private static final String NETWORK =
      """
      - {kind: LogicalRouter, name: r}
      - {kind: LogicalSwitch, name: s1}
      - {kind: LogicalSwitch, name: s2}
      - {kind: LogicalSwitch, name: rack}
      - {kind: LogicalRouterPort, name: r-s1, logical_router: r, mac: "0e:00:00:00:00:01", networks: [10.0.1.254/24]}
      - {kind: LogicalRouterPort, name: r-s2, logical_router: r, mac: "0e:00:00:00:00:02", networks: [10.0.2.254/24]}
      - {kind: LogicalSwitchPort, name: s1-r, logical_switch: s1, type: router, addresses: [router], options: {router-port: r-s1}}
      - {kind: LogicalSwitchPort, name: s2-r, logical_switch: s2, type: router, addresses: [router], options: {router-port: r-s2}}
      - {kind: LogicalSwitchPort, name: wire, logical_switch: rack, type: localnet, addresses: [unknown], options: {network_name: rack, direct_router: r}}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: s1, addresses: ["02:00:00:00:00:01 10.0.1.1"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: s1, addresses: ["02:00:00:00:00:02 10.0.1.2"]}
      - {kind: LogicalSwitchPort, name: p3, logical_switch: s2, addresses: ["02:00:00:00:00:03 10.0.2.3"]}
      """;

  @TempDir Path folder;

  @Test
  @Timeout(1_200)
  void besidePlainOpenVswitch() throws Exception {
    var ports = Ports.free();
    try (var controller = new LabMember(folder.resolve("data"), ports);
        var northbound = new Northbound(ports.grpc());
        var lab = Lab.up(ports.ovsdb())) {
      northbound.commit(NETWORK);
      var hosts = List.of(heddleHost(lab, 1), heddleHost(lab, 2));
      var vm1 = vm(lab, hosts.get(0), 1, "10.0.1.1/24", "--gateway", "10.0.1.254");
      var vm2 = vm(lab, hosts.get(1), 2, "10.0.1.2/24", "--gateway", "10.0.1.254");
      var vm3 = vm(lab, hosts.get(1), 3, "10.0.2.3/24", "--gateway", "10.0.2.254");

      var plain = List.of(plainHost(lab, 3), plainHost(lab, 4));
      var vm4 = vm(lab, plain.get(0), 4, "10.0.1.1/24");
      var vm5 = vm(lab, plain.get(1), 5, "10.0.1.2/24");

      for (var encapsulation : List.of("geneve", "vxlan", "gre")) {
        run(ports, "set", "NB_Global", ".", "options:encapsulation=" + encapsulation);
        run(ports, "--wait=hv", "sync");
        connect(plain.get(0), encapsulation, "192.0.2.4");
        connect(plain.get(1), encapsulation, "192.0.2.3");
        compare(encapsulation, vm1, vm2, "10.0.1.2", vm4, vm5);
      }
      for (var host : plain) {
        host.vsctl("del-port", "tunnel");
        host.vsctl(patch("br-int", "out", "in"));
        host.vsctl(patch("br-phys", "in", "out"));
      }
      northbound.install(
          Edit.put(
              LogicalRouter.newBuilder().setName("r").putOptions("transport", "direct").build()));
      compare("without tunnel", vm1, vm3, "10.0.2.3", vm4, vm5);
    }
  }

  private static Host heddleHost(Lab lab, int number) {
    return lab.host(
        "hv" + number,
        "192.0.2." + number,
        "--id",
        "ovn-bridge-mappings=rack:br-phys",
        "--id",
        "ovn-chassis-mac-mappings=rack:0e:00:00:00:ff:0" + number);
  }

  private static Host plainHost(Lab lab, int number) {
    return lab.host("hv" + number, "192.0.2." + number, "--no-join", "--bridge");
  }

  private static Vm vm(Lab lab, Host host, int number, String address, String... options) {
    var mac = "02:00:00:00:00:0" + number;
    return lab.vm("vm" + number, host, "p" + number, mac, address, options);
  }

  private static void connect(Host host, String encapsulation, String remote) {
    host.vsctl("--if-exists", "del-port", "tunnel");
    host.vsctl(
        "add-port",
        "br-int",
        "tunnel",
        "--",
        "set",
        "Interface",
        "tunnel",
        "type=" + encapsulation,
        "options:remote_ip=" + remote,
        "options:key=5");
  }

  private static String[] patch(String bridge, String name, String peer) {
    return "add-port %1$s %2$s -- set Interface %2$s type=patch options:peer=%3$s"
        .formatted(bridge, name, peer)
        .split(" ");
  }

  private static void run(Ports ports, String... words) {
    var line = new ArrayList<>(List.of("ovn-nbctl"));
    line.add("--db=tcp:127.0.0.1:" + ports.northbound());
    line.addAll(List.of(words));
    NbctlCluster.run(line.toArray(String[]::new));
  }

  private static void compare(
      String what, Vm vm, Vm receiver, String address, Vm plain, Vm plainReceiver) {
    vm.awaitReaches(address, PATIENCE);
    plain.awaitReaches("10.0.1.2", PATIENCE);
    Throughput.compare(
        what,
        new Throughput.Path(vm, receiver, address),
        "plain Open vSwitch",
        new Throughput.Path(plain, plainReceiver, "10.0.1.2"));
  }
}
