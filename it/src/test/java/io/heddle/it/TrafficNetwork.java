package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.TrafficPath.Connection;
import io.heddle.it.lab.Capture;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.RunningProgram;
import io.heddle.it.lab.Vm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A tenant's network on two hosts, and the way from there to a remote machine. All links have an
 * MTU of 1500, also those of the VMs, so tunnels are too narrow for their packets.
 *
 * <pre>
 * p5 on compute ─┬─ router edge, on gateway ── physical network ── provider ── remote
 * p6 on gateway ─┘                             of both hosts
 * </pre>
 */
final class TrafficNetwork implements AutoCloseable {
  /** The options of {@code lab host} for both hosts. */
  static final List<String> HOST = List.of("--mtu", "1500", "--encap", "geneve,vxlan");

  static final Duration PATIENCE = Duration.ofMinutes(3);

  /** The narrowest link on the way. */
  enum Narrow {
    TUNNEL,
    INNER_PORT,
    GATEWAY_PORT,
    /** Between the provider's router and the remote machine. */
    OUTSIDE
  }

  /** Many times the first window of a connection, in bytes. */
  private static final int TRANSFER = 200_000;

  private static final String NETWORK =
      """
      - {kind: LogicalSwitch, name: inner}
      - {kind: LogicalSwitch, name: pub}
      - {kind: LogicalRouter, name: edge}
      - {kind: PortGroup, name: secured}
      - {kind: DhcpOptions, uuid: 00000000-0000-4000-8000-000000000004, cidr: 10.0.5.0/24, options: {server_id: 10.0.5.1, server_mac: "0e:00:00:00:00:05", lease_time: "3600", router: 10.0.5.1}}
      - {kind: LogicalSwitchPort, name: p5, logical_switch: inner, port_groups: [secured], addresses: ["02:00:00:00:00:05 10.0.5.5 fd00:5::5"], port_security: ["02:00:00:00:00:05 10.0.5.5 fd00:5::5"], dhcpv4_options: 00000000-0000-4000-8000-000000000004}
      - {kind: LogicalSwitchPort, name: p6, logical_switch: inner, port_groups: [secured], addresses: ["02:00:00:00:00:06 10.0.5.6 fd00:5::6"]}
      - {kind: Acl, port_groups: [secured], direction: from-lport, priority: 1002, action: allow-related, match: "inport == @secured && ip"}
      - {kind: Acl, port_groups: [secured], direction: to-lport, priority: 1002, action: allow-related, match: "outport == @secured && (tcp.dst == 8080 || udp.dst == 8080)"}
      - {kind: Acl, port_groups: [secured], direction: to-lport, priority: 1001, action: drop, match: "outport == @secured && ip"}
      - {kind: LogicalRouterPort, name: edge-inner, logical_router: edge, mac: "0e:00:00:00:00:05", networks: [10.0.5.1/24, "fd00:5::1/64"]}
      - {kind: LogicalRouterPort, name: edge-pub, logical_router: edge, mac: "0e:00:00:00:00:09", networks: [198.51.100.1/24, "2001:db8::1/64"]}
      - {kind: LogicalSwitchPort, name: inner-edge, logical_switch: inner, type: router, addresses: [router], options: {router-port: edge-inner}}
      - {kind: LogicalSwitchPort, name: pub-edge, logical_switch: pub, type: router, addresses: [router], options: {router-port: edge-pub}}
      - {kind: LogicalSwitchPort, name: pub-phys, logical_switch: pub, type: localnet, addresses: [unknown], options: {network_name: phys}}
      - {kind: GatewayChassis, name: first, router_ports: [edge-pub], chassis_name: GATEWAY, priority: 1}
      - {kind: StaticRoute, logical_router: edge, ip_prefix: 0.0.0.0/0, nexthop: 198.51.100.254}
      - {kind: StaticRoute, logical_router: edge, ip_prefix: "::/0", nexthop: "2001:db8::fe"}
      - {kind: Nat, routers: [edge], type: snat, external_ip: 198.51.100.1, logical_ip: 10.0.5.0/24}
      - {kind: Nat, routers: [edge], type: snat, external_ip: "2001:db8::1", logical_ip: "fd00:5::/64"}
      """;

  private static final String PROVIDER =
      """
      echo 0 >/proc/sys/net/ipv6/conf/default/accept_dad
      echo 0 >/proc/sys/net/ipv6/conf/to-%3$s/accept_dad
      ip link add phys up type bridge mcast_snooping 0
      ip link set to-%1$s master phys
      ip link set to-%2$s master phys
      for device in phys to-%3$s; do echo 0 >/proc/sys/net/ipv6/conf/$device/disable_ipv6; done
      ip address add 198.51.100.254/24 dev phys
      ip address add 2001:db8::fe/64 dev phys
      ip address add 203.0.113.1/24 dev to-%3$s
      ip address add 2001:db8:f::1/64 dev to-%3$s
      echo 1 >/proc/sys/net/ipv4/ip_forward
      echo 1 >/proc/sys/net/ipv6/conf/all/forwarding
      """;

