package io.heddle.feature.balancer;

import com.google.protobuf.Message;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.l3.Routes;
import io.heddle.framework.flow.Family;
import io.heddle.framework.topology.Routing.PortTowards;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.model.bgp.RoutingOptions;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.StaticRoute;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Whether a router sends packets for an address by no other port than this one, whatever their
 * source and the state of its next hops.
 */
record LiesBeyond(RouterPort port, Address ip) implements Query<Boolean> {
  @Override
  public Boolean answer(Reads network) {
    var towards = network.ask(new PortTowards(port.router(), ip));
    if (towards.filter(other -> !other.equals(port.uuid())).isPresent()) {
      return false;
    }
    var others = network.ask(new OtherWaysOf(port.router(), port.uuid()));
    int connected =
        ServiceSources.Own.of(port).stream()
            .filter(own -> isIn(own.ip(), own.length()))
            .mapToInt(ServiceSources.Own::length)
            .max()
            .orElse(-1);
    return !others.reroutes()
        && (towards.isPresent() || !others.learns())
        && others.routes().stream()
            .filter(route -> route.length() > connected)
            .noneMatch(route -> isIn(route.network(), route.bySource() ? 0 : route.length()));
  }

  private boolean isIn(Address prefix, int length) {
    return Family.of(ip) == Family.of(prefix) && ip.network(length).equals(prefix.network(length));
  }

  /** The static routes by other ports, and whether policies or learned routes may use these. */
  private record OtherWays(Set<Routes.Key> routes, boolean reroutes, boolean learns) {}

  private record OtherWaysOf(UUID router, UUID port) implements Query<OtherWays> {
    @Override
    public OtherWays answer(Reads network) {
      var name = network.get(LogicalRouterPort.class, port).orElseThrow().getName();
      var routes =
          rows(StaticRoute.class, network)
              .filter(
                  route ->
                      route.getOutputPort().isEmpty()
                          ? isElsewhere(route.getNexthop(), network)
                          : !route.getOutputPort().equals(name))
              .map(Routes::key)
              .collect(Collectors.toSet());
      boolean reroutes =
          rows(LogicalRouterPolicy.class, network)
              .filter(policy -> policy.getAction().equals("reroute"))
              .flatMap(
                  policy ->
                      Stream.concat(
                          Stream.of(policy.getNexthop()), policy.getNexthopsList().stream()))
              .anyMatch(nexthop -> isElsewhere(nexthop, network));
      boolean learns =
          RoutingOptions.of(network.get(LogicalRouter.class, router).orElseThrow()).isPresent();
      // Requests for outside back ends enter the router again by this port, with their own source.
      boolean guarded =
          rows(LogicalRouterPolicy.class, network)
              .anyMatch(policy -> policy.getMatch().contains('"' + name + '"'));
      return new OtherWays(routes, reroutes || guarded, learns);
    }

    private boolean isElsewhere(String nexthop, Reads network) {
      return Optional.of(nexthop)
          .filter(text -> !text.isEmpty())
          .flatMap(Prefix::parse)
          .map(prefix -> prefix.address())
          .filter(via -> !Routes.portTowards(router, via, network).equals(Optional.of(port)))
          .isPresent();
    }

    private <T extends Message> Stream<T> rows(Class<T> type, Reads network) {
      return network.values(type, "logical_router", router.toString());
    }
  }
}
