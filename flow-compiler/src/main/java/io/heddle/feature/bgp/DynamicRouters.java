package io.heddle.feature.bgp;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.gateway.Gateways;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.bgp.RoutingOptions;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.gateway.WatchedExits;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Routers that take part in BGP, and the ports by which the data centre reaches them. */
final class DynamicRouters {
  private DynamicRouters() {}

  /**
   * A router that takes part.
   *
   * @param ipv4Hop its option for the next hop of IPv4 routes, or empty
   */
  record Dynamic(String name, RoutingOptions options, String ipv4Hop, String ipv6Hop) {
    /** The next hop that the options set for networks of the same version as this address. */
    Optional<Address> nextHop(Address like) {
      return AddressText.address(like.isIpv4() ? ipv4Hop : ipv6Hop)
          .filter(hop -> like.isIpv4() || hop.isIpv6());
    }
  }

  record DynamicOf(UUID router) implements Query<Optional<Dynamic>> {
    @Override
    public Optional<Dynamic> answer(Reads network) {
      var row = network.get(LogicalRouter.class, router).orElseThrow();
      return RoutingOptions.of(row)
          .map(
              options ->
                  new Dynamic(
                      network.ask(new Routing.RouterName(router)),
                      options,
                      row.getOptionsOrDefault(nextHopOption(4), ""),
                      row.getOptionsOrDefault(nextHopOption(6), "")));
    }
  }

  static String nextHopOption(int version) {
    return RoutingOptions.ENABLED + "-v" + version + "-prefix-nexthop";
  }

  static final Domain<UUID> ROUTERS =
      Domain.rows(LogicalRouter.class, row -> RoutingOptions.of(row).isPresent());

  static final Relation<Domain.Once, UUID> ALL = Relation.listing("ALL_DYNAMIC_ROUTERS", ROUTERS);

  /** Their ports, each with its router. */
  static final Relation<UUID, UUID> PORTS =
      Relation.toSubjects(
          "DYNAMIC_PORTS", ROUTERS, (router, network) -> ports(router, network).stream());

  static Set<UUID> ports(UUID router, Reads network) {
    return network.index(LogicalRouterPort.class, "logical_router", router.toString());
  }

  /** The options at a port; empty if the port does not work, or its router does not take part. */
  record OptionsAt(UUID port) implements Query<Optional<RoutingOptions>> {
    @Override
    public Optional<RoutingOptions> answer(Reads network) {
      return network
          .ask(new Routing.RouterPortOf(port))
          .flatMap(working -> network.ask(new DynamicOf(working.router())))
          .map(
              router ->
                  router.options().at(network.get(LogicalRouterPort.class, port).orElseThrow()));
    }
  }

  /**
   * A router's exits: its ports into physical networks that have a gateway or, if there are none,
   * all its ports into physical networks. The first rule leaves out the VLANs of VMs.
   */
  record ExitsOf(UUID router) implements Query<List<RouterPort>> {
    @Override
    public List<RouterPort> answer(Reads network) {
      var physical =
          ports(router, network).stream()
              .flatMap(port -> network.ask(new Routing.RouterPortOf(port)).stream())
              .filter(port -> Uplinks.leadsOut(port.uuid(), network))
              .sorted(Comparator.comparing(RouterPort::name))
              .toList();
      var bound =
          physical.stream().filter(port -> GatewayChoice.hasGateway(port.uuid(), network)).toList();
      return bound.isEmpty() ? physical : bound;
    }
  }

  record IsExit(UUID port) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network
          .ask(new Routing.RouterPortOf(port))
          .filter(own -> network.ask(new ExitsOf(own.router())).contains(own))
          .isPresent();
    }
  }

  /** An exit with the chassis that packets pass it on. */
  record Entrance(RouterPort port, UUID chassis) {}

  /**
   * The exits on working chassis that have the physical network. Those that BFD finds cut off are
   * left out, unless all are: the sessions also end when controllers fail.
   */
  record EntrancesOf(UUID router) implements Query<List<Entrance>> {
    @Override
    public List<Entrance> answer(Reads network) {
      var all =
          network.ask(new ExitsOf(router)).stream()
              .flatMap(
                  port ->
                      network
                          .ask(new Gateways.Active(port.uuid()))
                          .map(at -> new Entrance(port, at))
                          .stream())
              .filter(entrance -> works(entrance, network))
              .toList();
      var connected =
          all.stream().filter(one -> !WatchedExits.isCutOff(one.port().name(), network)).toList();
      return connected.isEmpty() ? all : connected;
    }

    /** Several gateways of one port replace each other, and its address stays. */
    private static boolean works(Entrance entrance, Reads network) {
      var to = Routing.switchBehind(entrance.port().uuid(), network).orElseThrow();
      return network.ask(new Gateways.PlaceOf(entrance.port().uuid())).chassis(network).stream()
          .anyMatch(
              chassis ->
                  !network.ask(new Gateways.Failed(chassis))
                      && network
                          .first(Uplinks.UPLINKS, new BoundPorts.Site(to, chassis))
                          .isPresent());
    }
  }

  static final List<Relation<?, ?>> RELATIONS = List.of(ALL, PORTS);
}
