package io.heddle.gateway;

import io.heddle.gateway.Translations.Row;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/** Two routers in one physical network, with random gateways and address translations. */
final class RandomGateways {
  static final List<Edge> EDGES = List.of(new Edge(1), new Edge(2));

  /** The hosts that are connected to the physical network, by interfaces named {@link #WIRE}. */
  static final List<String> CONNECTED = List.of("gw1", "gw2");

  static final List<String> HOSTS = List.of("hv1", "gw1", "gw2");
  static final String WIRE = "ln";

  /** The MAC address of the next router outside. */
  static final String OUTSIDE_MAC = "0c:fe";

  private static final List<String> TYPES = List.of("snat", "snat", "dnat", "dnat_and_snat");
  private static final int ROWS = 10;

  final Translations translations = new Translations();

  /** The host through which packets pass between a router and the physical network. */
  final Map<Edge, String> gateways = new HashMap<>();

  /** The rows that name the gateways of a router. */
  private enum Choice {
    GATEWAY_CHASSIS,
    HA_CHASSIS_GROUP,
    ROUTER_OPTION
  }

  private final Map<Edge, Choice> choices = new HashMap<>();
  private final Random random;
  private final Consumer<String> commands;

  /**
   * Creates the network.
   *
   * @param commands executes commands of packet tests
   */
  RandomGateways(Random random, Consumer<String> commands) {
    this.random = random;
    this.commands = commands;
    perform("host hv1 geneve,vxlan 192.0.2.1");
    perform("host gw1 geneve,vxlan 192.0.2.2");
    perform("host gw2 %s 192.0.2.3", one(List.of("geneve", "vxlan")));
    perform("switch pub");
    perform("port ln on pub at gw1 addresses unknown");
    perform("set LogicalSwitchPort ln type=localnet options.network_name=phys");
    perform("bind ln at gw2");
    EDGES.forEach(this::build);
    for (int i = 0; i < ROWS; i++) {
      translate();
    }
  }

  private void perform(String format, Object... values) {
    commands.accept(String.format(Locale.ROOT, format, values));
  }

  <T> T one(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }

  private void build(Edge edge) {
    int n = edge.number();
    perform("switch s%d", n);
    perform("row LogicalRouter name=%s", edge.name());
    link(edge, "s" + n, edge.insideMac(), edge.inside(false, 1), edge.inside(true, 1));
    link(edge, "pub", edge.mac(), edge.outside(false, 0), edge.outside(true, 0));
    for (var vm : edge.vms()) {
      var addresses = String.join(" ", vm.mac(), vm.ip(false), vm.ip(true));
      perform("port %s on s%d at %s addresses \"%s\"", vm.name(), n, one(HOSTS), addresses);
    }
    choices.put(edge, one(List.of(Choice.values())));
    perform("row HaChassisGroup name=%s", edge.name());
    if (choices.get(edge) == Choice.HA_CHASSIS_GROUP) {
      perform("set LogicalRouterPort %s ha_chassis_group=%s", edge.port(), edge.name());
    }
    choose(edge);
    perform(
        "row StaticRoute logical_router=%s ip_prefix=0.0.0.0/0 nexthop=198.51.100.254",
        edge.name());
    perform("row StaticRoute logical_router=%s ip_prefix=::/0 nexthop=2001:db8::fe", edge.name());
    know(edge, "198.51.100.254", OUTSIDE_MAC);
    know(edge, "2001:db8::fe", OUTSIDE_MAC);
    for (var other : EDGES) {
      for (int i = 0; i < 10 && !other.equals(edge); i++) {
        know(edge, other.outside(false, i), other.mac());
        know(edge, other.outside(true, i), other.mac());
      }
    }
  }

  private void link(Edge edge, String network, String mac, String ip4, String ip6) {
    var name = edge.name() + "-" + network;
    var columns = "name=%s logical_router=%s mac=%s networks=%s/24 networks=%s/64";
    perform("row LogicalRouterPort " + columns, name, edge.name(), mac, ip4, ip6);
    var attached =
        "name=%s-%s logical_switch=%s type=router addresses=router options.router-port=%s";
    perform("row LogicalSwitchPort " + attached, network, edge.name(), network, name);
  }

  /** Gives a router a neighbour in the physical network, as if it had asked for its address. */
  private void know(Edge edge, String ip, String mac) {
    perform("row StaticMacBinding logical_port=%s ip=%s mac=%s", edge.port(), ip, mac);
  }

  /** Changes a gateway or the translations. */
  void change() {
    switch (random.nextInt(4)) {
      case 0 -> choose(one(EDGES));
      case 1 -> translate();
      default -> {
        var rows = translations.rows;
        if (rows.size() > ROWS / 2) {
          perform("delete Nat %s", rows.remove(random.nextInt(rows.size())).fields());
        }
      }
    }
  }

  /** Makes any connected host the gateway of a router. */
  private void choose(Edge edge) {
    var chosen = one(CONNECTED);
    var before = Optional.ofNullable(gateways.put(edge, chosen));
    if (choices.get(edge) == Choice.ROUTER_OPTION) {
      perform("set LogicalRouter %s options.chassis=%s", edge.name(), chosen);
      return;
    }
    for (var host : CONNECTED) {
      var columns = columns(edge, host, chosen);
      if (choices.get(edge) == Choice.GATEWAY_CHASSIS) {
        var name = edge.name() + host;
        perform("row GatewayChassis name=%s router_ports=%s %s", name, edge.port(), columns);
      } else {
        before.ifPresent(old -> perform("delete HaChassis %s", columns(edge, host, old)));
        perform("row HaChassis groups=%s %s", edge.name(), columns);
      }
    }
  }

  /** The columns of a host that can be the gateway; no two rows have the same. */
  private static String columns(Edge edge, String host, String chosen) {
    int priority = 10 * edge.number() + (host.equals(chosen) ? 9 : 5);
    return "chassis_name=%s priority=%d".formatted(host, priority);
  }

  /** Adds a translation. */
  private void translate() {
    var edge = one(EDGES);
    boolean ipv6 = random.nextInt(3) == 0;
    var type = one(TYPES);
    var logical = one(edge.vms()).ip(ipv6);
    // Only connections from the inside may use the router's own address.
    int external = 1 + random.nextInt(9);
    if (type.equals("snat")) {
      external = random.nextInt(4);
      if (random.nextInt(3) > 0) {
        logical = edge.inside(ipv6, 0) + one(ipv6 ? List.of("/64", "/126") : List.of("/24", "/30"));
      }
    }
    var row = new Row(edge, type, edge.outside(ipv6, external), logical);
    if (!translations.rows.contains(row)) {
      translations.rows.add(row);
      perform("row Nat routers=%s %s", edge.name(), row.fields());
    }
  }
}
