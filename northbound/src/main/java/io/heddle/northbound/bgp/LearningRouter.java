package io.heddle.northbound.bgp;

import io.heddle.model.bgp.BgpLimits;
import io.heddle.model.bgp.RoutingOptions;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.model.net.Subnet;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.bgp.wire.Path;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A router that learns routes.
 *
 * @param links the networks in which it accepts next hops, the longest prefix first
 * @param own its addresses
 * @param ports the names of its ports that take the networks of EVPN, if they lead to any
 */
record LearningRouter(
    UUID uuid, String vrf, List<Link> links, Set<Address> own, Set<String> ports) {
  /** A network of a port. */
  record Link(Subnet network, String port) {}

  /** A next hop that a route offers at a port. */
  record Offer(String nextHop, String port, Path path) {}

  /**
   * As in OVN, a router learns at its ports with a gateway. If it has none, it learns at all ports.
   * Empty if the router does not exist or learns nothing.
   */
  static Optional<LearningRouter> of(UUID uuid, Snapshot snapshot) {
    var options = snapshot.get(LogicalRouter.class, uuid).flatMap(RoutingOptions::of);
    if (options.isEmpty()) {
      return Optional.empty();
    }
    var ports =
        snapshot.index(LogicalRouterPort.class, "logical_router", uuid.toString()).stream()
            .flatMap(port -> snapshot.row(LogicalRouterPort.class, port).stream())
            .toList();
    var bound = ports.stream().filter(port -> hasGateway(port, snapshot)).toList();
    var links =
        (bound.isEmpty() ? ports : bound)
            .stream()
                .map(row -> row.as(LogicalRouterPort.class))
                .filter(port -> learns(port, options.get()))
                .flatMap(
                    port -> networks(port).map(own -> new Link(Subnet.of(own), port.getName())))
                .filter(link -> link.network().network().isIpv4() || !link.network().isLinkLocal())
                .sorted(
                    Comparator.<Link>comparingInt(link -> -link.network().length())
                        .thenComparing(Link::port)
                        .thenComparing(Link::network))
                .toList();
    var own =
        ports.stream()
            .flatMap(row -> networks(row.as(LogicalRouterPort.class)))
            .map(prefix -> Address.of(prefix.address()))
            .collect(Collectors.toUnmodifiableSet());
    var names =
        ports.stream()
            .map(row -> row.as(LogicalRouterPort.class))
            .filter(port -> learns(port, options.get()))
            .map(LogicalRouterPort::getName)
            .collect(Collectors.toUnmodifiableSet());
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(new LearningRouter(uuid, options.get().vrf(), links, own, names));
  }

  /**
   * Returns the ports towards the best of the next hops that the router can reach, by the next
   * hop's address; empty if it reaches none.
   */
  SortedMap<String, String> nextHops(List<ReceivedRoutes.Received> routes, Stream<Offer> byEvpn) {
    var direct =
        routes.stream()
            .flatMap(
                route ->
                    towards(route.path().attributes().nextHop())
                        .map(
                            port ->
                                new Offer(
                                    route.path().attributes().nextHop().toString(),
                                    port,
                                    route.path()))
                        .stream());
    var offers = Stream.concat(direct, byEvpn).toList();
    var best = offers.stream().map(Offer::path).min(Path.PREFERRED);
    var hops = new TreeMap<String, String>();
    offers.stream()
        .filter(offer -> Path.PREFERRED.compare(offer.path(), best.get()) == 0)
        .forEach(
            offer ->
                hops.merge(
                    offer.nextHop(),
                    offer.port(),
                    BinaryOperator.minBy(Comparator.naturalOrder())));
    while (hops.size() > BgpLimits.NEXT_HOPS) {
      hops.pollLastEntry();
    }
    return hops;
  }

  /** The port by which the router reaches a next hop. */
  Optional<String> towards(Address hop) {
    return own.contains(hop)
        ? Optional.empty()
        : links.stream().filter(link -> link.network().contains(hop)).findFirst().map(Link::port);
  }

  private static boolean learns(LogicalRouterPort port, RoutingOptions options) {
    return (!port.hasEnabled() || port.getEnabled()) && options.at(port).learns();
  }

  private static boolean hasGateway(Row port, Snapshot snapshot) {
    var choice = GatewayChoice.of(port.uuid(), port.as(LogicalRouterPort.class), snapshot);
    return choice.isOfPort() || choice.origin() == GatewayChoice.Origin.ROUTER;
  }

  private static Stream<Prefix> networks(LogicalRouterPort port) {
    return port.getNetworksList().stream().map(Prefix::of);
  }
}
