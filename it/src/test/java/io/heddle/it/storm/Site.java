package io.heddle.it.storm;

import io.heddle.it.chaos.Registers;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import io.heddle.it.lab.RunningProgram;
import io.heddle.it.lab.Vm;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.v1.Transaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The network of a storm. The digit of a VM is that of its host. hv1 is the active gateway, and hv2
 * its standby. The physical router "leaf" runs BIRD, and sends the members a default route.
 *
 * <pre>
 * 100.64.0.9 leaf 198.51.100.254 -- pub -- router r -- sw0 192.168.0.0/24: a1 a2 a3, group web
 *                                                   +- sw1 192.168.1.0/24: b2 b3, group db
 * </pre>
 */
final class Site implements AutoCloseable {
  static final List<String> HOSTS = List.of("hv1", "hv2", "hv3");
  static final String PEER = "leaf";
  static final int BLOCKED_PORT = 7001;

  private static final List<String> VMS = List.of("a1", "a2", "a3", "b2", "b3");

  /** One VM on each host. The storm creates their ports after the faults. */
  static final List<String> LATE_VMS = List.of("a4", "a5", "a6");

  private static final String FAR = "100.64.0.9";
  private static final String FLOATING = "203.0.113.10";

  private static final String ROWS =
      """
      - {kind: Dns, uuid: 00000000-0000-4000-8000-000000000053, records: {db.example.org: 192.168.1.12}}
      - {kind: DhcpOptions, uuid: 00000000-0000-4000-8000-000000000067, cidr: 192.168.0.0/24,
         options: {server_id: 192.168.0.1, server_mac: "0e:00:00:00:00:00", lease_time: "3600", router: 192.168.0.1}}
      - {kind: LoadBalancer, name: sql, protocol: tcp, vips: {"10.96.0.1:7000": "192.168.1.12:7000,192.168.1.13:7000"}}
      - {kind: LogicalSwitch, name: sw0, dns_records: [00000000-0000-4000-8000-000000000053], load_balancer: [sql]}
      - {kind: LogicalSwitch, name: sw1}
      - {kind: LogicalSwitch, name: pub}
      - {kind: LogicalRouter, name: r, options: {dynamic-routing: "true", dynamic-routing-redistribute: nat}}
      - {kind: LogicalRouterPort, name: r-sw0, logical_router: r, mac: "0e:00:00:00:00:00",
         networks: [192.168.0.1/24, "fd00:0::1/64"], ipv6_ra_configs: {address_mode: dhcpv6_stateful}}
      - {kind: LogicalRouterPort, name: r-sw1, logical_router: r, mac: "0e:00:00:00:00:01", networks: [192.168.1.1/24, "fd00:1::1/64"]}
      - {kind: LogicalRouterPort, name: r-pub, logical_router: r, mac: "0e:00:00:00:00:09", networks: [198.51.100.1/24]}
      - {kind: LogicalSwitchPort, name: sw0-r, logical_switch: sw0, type: router, addresses: [router], options: {router-port: r-sw0}}
      - {kind: LogicalSwitchPort, name: sw1-r, logical_switch: sw1, type: router, addresses: [router], options: {router-port: r-sw1}}
      - {kind: LogicalSwitchPort, name: pub-r, logical_switch: pub, type: router, addresses: [router], options: {router-port: r-pub}}
      - {kind: LogicalSwitchPort, name: phys, logical_switch: pub, type: localnet, addresses: [unknown], options: {network_name: phys}}
      - {kind: GatewayChassis, name: active, router_ports: [r-pub], chassis_name: hv1, priority: 20}
      - {kind: GatewayChassis, name: standby, router_ports: [r-pub], chassis_name: hv2, priority: 10}
      - {kind: Nat, routers: [r], type: snat, external_ip: 198.51.100.1, logical_ip: 192.168.0.0/16}
      - {kind: Nat, routers: [r], type: dnat_and_snat, external_ip: 203.0.113.10, logical_ip: 192.168.0.13}
      - {kind: PortGroup, name: web}
      - {kind: PortGroup, name: db}
      - {kind: Acl, name: closed, port_groups: [db], direction: to-lport, priority: 1000, match: "outport == @db && ip", action: drop}
      - {kind: Acl, name: open, port_groups: [db], direction: to-lport, priority: 1001, action: allow-related,
         match: "outport == @db && (ip4.src == $web_ip4 || ip6.src == $web_ip6) && (icmp || tcp.dst == 7000)"}
      - {kind: BgpPeer, name: leaf, address: %s, local_as: 65000, password: storm, learn_filter: [0.0.0.0/0]}
      - {kind: Guard, name: closed, rule: never-reaches, from: any, to: "group:db", match: "tcp.dst == 7001"}
      - {kind: Guard, name: few-deletions, rule: deletes-at-most, rows: LogicalSwitchPort, limit: 2}
      """;

