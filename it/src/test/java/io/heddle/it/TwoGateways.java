package io.heddle.it;

import io.heddle.it.lab.Host;
import io.heddle.it.lab.Vm;
import io.heddle.model.store.Edit;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.MacBinding;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;

/**
 * A VM that reaches a host outside by one of two gateways. Another host is the switch of the
 * physical network.
 */
abstract class TwoGateways extends LabTest {
  static final String OUTSIDE = "198.51.100.9";

  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: inside}
      - {kind: LogicalSwitch, name: outside}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: inside, addresses: ["02:00:00:00:00:01 10.0.0.1"]}
      - {kind: LogicalSwitchPort, name: wire, logical_switch: outside, type: localnet, addresses: [unknown], options: {network_name: phys}}
      - {kind: LogicalRouter, name: r}
      - {kind: LogicalRouterPort, name: r-in, logical_router: r, mac: "02:00:00:00:01:01", networks: [10.0.0.254/24]}
      - {kind: LogicalRouterPort, name: r-out, logical_router: r, mac: "02:00:00:00:01:02", networks: [198.51.100.1/24]}
      - {kind: LogicalSwitchPort, name: in-r, logical_switch: inside, type: router, addresses: [router], options: {router-port: r-in}}
      - {kind: LogicalSwitchPort, name: out-r, logical_switch: outside, type: router, addresses: [router], options: {router-port: r-out}}
      - {kind: Nat, routers: [r], type: snat, external_ip: 198.51.100.1, logical_ip: 10.0.0.0/24}
      """;

  Host gw1;
  Host gw2;
  Host wires;
  Vm inside;

  @BeforeEach
  void connect() {
    gw1 = host();
    gw2 = host();
    wires = host();
    // Learns from each frame, as switches in hardware do.
    wires.run("ip", "link", "add", "phys", "up", "type", "bridge");
    for (var gateway : new Host[] {gw1, gw2}) {
      gateway.vsctl("add-br", "br-ex", "--", "set", "Bridge", "br-ex", "datapath_type=netdev");
      gateway.wire(wires);
      gateway.vsctl("add-port", "br-ex", "to-" + wires.name());
      wires.run("ip", "link", "set", "to-" + gateway.name(), "master", "phys");
      gateway.vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-bridge-mappings=phys:br-ex");
    }
    northbound.commit(NETWORK);
    gateway("first", gw1, 20);
    gateway("second", gw2, 10);
    inside = vm(1, hv1, "10.0.0.1/24", "10.0.0.254");
    vm(9, wires, OUTSIDE + "/24");
    wires.vsctl("del-port", "tap-vm9");
    wires.run("ip", "link", "set", "tap-vm9", "master", "phys");
    northbound.awaitUp("p1");
    inside.assertReaches(OUTSIDE);
    awaitSessions(hv1, gw1, gw2);
    // Without a controller, the second gateway could not learn this address.
    Northbound.await(
        "the MAC binding",
        Duration.ofSeconds(60),
        () -> northbound.rows(MacBinding.class).stream().anyMatch(b -> b.getIp().equals(OUTSIDE)));
    northbound.awaitInstalled();
  }

  /** The port by which the physical network's switch sends packets for the router. */
  String learnedPort() {
    return wires
        .run("bridge", "fdb", "show", "br", "phys")
        .lines()
        .filter(line -> line.startsWith("02:00:00:00:01:02"))
        .findFirst()
        .orElse("none");
  }

  void gateway(String name, Host host, int priority) {
    northbound.install(
        Edit.put(
            GatewayChassis.newBuilder()
                .setName(name)
                .addRouterPorts("r-out")
                .setChassisName(host.name())
                .setPriority(priority)
                .build()));
  }

  /** Pulls the first gateway's cable to the physical network, or plugs it in again. */
  void link(String state) {
    gw1.run("ip", "link", "set", "to-" + wires.name(), state);
  }
}
