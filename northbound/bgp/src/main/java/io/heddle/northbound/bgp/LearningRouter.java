package io.heddle.northbound.bgp;

import io.heddle.engine.Domain;
import io.heddle.engine.LiveQuery;
import io.heddle.model.bgp.BgpLimits;
import io.heddle.model.bgp.OwnNetworks;
import io.heddle.model.bgp.RoutingOptions;
import io.heddle.model.gateway.ExitState;
import io.heddle.model.gateway.ExitState.Hindrance;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.gateway.WatchedExits;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import io.heddle.model.net.PrefixFilter;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.Row;
import io.heddle.northbound.bgp.wire.Path;
import io.heddle.v1.BgpPeer;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.StaticRoute;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A router that learns routes.
 *
 * @param links the networks in which it accepts next hops, the longest prefix first
 * @param own its addresses
 * @param ports the names of its ports that take the networks of EVPN, if they lead to any
 * @param hindered the states of the ports that routes should avoid, by their names
 * @param watching the names of the ports that watch each neighbour
 * @param staticDefaults the prefixes of its static default routes
 * @param named the entries of filters that permit routes into its networks, by peer
 */
record LearningRouter(
    UUID uuid,
    String vrf,
    List<Link> links,
    Set<Address> own,
    Set<String> ports,
    Map<String, ExitState> hindered,
    Map<Address, Set<String>> watching,
    Set<Prefix> staticDefaults,
    OwnNetworks networks,
    Map<UUID, List<PrefixFilter.Range>> named) {
  /** A router without watched neighbours and static routes. */
  LearningRouter(
      UUID uuid,
      String vrf,
      List<Link> links,
      Set<Address> own,
      Set<String> ports,
      Map<String, ExitState> hindered) {
    this(
        uuid,
        vrf,
        links,
        own,
        ports,
        hindered,
        Map.of(),
        Set.of(),
        new OwnNetworks(Map.of()),
        Map.of());
  }

  /** A network of a port. */
  record Link(Prefix network, String port) {}

  /** A next hop that a route offers at a port. */
  record Offer(UUID peer, String nextHop, String port, Path path) {}

  /**
   * As in OVN, a router learns at its ports with a gateway. If it has none, it learns at all ports.
   * Empty if the router does not exist or learns nothing.
   */
  static Optional<LearningRouter> of(UUID uuid, AllRows snapshot) {
    var options = snapshot.get(LogicalRouter.class, uuid).flatMap(RoutingOptions::of);
    if (options.isEmpty()) {
      return Optional.empty();
    }
    var ports =
        snapshot.streamRows(LogicalRouterPort.class, "logical_router", uuid.toString()).toList();
    var bound =
        ports.stream().filter(port -> GatewayChoice.hasGateway(port.uuid(), snapshot)).toList();
    var links =
        (bound.isEmpty() ? ports : bound)
            .stream()
                .map(row -> row.as(LogicalRouterPort.class))
                .filter(port -> learns(port, options.get()))
                .flatMap(port -> networks(port).map(own -> new Link(own.masked(), port.getName())))
                .filter(link -> link.network().network().isIpv4() || !link.network().isLinkLocal())
                .sorted(
                    Comparator.<Link>comparingInt(link -> -link.network().length())
                        .thenComparing(Link::port)
                        .thenComparing(Link::network))
                .toList();
    var own =
        ports.stream()
            .flatMap(row -> networks(row.as(LogicalRouterPort.class)))
            .map(prefix -> prefix.address())
            .collect(Collectors.toUnmodifiableSet());
    var names =
        ports.stream()
            .map(row -> row.as(LogicalRouterPort.class))
            .filter(port -> learns(port, options.get()))
            .map(LogicalRouterPort::getName)
            .collect(Collectors.toUnmodifiableSet());
    var hindered = new HashMap<String, ExitState>();
    ports.forEach(port -> hindered.put(port.name(), state(port, snapshot)));
    hindered.values().removeIf(ExitState.WORKING::equals);
    var networks = OwnNetworks.of(uuid, snapshot);
    var named = new HashMap<UUID, List<PrefixFilter.Range>>();
    snapshot
        .rows(BgpPeer.class)
        .forEach((peer, row) -> named.put(peer, networks.namedBy(row.as(BgpPeer.class))));
    named.values().removeIf(List::isEmpty);
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new LearningRouter(
                uuid,
                options.get().vrf(),
                links,
                own,
                names,
                hindered,
                WatchedExits.portsByNeighbour(uuid, snapshot),
                staticDefaults(uuid, snapshot),
                networks,
                named));
  }

  /**
   * Returns the ports towards the best of the next hops that the router can reach, by the next
   * hop's address; empty if it reaches none. Hindered next hops cannot make a path the best one.
   * They stay beside equal ones, because the compiler leaves them out without a change to each
   * route's row.
   */
  SortedMap<String, String> nextHops(
      Prefix to, List<ReceivedRoutes.Received> routes, Stream<Offer> byEvpn) {
    var direct =
        routes.stream()
            .flatMap(
                route ->
                    towards(route.path().attributes().nextHop())
                        .map(
                            port ->
                                new Offer(
                                    route.peer(),
                                    route.path().attributes().nextHop().toString(),
                                    port,
                                    route.path()))
                        .stream());
    var offers = Stream.concat(direct, byEvpn).filter(offer -> accepts(to, offer.peer())).toList();
    var best =
        offers.stream()
            .min(Comparator.comparing(this::hindrance).thenComparing(Offer::path, Path.PREFERRED))
            .map(Offer::path);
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

  private boolean accepts(Prefix route, UUID peer) {
    return !networks.isDivertedBy(route)
        || named.getOrDefault(peer, List.of()).stream().anyMatch(entry -> entry.matches(route));
  }

  private Hindrance hindrance(Offer offer) {
    var found =
        Optional.ofNullable(hindered.get(offer.port()))
            .flatMap(
                state ->
                    AddressText.address(offer.nextHop()).map(hop -> leastHindrance(hop, state)))
            .orElse(Hindrance.NONE);
    return found == Hindrance.NONE && offer.path().isLastResort() ? Hindrance.DRAINED : found;
  }

  /** The compiler also uses the other ports that watch the next hop. */
  private Hindrance leastHindrance(Address hop, ExitState ofOffer) {
    return watching.getOrDefault(hop, Set.of()).stream()
        .map(port -> hindered.getOrDefault(port, ExitState.WORKING).towards(hop))
        .reduce(ofOffer.towards(hop), BinaryOperator.minBy(Comparator.naturalOrder()));
  }

  private static Set<Prefix> staticDefaults(UUID router, AllRows snapshot) {
    return snapshot
        .values(StaticRoute.class, "logical_router", router.toString())
        .flatMap(route -> Prefix.parseNetwork(route.getIpPrefix()).stream())
        .filter(prefix -> prefix.length() == 0)
        .collect(Collectors.toUnmodifiableSet());
  }

  private static ExitState state(Row port, AllRows snapshot) {
    var gateway =
        GatewayChoice.of(port.uuid(), port.as(LogicalRouterPort.class), snapshot)
            .sharedActive(snapshot);
    return ExitState.of(
        port.name(),
        gateway,
        chassis -> snapshot.shared(LearningRouter::hasFailed, chassis),
        snapshot);
  }

  private static boolean hasFailed(UUID gateway, AllRows snapshot) {
    Predicate<UUID> watched =
        chassis ->
            snapshot
                .row(Chassis.class, chassis)
                .filter(row -> GatewayChoice.isCandidate(row.name(), snapshot))
                .isPresent();
    return GatewayChoice.hasFailed(gateway, watched, snapshot);
  }

  static LiveQuery<UUID, LearningRouter> query() {
    return new LiveQuery<>(
        "learned routes",
        Domain.rows(LogicalRouter.class, row -> RoutingOptions.of(row).isPresent()),
        LearningRouter::of);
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

  private static Stream<Prefix> networks(LogicalRouterPort port) {
    return port.getNetworksList().stream().map(Prefix::of);
  }
}
