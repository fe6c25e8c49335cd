package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.bench.OvnCentral;
import io.heddle.it.lab.Command;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Vm;
import io.heddle.it.oracle.OracleFiles;
import io.heddle.model.FreePort;
import io.heddle.v1.MacBinding;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Hosts of OVN 25.03 and hosts of Heddle in the same networks, and as two zones. Each controller
 * gets the same rows, and learns from this test which ports the other's hosts have.
 */
@Timeout(400)
class RemoteChassisIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String OUTSIDE = "198.51.100.9";
  private static final String OUTSIDE_IPV6 = "2001:db8::9";

  /** Commands of ovn-nbctl for both controllers, one on each line. */
  private static final String SHARED =
      """
      ls-add s1
      ls-add s2
      ls-add s3
      ls-add pub
      ls-add join
      lr-add r
      lsp-add pub wire
      set Logical_Switch_Port wire type=localnet addresses=unknown options:network_name=phys
      pg-add vms
      acl-add vms to-lport 1 'outport == @vms && ip && !ip4.mcast' drop
      acl-add vms to-lport 2 'outport == @vms && (icmp || tcp.dst == 5201)' allow-related
      acl-add vms to-lport 2 'outport == @vms && tcp.dst == 7' reject
      lb-add web 10.96.0.1:5201 10.0.1.2:5201 tcp
      ls-lb-add s1 web
      """;

  private OvnCentral central;
  private Host ovn;
  private Host ovnGateway;
  private Host gateway;

  /** The last tunnel key that a row has requested. */
  private int key = 100;

  @Test
  void packetsPassBetweenBothControllers(@TempDir Path folder) throws Exception {
    int port = FreePort.next();
    var address = lab.controllerAddress();
    try (var started = new OvnCentral(folder, "ptcp:" + port + ":" + address)) {
      central = started;
      var remote = "ovn-remote=tcp:" + address + ":" + port;
      ovn = host("--listen", "--id", remote, "--id", "ovn-is-interconn=true");
      ovnGateway = host("--listen", "--id", remote);
      gateway = host();
      connect(gateway, ovnGateway);
      connect(ovnGateway, gateway);
      introduceHosts();
      sharedNetwork();
      zones();
      transitRouter();
      assertEquals(List.of(), northbound.problems());
      letGo();
    }
  }

  private void introduceHosts() {
    for (var host : List.of(ovn, ovnGateway)) {
      OvnCentral.startController(host);
      heddleSouthbound(chassis(host) + " other_config:is-remote=true");
    }
    heddleSouthbound(
        "set Chassis " + ovnGateway.name() + " other_config:ovn-bridge-mappings='\"phys:br-ex\"'");
    // Heddle must leave a remote chassis alone, also if its host connects.
    ovn.vsctl("set-manager", gateway.vsctl("get-manager").strip());
    ovnSouthbound(chassis(hv1) + " other_config:is-remote=false");
    ovnSouthbound(chassis(gateway) + " other_config:is-remote=false");
    ovnSouthbound(chassis(hv3) + " other_config:is-remote=true");
  }

  private static String chassis(Host host) {
    return "chassis-add %s geneve %s\nset Chassis %s"
        .formatted(host.name(), tunnelAddress(host), host.name());
  }

  private void sharedNetwork() {
    var rows = new StringBuilder(SHARED);
    for (var name : List.of("s1", "s2", "s3", "pub", "join")) {
      rows.append(
          "set Logical_Switch %s other_config:requested-tnl-key=%d\n".formatted(name, ++key));
    }
    rows.append("set Logical_Router r options:requested-tnl-key=" + ++key + "\n");
    for (int n = 1; n <= 3; n++) {
      rows.append(link("r", "s" + n, "10.0.%d.254/24 fd00:%d::fe/64".formatted(n, n)));
    }
    rows.append(link("r", "pub", "198.51.100.1/24 2001:db8::1/64"))
        .append(link("r", "join", "100.64.0.254/24"))
        .append(gatewayRouter(1, ovn))
        .append(gatewayRouter(2, gateway))
        .append("lrp-set-gateway-chassis r-pub " + ovnGateway.name() + " 20\n")
        .append("lrp-set-gateway-chassis r-pub " + gateway.name() + " 10\n")
        .append("lr-nat-add r snat 198.51.100.1 10.0.0.0/16\n")
        .append("lr-nat-add r dnat_and_snat 198.51.100.13 10.0.2.3\n")
        .append("lr-nat-add r dnat_and_snat 198.51.100.14 10.0.3.4\n")
        .append(port(1, "s1", "10.0.1.1 fd00:1::1") + port(2, "s1", "10.0.1.2 fd00:1::2"))
        .append(port(3, "s2", "10.0.2.3 fd00:2::3") + port(4, "s3", "10.0.3.4 fd00:3::4"));
    for (var commands : List.of(rows.toString(), "pg-set-ports vms p1 p2 p3 p4")) {
      heddleNorthbound(commands);
      ovnNorthbound(commands);
    }
    heddleNorthbound(
        "set Logical_Router_Port r-pub options:redirect-tnl-key="
            + ovnSouthbound("get Port_Binding cr-r-pub tunnel_key").strip());
    ovnSouthbound(
        "lsp-bind p1 %1$s\nlsp-bind p3 %1$s\nlsp-bind join-g2 %2$s\nlsp-bind g2-join %2$s"
            .formatted(hv1.name(), gateway.name()));
    for (var name : List.of("p2", "p4")) {
      heddleNorthbound(
          "set Logical_Switch_Port "
              + name
              + " type=remote options:requested-chassis="
              + ovn.name());
    }

    var vm1 = vm(1, hv1, 1);
    var vm2 = vm(2, ovn, 1);
    var vm3 = vm(3, hv1, 2);
    var vm4 = vm(4, ovn, 3);
    var out = outside(gateway, OUTSIDE + "/24," + OUTSIDE_IPV6 + "/64", "2001:db8::1");
    northbound.awaitUp("p1", "p2", "p3", "p4");
    northbound.awaitInstalled();
    vm2.awaitReaches("10.0.1.1", PATIENCE);
    vm4.awaitReaches("10.0.1.1", PATIENCE);
    betweenVms(vm1, vm2, vm3);
    throughGateways(vm1, vm2, out);
    assertEquals("", ovn.vsctl("get-controller", "br-int").strip());
  }

  private void betweenVms(Vm vm1, Vm vm2, Vm vm3) {
    // Switched, and routed into a switch without ports on the sender's host.
    for (var to : List.of("10.0.1.2", "fd00:1::2", "10.0.3.4", "fd00:3::4")) {
      vm1.assertReaches(to);
    }
    for (var to : List.of("fd00:1::1", "10.0.2.3", "fd00:2::3")) {
      vm2.assertReaches(to);
    }
    arrives(vm1, "10.0.1.255", vm2);
    arrives(vm2, "10.0.1.255", vm1);
    vm1.throughput(vm2, "10.96.0.1");
    vm2.throughput(vm3, "fd00:2::3");
    refused(vm1, "10.0.1.2");
    refused(vm2, "10.0.1.1");
    // Each gateway router translates its address to the VM on the other controller's host.
    vm1.awaitReaches("172.16.0.1", PATIENCE);
    vm2.awaitReaches("172.16.0.2", PATIENCE);
  }

  private void throughGateways(Vm vm1, Vm vm2, Vm out) {
    for (var host : List.of(hv1, gateway, ovn, ovnGateway)) {
      Northbound.await(
          "the sessions of " + host.name(),
          PATIENCE,
          () -> {
            var sessions =
                host.vsctl(
                    "--bare",
                    "--columns=bfd_status",
                    "find",
                    "Interface",
                    "type=geneve",
                    "bfd:enable=true",
                    "options:remote_ip="
                        + tunnelAddress(host.equals(ovnGateway) ? gateway : ovnGateway));
            return sessions.contains(" state=up");
          });
    }
    // OVN's gateway finds the next hop, and then gets packets that have its MAC address.
    vm1.awaitReaches(OUTSIDE, PATIENCE);
    vm1.awaitReaches(OUTSIDE_IPV6, PATIENCE);
    assertTrue(ovnGateway.appctl("dpctl/dump-conntrack").contains("dst=" + OUTSIDE));
    for (var ip : List.of(OUTSIDE, OUTSIDE_IPV6)) {
      heddleNorthbound("static-mac-binding-add r-pub " + ip + " " + mac(9));
      northbound.awaitInstalled();
      routedOnce(vm1, ip, out);
    }
    out.awaitReaches("198.51.100.13", PATIENCE);

    ovnGateway.killVswitchd();
    for (var ip : List.of(OUTSIDE, OUTSIDE_IPV6)) {
      vm1.awaitReaches(ip, PATIENCE);
      vm2.awaitReaches(ip, PATIENCE);
      routedOnce(vm2, ip, out);
    }
    out.awaitReaches("198.51.100.14", PATIENCE);
    // The request of OVN's host leaves by Heddle's gateway, which learns the answer.
    out.run("ip", "address", "add", "198.51.100.8/24", "dev", "eth0");
    Northbound.await(
        "Heddle to learn the next hop",
        PATIENCE,
        () ->
            !vm2.reaches("198.51.100.8")
                && northbound.rows(MacBinding.class).stream()
                    .anyMatch(row -> row.getIp().equals("198.51.100.8")));
  }

  private void zones() {
    var transit =
        "ls-add ts\nset Logical_Switch ts other_config:interconn-ts=ts other_config:requested-tnl-key=16711683"
            + " other_config:mcast_snoop=true other_config:mcast_querier=false other_config:mcast_flood_unregistered=true\n";
    heddleNorthbound(transit + zone(5, 6, ovn));
    ovnNorthbound(transit + zone(6, 5, hv3));
    var here = vm(5, hv3, 5);
    var there = vm(6, ovn, 6);
    northbound.awaitUp("p5", "ts-z6");
    here.awaitReaches("10.0.6.6", PATIENCE);
    here.awaitReaches("fd00:6::6", PATIENCE);
    there.throughput(here, "10.0.5.5");
    multicast(here, "233.252.0.5", there);
    multicast(there, "233.252.0.6", here);
  }

  /** Each zone has a switch at the shared router, and another one behind a peer. */
  private void transitRouter() {
    heddleNorthbound(transitZone(7, 8, ovn));
    ovnNorthbound(transitZone(8, 7, hv3));
    var here = vm(7, hv3, 7);
    var there = vm(8, ovn, 8);
    vm(17, hv3, 17);
    vm(18, ovn, 18);
    northbound.awaitUp("p7", "p17");
    for (var to : List.of("10.0.8.8", "fd00:8::8", "10.0.18.18", "fd00:18::18")) {
      here.awaitReaches(to, PATIENCE);
    }
    for (var to : List.of("10.0.17.17", "fd00:17::17")) {
      there.awaitReaches(to, PATIENCE);
    }
    routedOnce(here, "10.0.8.8", there);
    routedOnce(there, "fd00:7::7", here);
    // The same with gateways, as ovn-kubernetes has them.
    heddleNorthbound(
        "lrp-set-gateway-chassis tr-s7 %1$s\nset Logical_Router y7 options:chassis=%1$s"
            .formatted(hv3.name()));
    northbound.awaitInstalled();
    there.assertReaches("10.0.7.7");
    there.assertReaches("fd00:17::17");
  }

  private String transitZone(int own, int other, Host there) {
    var shared =
        """
        lrp-add tr tr-s%1$d 0e:00:00:00:01:0%1$d 10.0.%1$d.254/24 fd00:%1$d::fe/64
        set Logical_Router_Port tr-s%1$d options:requested-tnl-key=%1$d
        lrp-add tr tr-y%1$d 0e:00:00:00:02:0%1$d 100.65.%1$d.1/30 fd65:%1$d::1/64
        set Logical_Router_Port tr-y%1$d options:requested-tnl-key=1%1$d
        lr-route-add tr 10.0.1%1$d.0/24 100.65.%1$d.2
        lr-route-add tr fd00:1%1$d::/64 fd65:%1$d::2
        """;
    var local =
        """
        set Logical_Router_Port tr-s%2$d options:requested-chassis=%3$s
        set Logical_Router_Port tr-y%2$d options:requested-chassis=%3$s
        ls-add s%1$d
        lsp-add s%1$d s%1$d-tr
        set Logical_Switch_Port s%1$d-tr type=router addresses=router options:router-port=tr-s%1$d
        lr-add y%1$d
        lrp-add y%1$d y%1$d-tr 0e:00:00:00:03:0%1$d 100.65.%1$d.2/30 fd65:%1$d::2/64 peer=tr-y%1$d
        set Logical_Router_Port tr-y%1$d peer=y%1$d-tr
        lr-route-add y%1$d 0.0.0.0/0 100.65.%1$d.1
        lr-route-add y%1$d ::/0 fd65:%1$d::1
        ls-add s1%1$d
        """;
    var addresses = "10.0.%1$d.%1$d fd00:%1$d::%1$d";
    return "lr-add tr\nset Logical_Router tr options:requested-tnl-key=16711684\n"
        + shared.formatted(own)
        + shared.formatted(other)
        + local.formatted(own, other, there.name())
        + link("y" + own, "s1" + own, "10.0.1%1$d.254/24 fd00:1%1$d::fe/64".formatted(own))
        + port(own, "s" + own, addresses.formatted(own))
        + port(10 + own, "s1" + own, addresses.formatted(10 + own));
  }

  private static void multicast(Vm from, String group, Vm to) {
    to.run("ip", "address", "add", group + "/32", "dev", "eth0", "autojoin");
    arrives(from, group, to);
  }

  /** A host keeps its flows while it is remote, and gets new ones afterwards. */
  private void letGo() {
    var marker = "set Chassis " + gateway.name() + " other_config:is-remote=";
    long connected = northbound.connected();
    heddleSouthbound(marker + "true");
    Northbound.await("Heddle to let go", PATIENCE, () -> northbound.connected() == connected - 1);
    heddleNorthbound("lr-nat-add r dnat_and_snat 198.51.100.77 10.0.1.77");
    northbound.awaitInstalled();
    var flows = String.join("\n", gateway.flows("br-int"));
    assertTrue(flows.contains("198.51.100.14") && !flows.contains("198.51.100.77"));
    heddleSouthbound(marker + "false");
    Northbound.await(
        "the host to get the new row",
        PATIENCE,
        () -> gateway.flows("br-int").stream().anyMatch(flow -> flow.contains("198.51.100.77")));
  }

  /** The rows of one zone, as ovn-kubernetes writes them. */
  private String zone(int own, int other, Host there) {
    return """
        lr-add z%1$d
        set Logical_Router z%1$d options:mcast_relay=true
        ls-add s%1$d
        set Logical_Switch s%1$d other_config:mcast_snoop=true other_config:mcast_querier=false
        lrp-add z%1$d z%1$d-ts 0e:00:00:00:00:0%1$d 100.88.0.%1$d/16 fd97::%1$d/64
        set Logical_Router_Port z%1$d-ts options:mcast_flood=true
        lsp-add ts ts-z%1$d
        set Logical_Switch_Port ts-z%1$d type=router addresses=router options:router-port=z%1$d-ts options:requested-tnl-key=%1$d
        lsp-add ts ts-z%2$d
        lsp-set-addresses ts-z%2$d '0e:00:00:00:00:0%2$d 100.88.0.%2$d fd97::%2$d'
        set Logical_Switch_Port ts-z%2$d type=remote options:requested-chassis=%3$s options:requested-tnl-key=%2$d
        lr-route-add z%1$d 10.0.%2$d.0/24 100.88.0.%2$d
        lr-route-add z%1$d fd00:%2$d::/64 fd97::%2$d
        """
            .formatted(own, other, there.name())
        + link("z" + own, "s" + own, "10.0.%1$d.254/24 fd00:%1$d::fe/64".formatted(own))
        + port(own, "s" + own, "10.0.%1$d.%1$d fd00:%1$d::%1$d".formatted(own));
  }

  /** Router gN on a host, which translates 172.16.0.N to a VM of the other controller. */
  private String gatewayRouter(int n, Host host) {
    return "lr-add g%1$d\nset Logical_Router g%1$d options:chassis=%2$s options:dnat_force_snat_ip=100.64.0.%1$d options:requested-tnl-key=%3$d\n"
            .formatted(n, host.name(), ++key)
        + link("g" + n, "join", "100.64.0.%d/24".formatted(n))
        + """
          lr-route-add g%1$d 10.0.0.0/16 100.64.0.254
          lr-route-add r 172.16.0.%1$d 100.64.0.%1$d
          lr-nat-add g%1$d dnat 172.16.0.%1$d %2$s
          """
            .formatted(n, n == 1 ? "10.0.2.3" : "10.0.3.4");
  }

  private String link(String router, String logicalSwitch, String networks) {
    return """
        lrp-add %1$s %1$s-%2$s 02:00:00:00:01:%4$02x %3$s
        set Logical_Router_Port %1$s-%2$s options:requested-tnl-key=%4$d
        lsp-add %2$s %2$s-%1$s
        set Logical_Switch_Port %2$s-%1$s type=router addresses=router options:router-port=%1$s-%2$s options:requested-tnl-key=%4$d
        """
        .formatted(router, logicalSwitch, networks, ++key);
  }

  private String port(int n, String logicalSwitch, String ips) {
    return "lsp-add %s p%d\nlsp-set-addresses p%2$d '%s %s'\nlsp-set-options p%2$d requested-tnl-key=%d\n"
        .formatted(logicalSwitch, n, mac(n), ips, ++key);
  }

  private Vm vm(int n, Host host, int network) {
    return vm(
        n,
        host,
        "10.0.%2$d.%1$d/24,fd00:%2$d::%1$d/64".formatted(n, network),
        "10.0.%d.254".formatted(network),
        "fd00:%d::fe".formatted(network));
  }

  /** Sends an echo request until it arrives, and returns what the receiver saw. */
  private static String arrives(Vm from, String address, Vm to) {
    try (var seen = to.capture("dst " + address + " and (icmp or icmp6)")) {
      Northbound.await(
          "a packet from " + from.name() + " to " + address,
          PATIENCE,
          () -> {
            from.tryRun("ping", "-b", "-c", "1", "-W", "0.2", "-t", "9", "-I", "eth0", address);
            return seen.output().contains("echo request");
          });
      return seen.output();
    }
  }

  private static void routedOnce(Vm from, String address, Vm to) {
    var seen = arrives(from, address, to);
    assertTrue(seen.contains(address.contains(":") ? "hlim 8," : "ttl 8,"), seen);
  }

  private static void refused(Vm from, String address) {
    var said =
        from.tryRun("timeout", "20", "bash", "-c", "LC_ALL=C; echo > /dev/tcp/" + address + "/7");
    assertTrue(said.contains("refused"), said);
  }

  private void heddleNorthbound(String commands) {
    run("ovn-nbctl", "--db=tcp:127.0.0.1:" + controller.ports().northbound(), commands);
  }

  private void heddleSouthbound(String commands) {
    run("ovn-sbctl", "--db=tcp:127.0.0.1:" + controller.ports().southbound(), commands);
  }

  private void ovnNorthbound(String commands) {
    run("ovn-nbctl", "--wait=sb --db=" + central.database("nb"), commands);
  }

  private String ovnSouthbound(String commands) {
    return run("ovn-sbctl", "--db=" + central.database("sb"), commands);
  }

  /** Runs commands, one on each line, in one transaction. */
  private static String run(String program, String options, String commands) {
    var line = "\"$0\" " + options + " " + String.join(" -- ", commands.lines().toList());
    return Command.run(List.of("sh", "-c", line, OracleFiles.program(program)), Map.of(), PATIENCE);
  }
}
