package io.heddle.feature.bgp;

import io.heddle.engine.Reads;
import io.heddle.feature.bgp.DynamicRouters.Entrance;
import io.heddle.feature.evpn.EvpnRouting;
import io.heddle.feature.gateway.Gateways;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Topology;
import io.heddle.model.bgp.Announcement;
import io.heddle.model.bgp.Attributes;
import io.heddle.model.bgp.Nlri;
import io.heddle.model.bgp.RouteKind;
import io.heddle.model.net.Address;
import io.heddle.model.net.Community;
import io.heddle.model.net.Prefix;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A network that is to be announced, before its next hops are chosen.
 *
 * @param source for users, such as "nat"
 * @param holders the chassis that have it; empty if it is on all
 */
record OfferedRoute(
    Prefix subnet, String source, Optional<Set<UUID>> holders, List<Community> communities) {
  /** The metrics that OVN gives to routes in a host's VRF. */
  private static final int HOLDER = 100;

  private static final int OTHERS = 1000;

  /** For peers that ignore the community of RFC 8326. */
  private static final int DRAINED = 10_000;

  static OfferedRoute of(Prefix subnet, RouteKind kind) {
    return new OfferedRoute(subnet, kind.text(), Optional.empty(), List.of());
  }

  static OfferedRoute of(Address ip, RouteKind kind) {
    return of(Prefix.host(new Address(ip.bits(), ip.high(), ip.low())), kind);
  }

  /** The same on certain chassis. */
  OfferedRoute heldBy(Collection<UUID> chassis) {
    return new OfferedRoute(subnet, source, Optional.of(Set.copyOf(chassis)), communities);
  }

  /** The same on the gateway of a router's port, if it has one. */
  OfferedRoute behind(UUID routerPort, Reads network) {
    return network.ask(new Gateways.PlaceOf(routerPort)).isGateway()
        ? heldBy(network.ask(new Gateways.Active(routerPort)).stream().toList())
        : this;
  }

  /**
   * Announces it with each working exit of a router as next hop. Those on a chassis that has it are
   * preferred.
   *
   * @param localOnly whether the others are left out
   */
  void through(UUID router, boolean localOnly, Reads network, Emission.Sink out) {
    var dynamic = network.ask(new DynamicRouters.DynamicOf(router)).orElseThrow();
    var vrf = dynamic.options().vrf();
    throughVteps(router, dynamic.name(), localOnly, network, out);
    if (hidesNextHop(router, List.of(), network)) {
      return;
    }
    var fixed = dynamic.nextHop(subnet.network());
    if (fixed.isPresent()) {
      if (!localOnly || holders.filter(Set::isEmpty).isEmpty()) {
        announce(vrf, fixed.get(), OTHERS, dynamic.name(), out);
      }
      return;
    }
    for (Entrance entrance : network.ask(new DynamicRouters.EntrancesOf(router))) {
      boolean local = holders.filter(all -> all.contains(entrance.chassis())).isPresent();
      if (local || !localOnly || holders.isEmpty()) {
        var route = at(entrance.chassis(), network);
        int metric = metric(entrance.chassis(), local, network);
        address(entrance.port())
            .ifPresent(hop -> route.announce(vrf, hop, metric, dynamic.name(), out));
      }
    }
  }

  /** The same by EVPN, with hosts as next hops. */
  private void throughVteps(
      UUID router, String name, boolean localOnly, Reads network, Emission.Sink out) {
    for (var exit : network.ask(new EvpnRouting.ExitsOf(router))) {
      for (var chassis : exit.entrances(holders.orElse(Set.of()), network)) {
        boolean local = holders.filter(all -> all.contains(chassis)).isPresent();
        if ((local || !localOnly || holders.isEmpty()) && !subnet.isLinkLocal()) {
          out.announce(
              exit.route(
                  subnet,
                  chassis,
                  metric(chassis, local, network),
                  at(chassis, network).communities,
                  source + " of " + name,
                  network));
        }
      }
    }
  }

  private static int metric(UUID chassis, boolean local, Reads network) {
    if (network.ask(new Gateways.Drained(chassis))) {
      return DRAINED;
    }
    return local ? HOLDER : OTHERS;
  }

  /** The same with the communities for a next hop on a chassis. */
  private OfferedRoute at(UUID chassis, Reads network) {
    return network.ask(new Gateways.Drained(chassis))
        ? new OfferedRoute(
            subnet,
            source,
            holders,
            Stream.concat(communities.stream(), Stream.of(Community.GRACEFUL_SHUTDOWN))
                .distinct()
                .toList())
        : this;
  }

  /**
   * Whether peers would resolve a next hop through this route instead of through the next hop's own
   * network. BIRD then holds all routes with that next hop unreachable, and the address itself too.
   *
   * @param named further next hops, besides the router's own
   */
  boolean hidesNextHop(UUID router, List<Address> named, Reads network) {
    var dynamic = network.ask(new DynamicRouters.DynamicOf(router)).orElseThrow();
    return network.ask(new DynamicRouters.ExitsOf(router)).stream()
            .anyMatch(exit -> hidesRouterAt(exit, network))
        || Stream.concat(named.stream(), dynamic.nextHop(subnet.network()).stream())
            .filter(subnet::contains)
            .anyMatch(
                hop ->
                    isHost()
                        || DynamicRouters.ports(router, network).stream()
                            .flatMap(port -> network.ask(new Routing.RouterPortOf(port)).stream())
                            .anyMatch(this::isWithin));
  }

  /** The same for the addresses of a port, and of the other routers in its switch. */
  private boolean hidesRouterAt(RouterPort port, Reads network) {
    if (!isWithin(port)) {
      return false;
    }
    return port.networks().stream().anyMatch(own -> subnet.contains(own.address()))
        || Routing.switchBehind(port.uuid(), network)
            .filter(to -> isHost())
            .flatMap(
                to ->
                    Addressing.owner(
                        network,
                        Addressing.PORTS_WITH_IP,
                        new Addressing.SwitchAddress(to, subnet.network())))
            .filter(Topology.Port::router)
            .isPresent();
  }

  /** Announces it with a next hop in the physical network that needs no further host. */
  void via(Address nextHop, String vrf, String router, Emission.Sink out) {
    announce(vrf, nextHop, HOLDER, router, out);
  }

  /** The same with a router's port as next hop. */
  void via(RouterPort port, String vrf, Reads network, Emission.Sink out) {
    address(port)
        .filter(hop -> !hidesRouterAt(port, network))
        .ifPresent(hop -> via(hop, vrf, network.ask(new Routing.RouterName(port.router())), out));
  }

  /** The address of a port that can be the next hop; for IPv4 one of either version (RFC 8950). */
  private Optional<Address> address(RouterPort port) {
    return port.networks().stream()
        .map(own -> own.address())
        .filter(own -> subnet.network().isIpv4() || own.isIpv6())
        .min(Comparator.comparing(Prefix::host));
  }

  /** Whether it is a single address in a network of the port, so that neighbours can ask for it. */
  boolean isAt(RouterPort port) {
    return isHost() && isWithin(port);
  }

  private boolean isHost() {
    return subnet.length() == subnet.network().bits();
  }

  private boolean isWithin(RouterPort port) {
    return port.networks().stream().anyMatch(own -> own.masked().contains(subnet));
  }

  private void announce(String vrf, Address nextHop, int metric, String router, Emission.Sink out) {
    if (!subnet.isLinkLocal()) {
      var attributes = Attributes.via(nextHop).withMetric(metric).withCommunities(communities);
      out.announce(
          new Announcement(vrf, new Nlri.Unicast(subnet), attributes, source + " of " + router));
    }
  }
}