  /** The short hold time lets sessions end within one fault. */
  private static final String BIRD =
      """
      log "%s" all; router id 198.51.100.254;
      protocol device {}
      protocol direct { ipv4; interface "lan"; }
      protocol kernel { ipv4 { export where source = RTS_BGP; }; }
      protocol static { ipv4; route 0.0.0.0/0 blackhole; }
      template bgp heddle {
        local as 65000; passive; password "storm"; rr client; hold time 6; error wait time 1,1;
        graceful restart on; long lived graceful restart on; debug { states, routes, events };
        ipv4 { import where net ~ 203.0.113.0/24; export where source = RTS_STATIC;
               next hop address 198.51.100.254; add paths rx; };
      }
      """;

  private final Lab lab;
  private final PackagedCluster cluster;
  private final Path folder;
  private final Vm leaf;
  private final RunningProgram bird;

  /** Starts the physical router and the hosts. */
  Site(Lab lab, PackagedCluster cluster, Path folder) throws IOException {
    this.lab = lab;
    this.cluster = cluster;
    this.folder = folder;
    this.leaf = lab.outside(PEER);
    leaf.run(
        "sh",
        "-ec",
        "ip link add lan address 0c:00:00:00:00:fe up type bridge; ethtool -K lan tx off;"
            + " ip address add 198.51.100.254/24 dev lan; ip link set lan up; ip address add $0 dev lo",
        FAR);
    var sessions =
        PackagedCluster.NAMES.stream()
            .map(
                name ->
                    "protocol bgp %s from heddle { neighbor %s as 65000; }\n"
                        .formatted(name, cluster.address(name)))
            .collect(Collectors.joining());
    var configuration = BIRD.formatted(folder.resolve("bird.log")) + sessions;
    Files.writeString(folder.resolve("bird.conf"), configuration);
    // The path of a Unix socket has at most 107 bytes, so it is relative.
    this.bird =
        leaf.start(
            "env",
            "-C",
            folder.toString(),
            "nice",
            "-n",
            "-10",
            "bird",
            "-f",
            "-c",
            "bird.conf",
            "-s",
            "bird.ctl");
    HOSTS.forEach(this::startHost);
  }

  /** Commits the rows, and starts the VMs. */
  void build() {
    var ports = VMS.stream().map(Site::port).collect(Collectors.joining());
    var rows = rows(ROWS.formatted(leaf.managementAddress()) + ports);
    cluster.commit(rows.toBuilder().addAllOperations(Registers.rows()).build());
    cluster.heddlectl("observe", "--start");
    VMS.forEach(this::startVm);
    for (var vm : LATE_VMS) {
      startVm(vm);
      hostOf(vm).vsctl("remove", "Interface", "tap-" + vm, "external_ids", "iface-id");
    }
    Registers.bind(host("hv3"), host("hv1"));
  }

  /** Starts all kinds of traffic, each of which must work. */
  void start(Traffic traffic) {
    Stream.concat(VMS.stream(), Stream.of(PEER)).forEach(vm -> traffic.start("serve " + vm));
    for (var vm : List.of("a1", "a2", "a3")) {
      traffic.start("dhcp %s %s %s".formatted(vm, mac(vm), ipv4(vm)));
      traffic.start("dns %s 192.168.0.1 db.example.org 192.168.1.12".formatted(vm));
      traffic.start("router " + vm);
      traffic.start("neighbour %s fd00:0::1".formatted(vm));
    }
    for (var way :
        List.of(
            "vms a1 " + ipv4("a2"),
            "vms a2 " + ipv4("b3"),
            "vms a3 " + ipv6("b2"),
            "outside a2 " + FAR,
            "outside leaf " + FLOATING)) {
      traffic.start("ping " + way);
      traffic.start("download " + way.substring(way.indexOf(' ') + 1));
    }
    traffic.start("echo a1 10.96.0.1");
    traffic.start("echo a1 " + FAR);
    traffic.start("blocked a1 " + ipv4("b2"));
  }

