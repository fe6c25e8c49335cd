package io.heddle.feature.bgp;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.bgp.DynamicRouters.Dynamic;
import io.heddle.feature.evpn.EvpnRouting;
import io.heddle.feature.gateway.Gateways;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.model.bgp.RouteKind;
import io.heddle.model.bgp.RoutingOptions;
import io.heddle.model.gateway.WatchedExits;
import io.heddle.model.net.Address;
import io.heddle.model.problem.Impact;
import io.heddle.v1.BgpPeer;
import io.heddle.v1.BgpRoute;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Makes the routes that routers with {@code options:dynamic-routing} announce by BGP; it has no
 * flows. OVN puts such routes into a VRF on each chassis that has a port of the router. Here the
 * address of each of these ports becomes a next hop, with the same preference for the chassis that
 * has the destination.
 */
public final class RouteAnnouncements implements Feature {
  private static final String ROUTER = "LogicalRouter";

  @Override
  public List<Relation<?, ?>> relations() {
    return Relation.all(DynamicRouters.RELATIONS, Announcers.RELATIONS, NetworkRoutes.RELATIONS);
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    var rules = new ArrayList<>(NetworkRoutes.RULES);
    rules.addAll(AddressRoutes.RULES);
    rules.add(Rule.forEach(DynamicRouters.ROUTERS, RouteAnnouncements::reportRouter));
    rules.add(Rule.forEach(Domain.keys(DynamicRouters.PORTS), RouteAnnouncements::reportPort));
    return rules;
  }

  private static void reportRouter(UUID uuid, Reads network, Emission.Sink out) {
    var router = network.ask(new DynamicRouters.DynamicOf(uuid)).orElseThrow();
    var vrf = router.options().vrf();
    boolean byEvpn = !network.ask(new EvpnRouting.ExitsOf(uuid)).isEmpty();
    if (!byEvpn && !network.ask(new HasPeer(vrf))) {
      out.problem(
          ROUTER,
          router.name(),
          vrf.isEmpty()
              ? "exchanges no routes: there is no BgpPeer without a vrf; create one"
              : "exchanges no routes: no BgpPeer has the vrf " + vrf + "; create one");
    }
    reportWords(ROUTER, router.name(), router.options(), out);
    reportNextHop(4, router.ipv4Hop(), router.nextHop(Address.ipv4(0)), router, out);
    reportNextHop(6, router.ipv6Hop(), router.nextHop(Address.ip(new byte[16])), router, out);
    if (!byEvpn
        && router.ipv4Hop().isEmpty()
        && router.ipv6Hop().isEmpty()
        && !network.ask(new HasRows(uuid))) {
      reportExits(uuid, router, network, out);
    }
  }

  private static void reportExits(UUID uuid, Dynamic router, Reads network, Emission.Sink out) {
    var entrances = network.ask(new DynamicRouters.EntrancesOf(uuid));
    var exits = network.ask(new DynamicRouters.ExitsOf(uuid));
    if (!exits.isEmpty() && exits.stream().allMatch(exit -> lacksGateway(exit, network))) {
      // These ports report it.
      return;
    }
    if (entrances.isEmpty()) {
      out.problem(
          ROUTER,
          router.name(),
          "announces no routes: no port leads into a physical network on a working host; add such a"
              + " port with a gateway chassis, or check ovn-bridge-mappings there");
    } else if (entrances.stream().noneMatch(entrance -> hasIpv6(entrance.port()))
        && DynamicRouters.ports(uuid, network).stream()
            .flatMap(port -> network.ask(new Routing.RouterPortOf(port)).stream())
            .anyMatch(RouteAnnouncements::hasIpv6)) {
      out.problem(
          Impact.NOTICE,
          ROUTER,
          router.name(),
          "announces no IPv6 routes; add an IPv6 address to port "
              + entrances.get(0).port().name());
    }
  }

  private static boolean hasIpv6(RouterPort port) {
    return port.networks().stream().anyMatch(own -> own.address().isIpv6());
  }

  private static boolean lacksGateway(Routing.RouterPort port, Reads network) {
    var place = network.ask(new Gateways.PlaceOf(port.uuid()));
    return place.isGateway() && place.chassis(network).isEmpty();
  }

  private static void reportNextHop(
      int version, String text, Optional<Address> parsed, Dynamic router, Emission.Sink out) {
    if (!text.isEmpty() && parsed.isEmpty()) {
      out.problem(
          Impact.DEGRADED,
          ROUTER,
          router.name(),
          "options:%s has no effect; set an %s address"
              .formatted(DynamicRouters.nextHopOption(version), version == 4 ? "IP" : "IPv6"));
    }
  }

  private static void reportPort(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(LogicalRouterPort.class, uuid).orElseThrow();
    network
        .ask(new DynamicRouters.OptionsAt(uuid))
        .filter(options -> row.containsOptions(RoutingOptions.REDISTRIBUTE))
        .ifPresent(options -> reportWords("LogicalRouterPort", row.getName(), options, out));
    var lost = WatchedExits.lostNeighbours(row.getName(), network);
    if (!lost.isEmpty()) {
      out.problem(
          Impact.DEGRADED,
          "LogicalRouterPort",
          row.getName(),
          "BFD gets no answer from %s, so routes avoid %s while they have another way; check the link, and that BFD runs there"
              .formatted(
                  lost.stream().map(Object::toString).sorted().collect(Collectors.joining(", ")),
                  WatchedExits.isCutOff(row.getName(), network) ? "this port" : "that next hop"));
    }
  }

  private static void reportWords(
      String kind, String name, RoutingOptions options, Emission.Sink out) {
    if (options.words().stream().anyMatch(word -> RouteKind.named(word).isEmpty())) {
      out.problem(
          Impact.DEGRADED,
          kind,
          name,
          "options:%s has an unknown word; use connected, connected-as-host, static, nat or lb"
              .formatted(RoutingOptions.REDISTRIBUTE));
    }
  }

  private record HasPeer(String vrf) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network.all(BgpPeer.class).stream()
          .anyMatch(peer -> network.get(BgpPeer.class, peer).orElseThrow().getVrf().equals(vrf));
    }
  }

  /** Whether a router has {@code BgpRoute} rows, which may name their next hops. */
  private record HasRows(UUID router) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return !network.index(BgpRoute.class, "logical_router", router.toString()).isEmpty();
    }
  }
}
