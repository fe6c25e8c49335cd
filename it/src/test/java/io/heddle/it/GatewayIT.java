package io.heddle.it;

import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Host;
import io.heddle.it.lab.RunningProgram;
import io.heddle.it.lab.Vm;
import io.heddle.model.store.Edit;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.LogicalRouterPort;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A VM and a host of a physical network that reach each other through a gateway with NAT. */
@Timeout(300)
class GatewayIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String OUTSIDE = "198.51.100.9";
  private static final String ADDRESSES = OUTSIDE + "/24,2001:db8::9/64";
  private static final String FLOATING = "198.51.100.11";
  private static final String PYTHON = "/usr/bin/python3";

  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: inside}
      - {kind: LogicalSwitch, name: outside}
      - {kind: LogicalSwitchPort, name: p1, logical_switch: inside, addresses: ["02:00:00:00:00:01 10.0.0.1 fd00::1"]}
      - {kind: LogicalSwitchPort, name: p2, logical_switch: inside, addresses: ["02:00:00:00:00:02 10.0.0.2 fd00::2"]}
      - {kind: LogicalSwitchPort, name: wire, logical_switch: outside, type: localnet, addresses: [unknown], options: {network_name: phys}}
      - {kind: LogicalRouter, name: r}
      - {kind: LogicalRouterPort, name: r-in, logical_router: r, mac: "02:00:00:00:01:01", networks: [10.0.0.254/24, "fd00::fe/64"]}
      - {kind: LogicalRouterPort, name: r-out, logical_router: r, mac: "02:00:00:00:01:02", networks: [198.51.100.1/24, "2001:db8::1/64"]}
      - {kind: LogicalSwitchPort, name: in-r, logical_switch: inside, type: router, addresses: [router], options: {router-port: r-in}}
      - {kind: LogicalSwitchPort, name: out-r, logical_switch: outside, type: router, addresses: [router], options: {router-port: r-out, nat-addresses: router}}
      - {kind: Nat, routers: [r], type: snat, external_ip: 198.51.100.1, logical_ip: 10.0.0.0/24}
      - {kind: Nat, routers: [r], type: dnat_and_snat, external_ip: 198.51.100.11, logical_ip: 10.0.0.2}
      - {kind: Nat, routers: [r], type: snat, external_ip: "2001:db8::1", logical_ip: "fd00::/64"}
      """;

  private static final String NEW_MAC =
      """
      - {kind: LogicalRouterPort, name: r-out, logical_router: r, mac: "02:00:00:00:01:03", networks: [198.51.100.1/24, "2001:db8::1/64"]}
      """;

  /** Has nothing in common with the VMs above but the router and its gateway. */
  private static final String MORE =
      """
      - {kind: LogicalSwitch, name: more}
      - {kind: LogicalRouterPort, name: r-more, logical_router: r, mac: "02:00:00:00:01:04", networks: [10.0.9.254/24]}
      - {kind: LogicalSwitchPort, name: more-r, logical_switch: more, type: router, addresses: [router], options: {router-port: r-more}}
      - {kind: Nat, routers: [r], type: dnat_and_snat, external_ip: 198.51.100.12, logical_ip: 10.0.9.1}
      """;

  /** Sends a byte to each of two clients, several times a second. */
  private static final String SERVER =
      """
      import socket, time
      server = socket.create_server(('', 7), family=socket.AF_INET6, dualstack_ipv6=True)
      print('listens', flush=True)
      clients = [server.accept()[0] for _ in range(2)]
      while True:
          for client in clients:
              client.sendall(b'.')
          time.sleep(.2)
      """;

  /** Sends nothing, so that it receives more only if the gateway still knows the connection. */
  private static final String CLIENT =
      """
      import socket, sys
      server = socket.create_connection((sys.argv[1], 7), 20)
      while data := server.recv(99):
          print(data.decode(), end='', flush=True)
      """;

  private void gateway(String name, Host host, int priority) {
    northbound.install(
        Edit.put(
            GatewayChassis.newBuilder()
                .setName(name)
                .addRouterPorts("r-out")
                .setChassisName(host.name())
                .setPriority(priority)
                .build()));
  }

  @Test
  void addressesAreTranslatedAtTheGateway() {
    var gw1 = host();
    var gw2 = host();
    connect(gw1, gw2);
    connect(gw2, gw1);
    northbound.commit(NETWORK);
    gateway("first", gw1, 20);
    gateway("second", gw2, 10);
    var vm1 = vm(1, hv1, "10.0.0.1/24,fd00::1/64", "10.0.0.254", "fd00::fe");
    var vm2 = vm(2, hv2, "10.0.0.2/24,fd00::2/64", "10.0.0.254", "fd00::fe");
    var out = outside(gw1, ADDRESSES);
    northbound.awaitUp("p1", "p2");

    vm1.assertReaches(OUTSIDE);
    vm1.assertReaches("2001:db8::9");
    out.assertReaches(FLOATING);
    vm2.assertReaches(OUTSIDE);
    vm1.assertReaches(FLOATING);
    awaitSessions(gw1, gw2);
    withoutController(
        () -> {
          assertTrue(vm1.pingAnswered(OUTSIDE, 20, Duration.ofMillis(20)).lossless());
          assertTrue(out.pingAnswered(FLOATING, 20, Duration.ofMillis(20)).lossless());
        });

    downloadsContinue(vm1, out);

    northbound.install(Edit.delete(GatewayChassis.class, "first"));
    vm1.awaitReaches(OUTSIDE, PATIENCE);
    out.awaitReaches(FLOATING, PATIENCE);

    // Without an announcement, the neighbour would use the former MAC address for half a minute.
    northbound.commit(NEW_MAC);
    out.awaitReaches(FLOATING, Duration.ofSeconds(10));
  }

  /** Translated connections survive a restart of the controller, and changes to other rows. */
  private void downloadsContinue(Vm vm, Vm out) {
    try (var server = out.start(PYTHON, "-c", SERVER)) {
      server.await(said -> said.contains("listens"), PATIENCE);
      try (var ipv4 = vm.start(PYTHON, "-c", CLIENT, OUTSIDE);
          var ipv6 = vm.start(PYTHON, "-c", CLIENT, "2001:db8::9")) {
        awaitMore(ipv4, ipv6);
        long hosts = northbound.connected();
        controller.kill();
        controller.start();
        Northbound.await("all hosts to be back", PATIENCE, () -> northbound.connected() == hosts);
        northbound.awaitInstalled();
        awaitMore(ipv4, ipv6);
        northbound.awaitInstalled(northbound.commit(MORE));
        awaitMore(ipv4, ipv6);
      }
    }
  }

  private static void awaitMore(RunningProgram... downloads) {
    for (var download : downloads) {
      int received = download.output().length();
      download.await(output -> output.length() > received + 2, PATIENCE);
    }
  }

  private void awaitGateway(Host host) {
    Northbound.await(
        host.name() + " is the gateway",
        PATIENCE,
        () ->
            northbound.rows(LogicalRouterPort.class).stream()
                .anyMatch(port -> host.name().equals(port.getStatusMap().get("hosting-chassis"))));
  }

  /** The switches choose the gateway. The hosts report which ones they have lost. */
  @Test
  void theRowsShowTheGatewayThatWorks() {
    var gw1 = host();
    var gw2 = host();
    connect(gw1, gw2);
    connect(gw2, gw1);
    northbound.commit(NETWORK);
    gateway("first", gw1, 20);
    gateway("second", gw2, 10);
    var vm1 = vm(1, hv1, "10.0.0.1/24", "10.0.0.254");
    northbound.awaitUp("p1");
    vm1.assertReaches("198.51.100.1");
    awaitGateway(gw1);
    gw1.killVswitchd();
    awaitGateway(gw2);
    gw1.startVswitchd();
    awaitGateway(gw1);
  }

  /** The host of the VM also finds its neighbours in the physical network in the address's name. */
  @Test
  void aFloatingAddressNeedsNoGateway() {
    var gateway = host();
    var compute = host();
    connect(gateway, compute);
    connect(compute, gateway);
    northbound.commit(NETWORK);
    northbound.commit(
        """
        - {kind: Nat, routers: [r], type: dnat_and_snat, external_ip: 198.51.100.12, logical_ip: 10.0.0.1, logical_port: p1, external_mac: "02:00:00:00:02:01"}
        - {kind: Nat, routers: [r], type: dnat_and_snat, external_ip: "2001:db8::12", logical_ip: "fd00::1", logical_port: p1, external_mac: "02:00:00:00:02:01"}
        """);
    gateway("first", gateway, 20);
    var vm = vm(1, compute, "10.0.0.1/24,fd00::1/64", "10.0.0.254", "fd00::fe");
    var out = outside(gateway, ADDRESSES);
    northbound.awaitUp("p1");

    vm.assertReaches(OUTSIDE);
    vm.assertReaches("2001:db8::9");
    for (var address : List.of("198.51.100.12", "2001:db8::12")) {
      out.assertReaches(address);
      // In between, it may know the second MAC address by which the kernel's datapath answers.
      eventually(
          address + " has its own MAC address",
          () -> {
            out.awaitReaches(address, PATIENCE);
            return out.run("ip", "neighbour", "show", address).contains("02:00:00:00:02:01");
          });
    }
    withoutController(
        () -> assertTrue(out.pingAnswered("198.51.100.12", 20, Duration.ofMillis(20)).lossless()));
  }
}