  private static final String REMOTE =
      """
      echo 0 >/proc/sys/net/ipv6/conf/to-%1$s/accept_dad
      echo 0 >/proc/sys/net/ipv6/conf/to-%1$s/disable_ipv6
      ip address add 203.0.113.9/24 dev to-%1$s
      ip address add 2001:db8:f::9/64 dev to-%1$s
      ip route add default via 203.0.113.1
      ip route add default via 2001:db8:f::1
      """;

  /** Routes with this MTU, so that the ends still announce their own in each connection. */
  private static final String ROUTES =
      """
      ip route replace 198.51.100.0/24 dev phys mtu lock %1$d
      ip route replace 2001:db8::/64 dev phys metric 1 mtu lock %1$d
      ip route replace 203.0.113.0/24 dev to-%2$s mtu lock %1$d
      ip route replace 2001:db8:f::/64 dev to-%2$s metric 1 mtu lock %1$d
      """;

  private static final String FORGET_MTUS = "ip -4 route flush cache; ip -6 route flush cache";

  private static final String LEASE =
      """
      ip -4 address flush dev eth0
      lease=$(busybox udhcpc -f -q -n -t 30 -T 2 -i eth0 -s /bin/true 2>&1)
      echo "$lease"
      ip address add "$(echo "$lease" | sed -n 's/.*lease of \\([0-9.]*\\) obtained.*/\\1/p')/24" dev eth0
      ip route add default via 10.0.5.1
      """;

  /** Packets from the inner network, and ICMP errors that quote one of its addresses. */
  private static final String PRIVATE =
      "src net 10.0.5.0/24 or src net fd00:5::/64"
          + " or (icmp and icmp[0] != 0 and icmp[0] != 8 and (icmp[20] = 10 or icmp[24] = 10))"
          + " or (icmp6 and ip6[40] < 5 and (ip6[56:2] = 0xfd00 or ip6[72:2] = 0xfd00))";

  private final LabTest test;
  private final Host compute;
  private final Host gateway;
  private final Vm vm;
  private final Vm other;
  private final Vm provider;
  private final Vm remote;
  private final List<RunningProgram> servers = new ArrayList<>();
  private final Capture leaks;
  private int leaked;
  private TrafficPath used = TrafficPath.SNAT;
  private Narrow narrow = Narrow.TUNNEL;

  TrafficNetwork(LabTest test, Host compute, Host gateway) {
    this.test = test;
    this.compute = compute;
    this.gateway = gateway;
    provider = test.lab.outside("x" + gateway.name());
    remote = test.lab.outside("w" + gateway.name());
    test.lab.wire(provider.name(), remote);
    List.of(compute, gateway).forEach(this::connect);
    shell(provider, PROVIDER.formatted(compute.name(), gateway.name(), remote.name()));
    shell(remote, REMOTE.formatted(provider.name()));
    commit(NETWORK);
    vm = test.vm(5, compute, "10.0.5.5/24,fd00:5::5/64", "10.0.5.1", "fd00:5::1");
    other = test.vm(6, gateway, "10.0.5.6/24,fd00:5::6/64", "10.0.5.1", "fd00:5::1");
    test.northbound.awaitUp("p5", "p6");
    for (var server : List.of(vm, other, remote)) {
      servers.add(server.start(test.lab.program("traffic"), "serve", server.name()));
    }
    servers.forEach(server -> server.await(output -> output.contains("ready"), PATIENCE));
    leaks = provider.capture("phys", PRIVATE);
    test.northbound.awaitInstalled();
  }

  private void connect(Host host) {
    test.lab.wire(host.name(), provider);
    var type = host.vsctl("get", "Open_vSwitch", ".", "external_ids:ovn-bridge-datapath-type");
    host.vsctl(
        ("add-br br-ex -- set Bridge br-ex datapath_type=%s -- add-port br-ex to-%s"
                + " -- set Open_vSwitch . external_ids:ovn-bridge-mappings=phys:br-ex")
            .formatted(type.strip(), provider.name())
            .split(" ", -1));
  }

  private static String shell(Vm machine, String commands) {
    return machine.run("sh", "-ec", commands);
  }

  private void commit(String rows) {
    test.northbound.commit(rows.replace("GATEWAY", gateway.name()));
  }

