package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.heddle.it.lab.Host;
import io.heddle.it.lab.Vm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * VMs that do not reach what they should. Each test creates a situation of docs/troubleshooting.md,
 * and the command that the page names must report the cause.
 */
@Timeout(300)
class TroubleshootingIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: blue}
      - {kind: LogicalSwitch, name: green}
      - {kind: LogicalSwitchPort, name: vm1, logical_switch: blue, addresses: ["02:00:00:00:00:01 10.0.1.11"]}
      - {kind: LogicalSwitchPort, name: vm2, logical_switch: green, addresses: ["02:00:00:00:00:02 10.0.2.12"]}
      - {kind: LogicalRouter, name: r1}
      - {kind: LogicalRouterPort, name: r1-blue, logical_router: r1, mac: "0e:00:00:00:00:01", networks: [10.0.1.1/24]}
      - {kind: LogicalRouterPort, name: r1-green, logical_router: r1, mac: "0e:00:00:00:00:02", networks: [10.0.2.1/24]}
      - {kind: LogicalSwitchPort, name: blue-r1, logical_switch: blue, type: router, addresses: [router], options: {router-port: r1-blue}}
      - {kind: LogicalSwitchPort, name: green-r1, logical_switch: green, type: router, addresses: [router], options: {router-port: r1-green}}
      """;

  private static final String SERVICE =
      """
      - {kind: LoadBalancer, name: web, vips: {"203.0.113.80:80": "10.0.2.12:8080"}, ip_port_mappings: {10.0.2.12: "vm2:10.0.2.9"}}
      - {kind: LoadBalancerHealthCheck, load_balancers: [web], vip: "203.0.113.80:80", options: {interval: "1", timeout: "1", failure_count: "1"}}
      """;

  private static final String FLOOD =
      """
      import socket, time
      sender = socket.socket(type=socket.SOCK_DGRAM)
      for port in range(1024, 2024):
          sender.sendto(b"", ("10.0.2.12", port))
          time.sleep(0.002)
      """;

  private final Operator operator =
      new Operator("--server", "127.0.0.1:" + controller.ports().grpc());

  @BeforeEach
  void commit() {
    northbound.commit(NETWORK);
  }

  private Vm vm1() {
    return lab.vm("vm1", hv1, "vm1", mac(1), "10.0.1.11/24", "--gateway", "10.0.1.1");
  }

  /** Creates the VM that should serve port vm2. */
  private Vm vm2(String port, String mac) {
    return lab.vm("vm2", hv2, port, mac, "10.0.2.12/24", "--gateway", "10.0.2.1");
  }

  /** Commits a port of the switch "blue". */
  private void port(String name, String more) {
    northbound.commit(
        "- {kind: LogicalSwitchPort, name: " + name + ", logical_switch: blue, " + more + "}");
  }

  @Test
  void tunnels() {
    hv2.run("ip", "link", "set", "phys0", "mtu", "1400");
    hv3.vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-encap-ip=192.0.2.99");
    operator.awaitReport("One host's VMs are unreachable since its address changed");
    operator.awaitReport("Only short packets arrive");
    operator.awaitFinding("Only short packets arrive", "mtu");
    hv3.join();
    hv2.run("ip", "link", "set", "phys0", "mtu", "9000");
    operator.awaitEnd("One host's VMs are unreachable since its address changed");
    operator.awaitEnd("Only short packets arrive");

    var geneve = "udp,tp_dst=6081";
    hv2.ofctl("add-flow", "br-phys", "priority=9," + geneve + ",actions=drop");
    operator.awaitReport("VMs reach only VMs on their own host");
    operator.awaitFinding("VMs reach only VMs on their own host", "tunnels");
    hv2.ofctl("del-flows", "br-phys", geneve);
    operator.awaitEnd("VMs reach only VMs on their own host");
  }

  @Test
  void packets() {
    var vm1 = vm1();
    var vm2 = vm2("vm2", mac(2));
    northbound.awaitUp("vm1", "vm2");
    vm1.assertReaches("10.0.2.12");
    operator.awaitReport("A VM does not reach an address in another network");

    nbctl("--name=web-in", "acl-add", "green", "to-lport", "1000", "tcp.dst == 443", "drop");
    operator.awaitReport("A ping works, but a connection does not");

    nbctl("--wait=hv", "lsp-set-port-security", "vm1", mac(1) + " 10.0.1.99");
    assertFalse(vm1.reaches("10.0.2.12"));
    operator.awaitReport("A VM with a new address reaches nothing");
    nbctl("lsp-set-port-security", "vm1");

    nbctl("--wait=hv", "lsp-set-enabled", "vm2", "disabled");
    assertFalse(vm1.reaches("10.0.2.12"));
    operator.awaitReport("A port is up, but carries nothing");
    nbctl("lsp-set-enabled", "vm2", "enabled");
    vm1.awaitReaches("10.0.2.12", PATIENCE);

    northbound.commit(SERVICE);
    nbctl("ls-lb-add", "blue", "web");
    operator.awaitReport("A load balancer does not answer");
    try (var server = vm2.start("/usr/bin/python3", "-m", "http.server", "8080")) {
      operator.awaitEnd("A load balancer does not answer");
    }
  }

  @Test
  void rows() {
    vm1();
    port("vm3", "addresses: [\"02:00:00:00:00:03 10.0.1.11\"]");
    port("wire", "type: localnet, addresses: [unknown], options: {network_name: phys}");
    nbctl("create", "DHCP_Options", "cidr=10.0.1.0/24", "options:router=10.0.1.1");
    nbctl("lr-nat-add", "r1", "dnat_and_snat", "198.51.100.11", "10.0.1.11");
    operator.awaitReport("Packets for a VM reach another one");
    operator.awaitReport("VMs of one host do not reach a physical network");
    operator.awaitReport("A VM gets no address by DHCP");
    operator.awaitReport("A floating address does not answer");

    nbctl("lrp-set-gateway-chassis", "r1-green", "gw9", "20");
    operator.awaitReport("No VM reaches the outside");
    nbctl("lrp-set-gateway-chassis", "r1-green", "hv1", "10");
    operator.awaitEnd("No VM reaches the outside");
    port("vm3", "addresses: [\"02:00:00:00:00:03 10.0.1.13\"]");
    operator.awaitEnd("Packets for a VM reach another one");
  }

  @Test
  void interfaces() {
    nbctl("set", "Logical_Switch_Port", "vm1", "options:requested-chassis=hv2");
    vm1();
    vm2("VM2", mac(9));
    // The host was restarted, and its VM is not running yet.
    port("vm3", "addresses: [unknown]");
    var stale = new String[] {"--no-wait", "add-port", "br-int", "tap-vm3", "--", "set"};
    hv1.vsctl(with(stale, "Interface", "tap-vm3", "external_ids:iface-id=vm3"));
    operator.awaitReport("A port stays down after its VM was moved");
    operator.awaitReport("A port stays down, although its VM runs");
    operator.awaitReport("A port stays down after its host was restarted");
    hv1.vsctl("del-port", "tap-vm3");
    operator.awaitEnd("A port stays down after its host was restarted");

    hv2.vsctl("set", "Interface", "tap-vm2", "external_ids:iface-id=vm2");
    operator.awaitEnd("A port stays down, although its VM runs");
    operator.awaitReport("A VM gets no packets, although its port is up");
    nbctl("lsp-set-addresses", "vm2", mac(9) + " 10.0.2.12");
    operator.awaitEnd("A VM gets no packets, although its port is up");

    hv2.vsctl("add-br", "br-ex", "--", "set", "Bridge", "br-ex", "datapath_type=netdev");
    plug("br-ex");
    operator.awaitReport("A port stays down on a host with several bridges");
    plug("br-int");
    operator.awaitEnd("A port stays down on a host with several bridges");
    hv2.vsctl("del-br", "br-ex");
  }

  /** With Open vSwitch before 3.3, the limits need the host's service. */
  @Test
  void conntrack(@TempDir Path folder) throws IOException {
    var host = host();
    var flooder = lab.vm("vm1", host, "vm1", mac(1), "10.0.1.11/24", "--gateway", "10.0.1.1");
    lab.vm("vm2", host, "vm2", mac(2), "10.0.2.12/24", "--gateway", "10.0.2.1");
    port("vm3", "addresses: [\"" + mac(3) + " 10.0.1.13\"]");
    var neighbour = lab.vm("vm3", host, "vm3", mac(3), "10.0.1.13/24", "--gateway", "10.0.1.1");
    nbctl("acl-add", "blue", "from-lport", "1", "ip", "allow-related");
    northbound.awaitUp("vm1", "vm2", "vm3");
    northbound.awaitInstalled();
    flooder.assertReaches("10.0.2.12");
    host.appctl("dpctl/ct-set-maxconns", "400");
    var table = "New connections of all VMs on one host fail";
    var zone = "New connections of one VM fail, while its open ones work";

    try (var keeper = new FlowKeeper(host, folder)) {
      awaitLimit(host, "limit=100,");
      flooder.run("python3", "-c", FLOOD);
      operator.awaitReport(zone);
      neighbour.assertReaches("10.0.2.12");

      nbctl("set", "Logical_Switch_Port", "vm1", "options:ct-zone-limit=0");
      operator.awaitEnd(zone);
      flooder.run("python3", "-c", FLOOD);
      operator.awaitReport(table);
      operator.awaitFinding(table, "hosts");
      host.appctl("dpctl/ct-set-maxconns", "4000");
      operator.awaitEnd(table);

      host.killVswitchd();
      host.startVswitchd();
      awaitLimit(host, "limit=750000,");
    }
  }

  private static void awaitLimit(Host host, String text) {
    Northbound.await(text, PATIENCE, () -> host.appctl("dpctl/ct-get-limits").contains(text));
  }

  /** Moves the interface of the second VM to another bridge of its host. */
  private void plug(String bridge) {
    var move = new String[] {"del-port", "tap-vm2", "--", "add-port", bridge, "tap-vm2", "--"};
    hv2.vsctl(with(move, "set", "Interface", "tap-vm2", "external_ids:iface-id=vm2"));
  }

  private static String[] with(String[] words, String... more) {
    return Stream.of(words, more).flatMap(Stream::of).toArray(String[]::new);
  }
}
