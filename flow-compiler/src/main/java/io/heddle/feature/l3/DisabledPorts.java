package io.heddle.feature.l3;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RoutingTables.RouteBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.DisabledPortOf;
import io.heddle.framework.topology.Routing.RouterNetwork;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.model.net.Address;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A disabled router port keeps its networks and the routes that leave by it, as in OVN. Their
 * packets are dropped unless a policy reroutes them, so they do not escape by a default route.
 */
public final class DisabledPorts {
  private static final Comparator<RouterPort> BY_KEY = Comparator.comparingInt(RouterPort::key);

  private static final Domain<UUID> ROWS =
      Domain.rows(LogicalRouterPort.class, row -> row.hasEnabled() && !row.getEnabled());

  private static final Relation<UUID, RouterPort> OF_ROUTER =
      new Relation<>(
          "DISABLED_ROUTER_PORTS",
          ROWS,
          (uuid, network) ->
              network.ask(new DisabledPortOf(uuid)).stream()
                  .map(port -> new Pair<>(port.router(), port))
                  .toList());

  static final Relation<RouterNetwork, RouterPort> NETWORKS =
      new Relation<>(
          "DISABLED_NETWORKS",
          ROWS,
          (uuid, network) ->
              network.ask(new DisabledPortOf(uuid)).stream()
                  .flatMap(port -> networks(port).map(own -> new Pair<>(own, port)))
                  .toList());

  static final List<Relation<?, ?>> RELATIONS = List.of(OF_ROUTER, NETWORKS);

  private DisabledPorts() {}

  /** A disabled port whose network contains an address. */
  static Optional<UUID> towards(UUID router, Address ip, Reads network) {
    return network.related(OF_ROUTER, router).stream()
        .filter(port -> networks(port).anyMatch(own -> contains(own, ip)))
        .min(BY_KEY)
        .map(RouterPort::uuid);
  }

  /** Whether a router has this network at any port, enabled or not. */
  public static boolean isConnected(RouterNetwork to, Reads network) {
    return !network.related(Routing.ROUTER_NETWORKS, to).isEmpty()
        || !network.related(NETWORKS, to).isEmpty();
  }

  static void emit(RouterNetwork to, Reads network, Emission.Sink out) {
    if (!network.related(Routing.ROUTER_NETWORKS, to).isEmpty()) {
      return;
    }
    var port = network.related(NETWORKS, to).stream().min(BY_KEY).orElseThrow();
    var here = Match.of(Field.DATAPATH, port.datapath());
    var actions = new ArrayList<>(NextHops.nowhere(port));
    actions.add(Action.decTtl());
    out.flow(
        network.ask(new RouterDomain(to.router())),
        Flow.of(
                Table.ROUTER_IN_ROUTING,
                RouteBands.connected(to.length()),
                here.andDestination(to.ip(), to.length()),
                actions)
            .then(Stage.AFTER_ROUTING));
  }

  private static boolean contains(RouterNetwork own, Address ip) {
    return Family.of(own.ip()) == Family.of(ip) && ip.network(own.length()).equals(own.ip());
  }

  private static Stream<RouterNetwork> networks(RouterPort port) {
    return port.networks().stream()
        .map(own -> new RouterNetwork(port.router(), own.network(), own.length()))
        .distinct();
  }
}