  /** Replaces the rows of the path before with those of this one. */
  void use(TrafficPath path) {
    if (path == used) {
      return;
    }
    test.nbctl(
        ("--if-exists lr-nat-del edge dnat -- --if-exists lr-nat-del edge dnat_and_snat"
                + " -- --if-exists lb-del tcp -- --if-exists lb-del udp -- clear Logical_Router edge options")
            .split(" ", -1));
    if (!path.rows.isEmpty()) {
      commit(path.rows);
    }
    used = path;
    test.northbound.awaitInstalled();
    // A switch confirms flows before it has revalidated its cache. A connection that began in
    // between would get the former address, and stall.
    List.of(compute, gateway).forEach(host -> host.appctl("revalidator/purge"));
  }

  /** Lets the VM of p5 get its IPv4 address by DHCP. */
  void lease() {
    var output = shell(vm, LEASE);
    assertTrue(output.contains("lease of 10.0.5.5 obtained"), output);
  }

  /** Sends TCP both ways, and UDP in fragments, by all connections of the path in use. */
  void transfer(TrafficPath path, Narrow place, int version) {
    narrow(place);
    path.connections.forEach(connection -> run("transfer", connection, version, TRANSFER));
  }

  /** Makes one link narrower than all others. */
  void narrow(Narrow place) {
    if (place != narrow) {
      gatewayMtu("edge-inner", place == Narrow.INNER_PORT);
      gatewayMtu("edge-pub", place == Narrow.GATEWAY_PORT);
      narrow = place;
      shell(provider, ROUTES.formatted(place == Narrow.OUTSIDE ? 1300 : 1500, remote.name()));
      test.northbound.awaitInstalled();
    }
  }

  private void gatewayMtu(String port, boolean narrow) {
    if (narrow) {
      test.nbctl("set", "Logical_Router_Port", port, "options:gateway_mtu=1300");
    } else {
      test.nbctl("remove", "Logical_Router_Port", port, "options", "gateway_mtu");
    }
  }

  /**
   * Runs a client of {@code it/lab/traffic}, whose ends know no MTU of the way yet. Asserts the
   * address that the server sees, and that no private address reaches the physical network.
   */
  void run(String client, Connection connection, int version, int amount) {
    List.of(vm, other, remote).forEach(end -> shell(end, FORGET_MTUS));
    var from = connection.fromOutside() ? remote : vm;
    var server = connection.server().of(version);
    var seen =
        from.tryRun(
            test.lab.program("traffic"), client, server, "" + connection.port(), "" + amount);
    var captured = leaks.output().lines().filter(line -> line.contains("ethertype")).toList();
    var fresh = captured.subList(leaked, captured.size());
    leaked = captured.size();
    assertTrue(
        fresh.isEmpty(),
        () ->
            "%d leaks: %s; the client: %s\n%s"
                .formatted(
                    fresh.size(),
                    leaks
                        .output()
                        .substring(leaks.output().indexOf(fresh.get(0)))
                        .replaceAll(".*ethertype.*\\n\\s+", ""),
                    seen,
                    gateway.appctl("dpctl/dump-flows")));
    assertEquals(connection.seen().of(version), seen.strip(), "the client of " + server);
  }

  /** Runs steps while a client exchanges datagrams, after its first reply. */
  void duringTraffic(Connection connection, int version, Runnable steps) {
    var from = connection.fromOutside() ? remote : vm;
    var server = connection.server().of(version);
    try (var client =
        from.start(test.lab.program("traffic"), "follow", server, "" + connection.port())) {
      client.await(output -> !output.isBlank(), PATIENCE);
      steps.run();
    }
  }

  /** Asserts that a client that never pauses follows each change of a service's only back end. */
  void assertLeavesRemovedBackends(int changes) {
    var rows =
        """
        - {kind: LoadBalancer, name: udp, protocol: udp, vips: {"198.51.100.85:80": "%s:8080"}, options: {ct_flush: "true"}}
        - {kind: LogicalSwitch, name: inner, load_balancer: [udp]}
        """;
    use(TrafficPath.SNAT);
    commit(rows.formatted("10.0.5.6"));
    test.northbound.awaitInstalled();
    try (var client = vm.start(test.lab.program("traffic"), "follow", "198.51.100.85", "80")) {
      for (int change = 0; change <= changes; change++) {
        boolean inside = change % 2 == 0;
        commit(rows.formatted(inside ? "10.0.5.6" : "203.0.113.9"));
        var name = (inside ? other : remote).name();
        client.await(output -> output.strip().endsWith(name), Duration.ofSeconds(60));
      }
    }
  }

  @Override
  public void close() {
    leaks.close();
    servers.forEach(RunningProgram::close);
  }
}
