package io.heddle.feature.l3;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.gateway.Gateways;
import io.heddle.feature.l3.Routes.Hop;
import io.heddle.feature.l3.Routes.HopIpv6;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Register;
import io.heddle.framework.flow.RoutingTables.RouteBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.MixedHops;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Routing;
import io.heddle.model.gateway.ExitState;
import io.heddle.model.gateway.WatchedExits;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import io.heddle.v1.LearnedNextHops;
import io.heddle.v1.LearnedRoute;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Emits the flows of routes that a router has learned by BGP. They are in the main route table, and
 * a static route with the same prefix takes precedence. Several next hops share the packets, but a
 * host that is the gateway towards some of them uses only these, and all avoid failed and drained
 * ones ({@link ExitState}). A next hop counts once for each exit that watches it.
 *
 * <p>A route's flow names only its set of next hops, so a failure changes few flows however many
 * routes there are.
 */
public final class LearnedRoutes implements Feature {
  private static final int ANY_HOST = 100;
  private static final int OWN_GATEWAY = 200;

  private static final NextHops CHOICE =
      new NextHops(
          Table.ROUTER_IN_HASH,
          Table.ROUTER_IN_HASH,
          Table.ROUTER_IN_ECMP,
          Table.ROUTER_IN_POLICY,
          List.of());

  /** Keys of the rows that have only this next hop. */
  static final Relation<HopIpv6, Integer> HOPS_IPV6 =
      new Relation<>(
          "LEARNED_HOPS_IPV6",
          LearnedNextHops.class,
          (uuid, network) -> {
            var row = network.get(LearnedNextHops.class, uuid).orElseThrow();
            return hops(row, network).stream()
                .filter(hop -> row.getPortsCount() == 1)
                .flatMap(hop -> hop.ipv6(family(row)).stream())
                .map(hop -> new Pair<>(hop, row.getRouteKey()))
                .toList();
          });

