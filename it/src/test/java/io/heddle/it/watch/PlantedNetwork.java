package io.heddle.it.watch;

import com.google.errorprone.annotations.FormatMethod;
import io.heddle.v1.CaptureRequest;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A random network with a client, a server and at most one fault. It knows where the fault is from
 * its own construction.
 */
final class PlantedNetwork {
  static final List<String> HOSTS = List.of("hv1", "hv2", "hv3");

  enum Fault {
    NONE,
    LOSSY_TUNNEL,
    ACL,
    SMALL_MTU,
    MISSING_ROUTE,
    DEAD_UPLINK,
    SILENT_SERVER
  }

  enum Shape {
    ONE_SWITCH,
    ONE_ROUTER,
    TWO_ROUTERS,
    SERVICE,
    TO_OUTSIDE,
    FROM_OUTSIDE
  }

  final Fault fault;
  final Shape shape;
  final boolean ipv6;
  final String protocol;
  final String clientHost;
  final String serverHost;

  /** Whether the fault of a tunnel hits the replies. */
  final boolean backwards;

  /** Whether the command names the protocol. */
  final boolean filtered;

  final String encapsulation;
  private final boolean stateful;
  private final boolean egressRule;

  /** Whether a router knows the small MTU. */
  private final boolean knownMtu;

  private final int number;
  private final StringBuilder rows = new StringBuilder();

  /**
   * @param number makes its names and addresses differ from those of the networks before it
   */
  PlantedNetwork(long seed, Fault fault, int number) {
    var random = new SplittableRandom(seed);
    this.fault = fault;
    this.number = number;
    var shapes =
        switch (fault) {
          case MISSING_ROUTE -> List.of(Shape.TWO_ROUTERS);
          case DEAD_UPLINK -> List.of(Shape.TO_OUTSIDE);
          case SILENT_SERVER ->
              EnumSet.complementOf(EnumSet.of(Shape.TO_OUTSIDE)).stream().toList();
          default -> List.of(Shape.values());
        };
    shape = shapes.get(random.nextInt(shapes.size()));
    ipv6 = random.nextInt(3) == 0;
    protocol = List.of("udp", "tcp", "icmp").get(random.nextInt(shape == Shape.SERVICE ? 2 : 3));
    int first = random.nextInt(HOSTS.size());
    boolean apart =
        fault == Fault.LOSSY_TUNNEL || fault == Fault.SMALL_MTU || random.nextInt(4) > 0;
    clientHost = HOSTS.get(first);
    serverHost = HOSTS.get((first + (apart ? 1 + random.nextInt(2) : 0)) % HOSTS.size());
    backwards = random.nextBoolean();
    filtered = random.nextInt(4) > 0;
    encapsulation = random.nextInt(4) == 0 ? "vxlan" : "geneve";
    stateful = random.nextBoolean();
    egressRule = shape == Shape.TO_OUTSIDE || (shape != Shape.FROM_OUTSIDE && random.nextBoolean());
    knownMtu = fault == Fault.SMALL_MTU && shape == Shape.ONE_ROUTER;
  }

  String name(String part) {
    return part + number;
  }

  /** An address in the client's subnet (0), the server's (1), or between their routers (2). */
  String address(int subnet, int host) {
    return ipv6
        ? "fd00:%d:%d::%d".formatted(number, subnet + 1, host)
        : "10.%d.%d.%d".formatted(number, subnet, host);
  }

  String length() {
    return ipv6 ? "/64" : "/24";
  }

  int serverSubnet() {
    return shape == Shape.ONE_SWITCH ? 0 : 1;
  }

  /** The router's address in the physical network, or the floating IP after it. */
  private String external(int offset) {
    return (ipv6 ? "2001:db8:ff::1:" : "198.51.100.") + (2 * number + offset);
  }

  String mac(int part) {
    return "02:00:00:00:%02x:%02x".formatted(number, part);
  }

  /** Where the client sends to. */
  String target() {
    return switch (shape) {
      case TO_OUTSIDE -> outside();
      case FROM_OUTSIDE -> external(1);
      case SERVICE -> address(9, 1);
      default -> address(serverSubnet(), 2);
    };
  }

  int port() {
    return shape == Shape.SERVICE ? 77 : 7;
  }

  private String outside() {
    return ipv6 ? WatchedCloud.OUTSIDE_6 : WatchedCloud.OUTSIDE;
  }

  /** What the user asks for. */
  CaptureRequest request() {
    var request =
        CaptureRequest.newBuilder()
            .setFrom(shape == Shape.FROM_OUTSIDE ? outside() : name("client"))
            .setTo(shape.compareTo(Shape.SERVICE) < 0 ? name("server") : target());
    if (filtered) {
      request.setProtocol(protocol).setPort(protocol.equals("icmp") ? 0 : port());
    }
    return request.setOnlyResult(true).build();
  }

