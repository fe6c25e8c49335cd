package io.heddle.it;

import java.util.List;

/**
 * The ways through a {@link TrafficNetwork}: each kind of address translation and of service. Each
 * has external addresses of its own, because the router outside remembers their MAC addresses.
 */
enum TrafficPath {
  SNAT("", out(1)),
  DNAT(nat("dnat", 11, ""), in(11)),
  CENTRAL_FLOATING_IP(nat("dnat_and_snat", 12, ""), out(12), in(12)),
  DISTRIBUTED_FLOATING_IP(
      nat("dnat_and_snat", 13, ", logical_port: p5, external_mac: \"02:00:00:00:13:0%d\""),
      out(13),
      in(13)),
  STATELESS_FLOATING_IP(
      nat("dnat_and_snat", 14, ", options: {stateless: \"true\"}"), out(14), in(14)),
  SWITCH_SERVICE(
      service(81, 6, "LogicalSwitch, name: inner"),
      new Connection(false, external(81), 80, inner(5))),
  HAIRPIN_SERVICE(
      service(82, 5, "LogicalSwitch, name: inner"),
      new Connection(false, external(82), 80, external(82))),
  ROUTER_SERVICE(
      service(83, 5, "LogicalRouter, name: edge"),
      new Connection(true, external(83), 80, remote()),
      out(1)),
  /** The router translates both ends of connections from outside. */
  GATEWAY_ROUTER(
      nat("dnat", 15, "")
          + service(
              84,
              5,
              "LogicalRouter, name: edge, options: {chassis: GATEWAY,"
                  + " lb_force_snat_ip: router_ip, dnat_force_snat_ip: \"10.0.5.2 fd00:5::2\"}"),
      out(1),
      new Connection(true, external(15), 8080, inner(2)),
      new Connection(true, external(84), 80, inner(1)));

  /** To the other VM of the switch. */
  static final Connection NEIGHBOUR = new Connection(false, inner(6), 8080, inner(5));

  /** The addresses of one end, for IPv4 and IPv6. */
  record Addresses(String ipv4, String ipv6) {
    String of(int version) {
      return version == 4 ? ipv4 : ipv6;
    }
  }

  /**
   * @param fromOutside whether the client is the remote machine; otherwise it is the VM of p5
   * @param seen the client's address as the server sees it
   */
  record Connection(boolean fromOutside, Addresses server, int port, Addresses seen) {}

  /** Rows in YAML; GATEWAY stands for the name of that host. */
  final String rows;

  final List<Connection> connections;

  TrafficPath(String rows, Connection... connections) {
    this.rows = rows;
    this.connections = List.of(connections);
  }

  private static Addresses inner(int number) {
    return new Addresses("10.0.5." + number, "fd00:5::" + number);
  }

  private static Addresses external(int number) {
    return new Addresses("198.51.100." + number, "2001:db8::" + number);
  }

  private static Addresses remote() {
    return new Addresses("203.0.113.9", "2001:db8:f::9");
  }

  private static Connection out(int seen) {
    return new Connection(false, remote(), 8080, external(seen));
  }

  private static Connection in(int server) {
    return new Connection(true, external(server), 8080, remote());
  }

  /**
   * @param more further columns; a number in them is replaced with the IP version
   */
  private static String nat(String type, int external, String more) {
    var rows = new StringBuilder();
    for (int version : List.of(4, 6)) {
      rows.append(
          "- {kind: Nat, routers: [edge], type: %s, external_ip: \"%s\", logical_ip: \"%s\"%s}\n"
              .formatted(
                  type,
                  external(external).of(version),
                  inner(5).of(version),
                  more.formatted(version)));
    }
    return rows.toString();
  }

  private static String service(int external, int backend, String owner) {
    var vips =
        "{\"%s:80\": \"%s:8080\", \"[%s]:80\": \"[%s]:8080\"}"
            .formatted(
                external(external).ipv4(),
                inner(backend).ipv4(),
                external(external).ipv6(),
                inner(backend).ipv6());
    return """
        - {kind: LoadBalancer, name: tcp, protocol: tcp, vips: %1$s}
        - {kind: LoadBalancer, name: udp, protocol: udp, vips: %1$s}
        - {kind: %2$s, load_balancer: [tcp, udp]}
        """
        .formatted(vips, owner);
  }
}