  private static final Relation<MixedHops.Place, Address> MIXED =
      MixedHops.ALL.part(
          new Relation<>(
              "MIXED_LEARNED_ROUTES",
              LearnedNextHops.class,
              (uuid, network) -> {
                var row = network.get(LearnedNextHops.class, uuid).orElseThrow();
                return hops(row, network).stream()
                    .flatMap(hop -> hop.mixed(family(row), network))
                    .distinct()
                    .toList();
              }));

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(HOPS_IPV6, MIXED);
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.rows(LearnedRoute.class), LearnedRoutes::emitRoute),
        Rule.forEach(Domain.rows(LearnedNextHops.class), LearnedRoutes::emitHops));
  }

  /** The names of the ports by which the routes with these next hops can leave. */
  public static List<String> ports(LearnedNextHops row, Reads network) {
    return hops(row, network).stream().map(hop -> hop.port().name()).toList();
  }

  private record WatchingPorts(UUID router) implements Query<Map<Address, Set<String>>> {
    @Override
    public Map<Address, Set<String>> answer(Reads network) {
      return WatchedExits.portsByNeighbour(router, network);
    }
  }

  /** What the flows of all routes with the same next hops have in common. */
  private record Target(UUID router, int datapath, int key, Layer layer) {}

  /** Empty if no port leads to any of the next hops. */
  private record TargetOf(UUID nextHops) implements Query<Optional<Target>> {
    @Override
    public Optional<Target> answer(Reads network) {
      var row = network.get(LearnedNextHops.class, nextHops).orElseThrow();
      return hops(row, network).stream()
          .findFirst()
          .map(Hop.Out::port)
          .map(
              port ->
                  new Target(
                      port.router(),
                      port.datapath(),
                      row.getRouteKey(),
                      network.ask(new RouterDomain(port.router()))));
    }
  }

  private static void emitRoute(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(LearnedRoute.class, uuid).orElseThrow();
    var subnet = Prefix.parseNetwork(row.getIpPrefix()).orElseThrow();
    var ip = subnet.network();
    network
        .ask(new TargetOf(UUID.fromString(row.getNexthops())))
        .filter(to -> !isStatic(to.router(), ip, subnet.length(), network))
        .ifPresent(
            to -> {
              var main = Match.of(Field.DATAPATH, to.datapath()).and(Register.ROUTE_TABLE, 0);
              var flow =
                  Flow.of(
                      Table.ROUTER_IN_ROUTING,
                      RouteBands.byDestination(subnet.length()),
                      main.andDestination(ip, subnet.length()),
                      Action.load(Field.ECMP_GROUP, to.key()),
                      Action.decTtl());
              out.flow(to.layer(), flow.then(Table.ROUTER_IN_HASH), Decision.of(uuid));
            });
  }

  /** Whether a static route with this prefix is in use. */
  private static boolean isStatic(UUID router, Address ip, int length, Reads network) {
    var key = new Routes.Key(new Routing.RouteTable(router, ""), false, ip, length);
    return network.related(Routes.ROUTES, key).stream()
        .map(route -> network.ask(new Routes.HopOf(route)))
        .anyMatch(hop -> hop instanceof Hop.Out || hop instanceof Hop.Discard);
  }

  private static void emitHops(UUID uuid, Reads network, Emission.Sink out) {
    var target = network.ask(new TargetOf(uuid));
    if (target.isEmpty()) {
      return;
    }
    var row = network.get(LearnedNextHops.class, uuid).orElseThrow();
    var hops =
        hops(row, network).stream()
            .collect(
                Collectors.groupingBy(
                    hop -> hindrance(hop, network), TreeMap::new, Collectors.toList()))
            .firstEntry()
            .getValue();
    var to = target.get();
    var match =
        family(row).of(Match.of(Field.DATAPATH, to.datapath())).and(Field.ECMP_GROUP, to.key());
    var group = new NextHops.Group(to.datapath(), to.key(), Set.of(family(row)), hops, network);
    CHOICE.emit(group, ANY_HOST, match, to.layer(), out);

    var byGateway = new LinkedHashMap<UUID, List<Hop.Out>>();
    hops.forEach(
        hop ->
            gateway(hop, network)
                .ifPresent(
                    at -> byGateway.computeIfAbsent(at, same -> new ArrayList<>()).add(hop)));
    byGateway.forEach(
        (chassis, own) -> {
          if (own.size() < hops.size()) {
            var local = new NextHops.Group(to.datapath(), to.key(), group.families(), own, network);
            CHOICE.emit(local, OWN_GATEWAY, match, new Layer.Host(chassis), out);
          }
        });
  }

  private static ExitState.Hindrance hindrance(Hop.Out hop, Reads network) {
    var ip = hop.nexthop().orElseThrow();
    return network
        .ask(new Gateways.StateOf(hop.port().uuid()))
        .towards(new Address(ip.bits(), ip.high(), ip.low()));
  }

  private static Optional<UUID> gateway(Hop.Out hop, Reads network) {
    return network.ask(new Gateways.Active(hop.port().uuid()));
  }

  /** The next hops behind working ports, in a fixed order. */
  private static List<Hop.Out> hops(LearnedNextHops row, Reads network) {
    var router = UUID.fromString(row.getLogicalRouter());
    var hops = new ArrayList<Hop.Out>();
    var watching = network.ask(new WatchingPorts(router));
    for (var entry : new TreeMap<>(row.getPortsMap()).entrySet()) {
      var address = AddressText.address(entry.getKey());
      var ports = new TreeSet<>(address.map(watching::get).orElse(Set.of()));
      ports.add(entry.getValue());
      for (var port : ports) {
        network
            .ask(new Routing.RouterPortNamed(port))
            .flatMap(uuid -> Hop.Out.by(uuid, router, row.getRouteKey(), address, network))
            .filter(hop -> hop.nexthop().isPresent() && !hop.deadEnd())
            .ifPresent(hops::add);
      }
    }
    return hops;
  }

  private static Family family(LearnedNextHops row) {
    return row.getIpv6() ? Family.IPV6 : Family.IPV4;
  }
}