  /** The gateway is the host of the end that is outside. */
  String rows() {
    rows.setLength(0);
    var balancer = "";
    if (shape == Shape.SERVICE) {
      var form = ipv6 ? "[%s]" : "%s";
      add(
          "LoadBalancer, name: %s, protocol: %s, vips: {\"%s:77\": \"%s:7\"}",
          name("lb"), protocol, form.replace("%s", target()), form.replace("%s", address(1, 2)));
      balancer = ", load_balancer: [" + name("lb") + "]";
    }
    add("LogicalSwitch, name: %s%s", name("a"), balancer);
    add("LogicalSwitch, name: %s", name("b"));
    add("LogicalRouter, name: %s", name("left"));
    link("left", name("a"), 10, address(0, 254), "");
    port("client", "a", 1, address(0, 1));
    port("server", serverSubnet() == 0 ? "a" : "b", 2, address(serverSubnet(), 2));
    if (shape == Shape.TWO_ROUTERS) {
      addSecondRouter();
    } else {
      link(
          "left",
          name("b"),
          11,
          address(1, 254),
          knownMtu ? ", options: {gateway_mtu: \"1300\"}" : "");
    }
    if (shape == Shape.TO_OUTSIDE || shape == Shape.FROM_OUTSIDE) {
      addUplink(shape == Shape.TO_OUTSIDE ? serverHost : clientHost);
    }
    if (stateful) {
      add(
          "Acl, switches: [%s, %s], direction: from-lport, priority: 1000, match: ip, action: allow-related",
          name("a"), name("b"));
    }
    return rows.toString();
  }

  private void addSecondRouter() {
    add("LogicalSwitch, name: %s", name("between"));
    add("LogicalRouter, name: %s", name("right"));
    link("right", name("b"), 11, address(1, 254), "");
    link("left", name("between"), 12, address(2, 1), "");
    link("right", name("between"), 13, address(2, 2), "");
    for (boolean back : List.of(false, true)) {
      if (fault != Fault.MISSING_ROUTE || back != backwards) {
        add(
            "StaticRoute, logical_router: %s, ip_prefix: \"%s\", nexthop: \"%s\"",
            name(back ? "right" : "left"),
            address(back ? 0 : 1, 0) + length(),
            address(2, back ? 1 : 2));
      }
    }
  }

  private void addUplink(String gateway) {
    link("left", "public", 14, external(0), "");
    add(
        "GatewayChassis, name: %s, router_ports: [%s-public], chassis_name: %s, priority: 1",
        name("gateway"), name("left"), gateway);
    add(
        "Nat, routers: [%s], type: snat, external_ip: \"%s\", logical_ip: \"%s\"",
        name("left"), external(0), address(0, 0) + length());
    add(
        "Nat, routers: [%s], type: dnat_and_snat, external_ip: \"%s\", logical_ip: \"%s\"",
        name("left"), external(1), address(1, 2));
  }

  /** The rule of {@link Fault#ACL}. */
  String rule() {
    var what = protocol.equals("icmp") ? (ipv6 ? "icmp6.type == 128" : "icmp4") : protocol;
    return "- {kind: Acl, name: %s, switches: [%s], direction: %s, priority: 2000, action: drop, match: '%s == \"%s\" && %s'}"
        .formatted(
            name("planted"),
            name(egressRule || serverSubnet() == 0 ? "a" : "b"),
            egressRule ? "from-lport" : "to-lport",
            egressRule ? "inport" : "outport",
            name(egressRule ? "client" : "server"),
            what);
  }

  private void link(String router, String network, int mac, String address, String more) {
    var port = name(router) + "-" + network;
    add(
        "LogicalRouterPort, name: %s, logical_router: %s, mac: \"%s\", networks: [\"%s\"]%s",
        port, name(router), mac(mac), address + length(), more);
    add(
        "LogicalSwitchPort, name: to-%s, logical_switch: %s, type: router, addresses: [router], options: {router-port: %s}",
        port, network, port);
  }

  private void port(String name, String network, int mac, String address) {
    add(
        "LogicalSwitchPort, name: %s, logical_switch: %s, addresses: [\"%s %s\"]",
        name(name), name(network), mac(mac), address);
  }

  @FormatMethod
  private void add(String row, Object... values) {
    rows.append("- {kind: ").append(row.formatted(values)).append("}\n");
  }

  /** Whether the underlay has the fault. */
  boolean hitsTunnel() {
    return fault == Fault.LOSSY_TUNNEL || (fault == Fault.SMALL_MTU && !knownMtu);
  }

  String tunnelFrom() {
    return backwards ? serverHost : clientHost;
  }

  String tunnelTo() {
    return backwards ? clientHost : serverHost;
  }

  /** A pattern for the sentences that name the right place. */
  String place() {
    var tunnel =
        "reached %s: they are lost in the tunnel from %s".formatted(tunnelTo(), tunnelFrom());
    return switch (fault) {
      case NONE -> "and all (reached|left).* came back";
      case LOSSY_TUNNEL -> tunnel + "(?!.*MTU)";
      case SMALL_MTU ->
          knownMtu ? "lost on " + clientHost + ": .*MTU of its way is 1300" : tunnel + ".*MTU";
      case ACL ->
          "lost on %s: .*ACL %s ".formatted(egressRule ? clientHost : serverHost, name("planted"));
      case MISSING_ROUTE ->
          "lost on .*router %s .*no route".formatted(name(backwards ? "right" : "left"));
      case DEAD_UPLINK ->
          "check the uplink of %1$s|lost on %1$s: the MAC address of .* in switch public is not known"
              .formatted(serverHost);
      case SILENT_SERVER -> name("server") + " sent no reply";
    };
  }

  @Override
  public String toString() {
    return "%s, %s, %s from %s to %s by %s%s%s%s"
        .formatted(
            fault,
            shape,
            protocol + (ipv6 ? "6" : ""),
            clientHost,
            serverHost,
            encapsulation,
            stateful ? ", stateful" : "",
            filtered ? "" : ", no filter",
            backwards ? ", backwards" : "");
  }
}