  /** The number of members from which the peer has a fresh route to the floating IP. */
  long announcers() {
    return leaf.tryRun(
            "env",
            "-C",
            folder.toString(),
            "birdc",
            "-s",
            "bird.ctl",
            "show",
            "route",
            FLOATING + "/32")
        .lines()
        .filter(line -> line.matches(".* \\[m\\d .*\\(100[/0-9?]*\\).*"))
        .count();
  }

  /** Names a switch and a member between which there is no OpenFlow connection. */
  Optional<String> lackingConnection() {
    for (var name : HOSTS) {
      var connections = host(name).run("ss", "-Htn", "state", "established");
      for (var member : PackagedCluster.NAMES) {
        if (!connections.contains(cluster.address(member) + ":6653")) {
          return Optional.of(name + " has no OpenFlow connection to " + member);
        }
      }
    }
    return Optional.empty();
  }

  /** The row of a VM's port. The VMs a1, a2… are in sw0, and b1, b2… in sw1. */
  static String port(String vm) {
    var addresses = String.join(" ", mac(vm), ipv4(vm), ipv6(vm));
    var dhcp = subnet(vm) == 0 ? ", dhcpv4_options: 00000000-0000-4000-8000-000000000067" : "";
    return """
        - {kind: LogicalSwitchPort, name: %s, logical_switch: sw%d, port_groups: [%s], addresses: ["%s"], port_security: ["%s"]%s}
        """
        .formatted(vm, subnet(vm), subnet(vm) == 0 ? "web" : "db", addresses, addresses, dhcp);
  }

  static Transaction rows(String yaml) {
    try {
      return RowFile.parse("rows", yaml).transaction();
    } catch (RowFile.MalformedException e) {
      throw new IllegalArgumentException(e);
    }
  }

  /**
   * Gives the interface of a late VM the name of its port. The interface exists from the start:
   * Open vSwitch forgets its routes for a moment when a host gets one, so the userspace datapath
   * can lose packets in tunnels then, also without a controller.
   */
  Vm bind(String vm) {
    hostOf(vm).vsctl("set", "Interface", "tap-" + vm, "external_ids:iface-id=" + vm);
    return new Vm(lab, vm);
  }

  /** The VMs with the digits 4, 5 and 6 are on hv1, hv2 and hv3 again. */
  private Host hostOf(String vm) {
    return host(HOSTS.get((vm.charAt(1) - '1') % HOSTS.size()));
  }

  private void startVm(String vm) {
    lab.vm(
        vm,
        hostOf(vm),
        vm,
        mac(vm),
        ipv4(vm) + "/24," + ipv6(vm) + "/64",
        "--gateway",
        "192.168.%d.1".formatted(subnet(vm)),
        "--gateway",
        "fd00:%d::1".formatted(subnet(vm)));
  }

  static String ipv4(String vm) {
    return "192.168.%d.1%c".formatted(subnet(vm), vm.charAt(1));
  }

  /** Copies the logs of Open vSwitch into the folder, with the counters that explain drops. */
  void keepLogs() {
    var script =
        "cp -r \"$OVS_LOGDIR\" \"$0\"; { ovs-appctl coverage/show; ovs-appctl dpctl/show -s;"
            + " ss -0 -m -p; } >\"$0/counters\" 2>&1 || true";
    for (var name : HOSTS) {
      host(name).run("sh", "-c", script, folder.resolve(name).toString());
    }
  }

  @Override
  public void close() {
    bird.close();
  }

  private void startHost(String name) {
    int number = HOSTS.indexOf(name) + 1;
    var host = lab.host(name, "192.0.2." + number, cluster.hostOptions(name));
    host.steady();
    if (number <= 2) {
      lab.wire(name, leaf);
      leaf.run("ip", "link", "set", "to-" + name, "master", "lan");
      host.vsctl(
          ("add-br br-ex -- set Bridge br-ex datapath_type=netdev -- add-port br-ex to-leaf"
                  + " -- set Open_vSwitch . external_ids:ovn-bridge-mappings=phys:br-ex")
              .split(" ", -1));
    }
  }

  private Host host(String name) {
    return new Host(lab, name);
  }

  private static int subnet(String vm) {
    return vm.charAt(0) - 'a';
  }

  private static String mac(String vm) {
    return "0a:00:00:00:0%c:1%c".formatted(vm.charAt(0), vm.charAt(1));
  }

  private static String ipv6(String vm) {
    return "fd00:%d::1%c".formatted(subnet(vm), vm.charAt(1));
  }
}
