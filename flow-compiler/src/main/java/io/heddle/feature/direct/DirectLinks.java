package io.heddle.feature.direct;

import com.google.common.collect.Lists;
import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.gateway.LocalRouting.OwnMac;
import io.heddle.framework.flow.Family;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.GlobalOptions;
import io.heddle.framework.topology.Nodes;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterNetwork;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.StaticRoute;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Queries about the physical networks that carry the packets of routers without tunnels. */
final class DirectLinks {
  static final String ROUTER = "direct_router";

  private DirectLinks() {}

  /**
   * The router that sends packets through a switch port of type localnet, if it exists. While the
   * network requires IPsec there is none, because only tunnels are encrypted.
   */
  record CarriedRouter(UUID port) implements Query<Optional<UUID>> {
    @Override
    public Optional<UUID> answer(Reads network) {
      var name =
          network
              .get(LogicalSwitchPort.class, port)
              .map(row -> row.getOptionsOrDefault(ROUTER, ""))
              .orElse("");
      return name.isEmpty() || GlobalOptions.requireIpsec(network)
          ? Optional.empty()
          : network.index(LogicalRouter.class, "name", name).stream()
              .min(Comparator.naturalOrder());
    }
  }

  /** Switches whose physical networks carry the packets of a router. */
  static final Relation<UUID, UUID> SWITCHES_FOR =
      new Relation<>(
          "SWITCHES_FOR",
          Topology.NETWORK_ENDS,
          (port, network) ->
              network
                  .ask(new CarriedRouter(port))
                  .map(
                      router ->
                          new Pair<>(
                              router, network.ask(new PortOf(port)).orElseThrow().logicalSwitch()))
                  .stream()
                  .toList());

  /** The networks that these routers have in switches. */
  static final Relation<RouterNetwork, UUID> NETWORKS =
      new Relation<>(
          "CARRIED_NETWORKS",
          Domain.under(Domain.keys(SWITCHES_FOR), Nodes.SWITCH_PORTS_OF),
          (at, network) -> {
            var port = network.ask(new Routing.RouterPortBehind(at)).orElseThrow();
            return Lists.transform(
                port.networks(), own -> new Pair<>(Routing.network(port, own), at));
          });

  /** A router, and a switch whose physical network carries its packets from and to a chassis. */
  record Carrier(UUID router, UUID logicalSwitch) {}

  /** Chassis that are connected to such a network and have a MAC address of their own there. */
  private static final Relation<UUID, Carrier> CARRIERS_AT =
      new Relation<>(
          "CARRIERS_AT",
          Domain.keys(Uplinks.UPLINKS),
          (site, network) ->
              network.ask(new OwnMac(site)).isPresent()
                  ? network
                      .first(Uplinks.UPLINKS, site)
                      .flatMap(uplink -> network.ask(new CarriedRouter(uplink.port())))
                      .map(router -> new Pair<>(site.chassis(), carrier(router, site)))
                      .stream()
                      .toList()
                  : List.of());

  private static Carrier carrier(UUID router, Site site) {
    return new Carrier(router, site.logicalSwitch());
  }

  static final Domain<UUID> CHASSIS = Domain.keys(CARRIERS_AT);

  /** Each after those that it reads. */
  static final List<Relation<?, ?>> RELATIONS = List.of(SWITCHES_FOR, CARRIERS_AT);

  /**
   * The switch that a chassis uses for each router, in the order of their keys. If there are
   * several for a router, it is the one with the least key.
   */
  record CarriersOf(UUID chassis) implements Query<List<Carrier>> {
    @Override
    public List<Carrier> answer(Reads network) {
      var order =
          Comparator.comparingInt(
              (Carrier carrier) -> network.ask(new DatapathKey(carrier.logicalSwitch())));
      Map<UUID, Carrier> first = new HashMap<>();
      network.related(CARRIERS_AT, chassis).stream()
          .sorted(order)
          .forEach(carrier -> first.putIfAbsent(carrier.router(), carrier));
      return first.values().stream().sorted(order).toList();
    }
  }

  /**
   * Next hops of a router besides the destinations themselves. The receiving chassis finds the next
   * hop by the packet's destination, so packets with such a next hop need a tunnel.
   *
   * @param routes prefixes of static routes by destination
   * @param others next hops of static routes by source and of policies
   */
  record Detours(Set<Prefix> routes, Set<Address> others) {
    /** Whether packets to some addresses of a network may have another next hop there. */
    boolean affect(RouterNetwork to) {
      return others.stream().anyMatch(hop -> contains(to, hop))
          || routes.stream()
              .anyMatch(route -> route.length() > to.length() && contains(to, route.address()));
    }

    private static boolean contains(RouterNetwork to, Address ip) {
      return Family.of(ip) == Family.of(to.ip()) && ip.network(to.length()).equals(to.ip());
    }
  }

  record DetoursOf(UUID router) implements Query<Detours> {
    @Override
    public Detours answer(Reads network) {
      var routes = new HashSet<Prefix>();
      var others = new HashSet<Address>();
      for (var uuid : network.index(StaticRoute.class, "logical_router", router.toString())) {
        var row = network.get(StaticRoute.class, uuid).orElseThrow();
        if (row.getPolicy().equals("src-ip")) {
          ip(row.getNexthop()).forEach(others::add);
        } else if (ip(row.getNexthop()).findAny().isPresent()) {
          routes.add(Prefix.of(row.getIpPrefix()));
        }
      }
      for (var uuid :
          network.index(LogicalRouterPolicy.class, "logical_router", router.toString())) {
        var row = network.get(LogicalRouterPolicy.class, uuid).orElseThrow();
        Stream.concat(Stream.of(row.getNexthop()), row.getNexthopsList().stream())
            .flatMap(DetoursOf::ip)
            .forEach(others::add);
      }
      return new Detours(Set.copyOf(routes), Set.copyOf(others));
    }

    /** Empty for "discard" and for routes to directly connected destinations. */
    private static Stream<Address> ip(String text) {
      return Prefix.parse(text).map(hop -> hop.address()).stream();
    }
  }
}
