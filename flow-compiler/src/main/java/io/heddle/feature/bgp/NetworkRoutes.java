package io.heddle.feature.bgp;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.evpn.EvpnRouting;
import io.heddle.feature.l3.Routes;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Residence;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Topology;
import io.heddle.model.bgp.RouteKind;
import io.heddle.model.bgp.RoutingOptions;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Community;
import io.heddle.model.net.Prefix;
import io.heddle.model.problem.Impact;
import io.heddle.v1.BgpRoute;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.StaticRoute;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Announces connected networks, the addresses in them, static routes and {@code BgpRoute} rows.
 * Networks behind an exit are left out, because the data centre would get its own routes back.
 */
final class NetworkRoutes {
  /** A switch port in a network that a router's port announces by single addresses. */
  private record Member(UUID routerPort, UUID port) {}

  private static final Relation<Member, UUID> MEMBERS =
      new Relation<>(
          "ANNOUNCED_PORTS",
          Domain.keys(DynamicRouters.PORTS),
          (port, network) ->
              Routing.switchBehind(port, network).stream()
                  .filter(to -> options(port, RouteKind.CONNECTED_AS_HOST, network).isPresent())
                  .filter(to -> !network.ask(new DynamicRouters.IsExit(port)))
                  .flatMap(
                      to ->
                          network
                              .index(LogicalSwitchPort.class, "logical_switch", to.toString())
                              .stream())
                  .map(member -> new Pair<>(new Member(port, member), member))
                  .toList());

  static final List<Relation<?, ?>> RELATIONS = List.of(MEMBERS);

  static final List<Rule<?>> RULES =
      List.of(
          Rule.forEach(Domain.keys(DynamicRouters.PORTS), NetworkRoutes::emitConnected),
          Rule.forEach(Domain.keys(MEMBERS), NetworkRoutes::emitMember),
          Rule.forEach(
              Domain.rowsWhile(DynamicRouters.ALL, StaticRoute.class), NetworkRoutes::emitStatic),
          Rule.forEach(Domain.rows(BgpRoute.class), NetworkRoutes::emitRow));

  private NetworkRoutes() {}

  /** The options of a port, if it announces this kind of route. */
  private static Optional<RoutingOptions> options(UUID port, RouteKind kind, Reads network) {
    return network
        .ask(new DynamicRouters.OptionsAt(port))
        .filter(options -> options.announces(kind));
  }

  private static boolean leadsOut(Routing.RouterPort port, Reads network) {
    return network.ask(new DynamicRouters.IsExit(port.uuid())) || EvpnRouting.isExit(port, network);
  }

  private static void emitConnected(UUID uuid, Reads network, Emission.Sink out) {
    var port = network.ask(new Routing.RouterPortOf(uuid));
    var asHosts = options(uuid, RouteKind.CONNECTED_AS_HOST, network);
    if (asHosts.isPresent()) {
      for (var peer : network.ask(new Routing.PeerOf(uuid)).stream().toList()) {
        for (var own : peer.networks()) {
          OfferedRoute.of(Prefix.host(own.address()), RouteKind.CONNECTED_AS_HOST)
              .behind(peer.uuid(), network)
              .through(port.orElseThrow().router(), asHosts.get().localOnly(), network, out);
        }
      }
    } else if (options(uuid, RouteKind.CONNECTED, network).isPresent()
        && !leadsOut(port.orElseThrow(), network)) {
      for (var own : port.orElseThrow().networks()) {
        OfferedRoute.of(own.masked(), RouteKind.CONNECTED)
            .through(port.get().router(), false, network, out);
      }
    }
  }

  private static void emitMember(Member member, Reads network, Emission.Sink out) {
    var options = network.ask(new DynamicRouters.OptionsAt(member.routerPort())).orElseThrow();
    var port = network.ask(new Routing.RouterPortOf(member.routerPort())).orElseThrow();
    var own = network.ask(new Topology.PortOf(member.port())).orElseThrow();
    var router = network.ask(new Routing.RouterPortBehind(member.port()));
    var host =
        own.behind().ofVms()
            ? network.ask(new Residence.HostOf(member.port()))
            : Optional.<UUID>empty();
    if (own.behind() == Topology.Behind.VIRTUAL && host.isEmpty()) {
      return;
    }
    for (var held : network.ask(new Addressing.AddressesOf(member.port())).held()) {
      for (var ip : held.ips()) {
        var route = OfferedRoute.of(ip, RouteKind.CONNECTED_AS_HOST);
        router
            .map(behind -> route.behind(behind.uuid(), network))
            .orElseGet(() -> route.heldBy(host.stream().toList()))
            .through(port.router(), options.localOnly(), network, out);
      }
    }
  }

  private static void emitStatic(UUID uuid, Reads network, Emission.Sink out) {

    var row = network.get(StaticRoute.class, uuid).orElseThrow();
    // The prefix of a route by source is no destination.
    if (!row.getPolicy().equals("src-ip")
        && RoutingOptions.advertises(row.getOptionsMap())
        && network.ask(new Routes.HopOf(uuid)) instanceof Routes.Hop.Out hop
        && options(hop.port().uuid(), RouteKind.STATIC, network).isPresent()
        && !leadsOut(hop.port(), network)) {
      Prefix.parse(row.getIpPrefix())
          .map(prefix -> OfferedRoute.of(prefix.masked(), RouteKind.STATIC))
          .ifPresent(route -> route.through(hop.port().router(), false, network, out));
    }
  }

  private static void emitRow(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(BgpRoute.class, uuid).orElseThrow();
    var router = UUID.fromString(row.getLogicalRouter());
    var dynamic = network.ask(new DynamicRouters.DynamicOf(router));
    if (dynamic.isEmpty()) {
      return;
    }
    var subnet = Prefix.parseNetwork(row.getIpPrefix()).orElseThrow();
    var route =
        new OfferedRoute(
            subnet,
            ("BgpRoute " + row.getName()).strip(),
            Optional.empty(),
            Community.all(row.getCommunitiesList()));
    var name = row.getName().isEmpty() ? row.getIpPrefix() : row.getName();
    var hops =
        row.getNexthopsList().stream().flatMap(text -> AddressText.address(text).stream()).toList();
    if (row.getNexthopsCount() == 0) {
      route.through(router, false, network, out);
    }
    if (route.hidesNextHop(router, hops, network)) {
      out.problem(
          Impact.NOTICE,
          "BgpRoute",
          name,
          "it is not announced, because peers would resolve a next hop through it; they reach that address by its own network, so delete the row, or set a prefix without the address");
      return;
    }
    for (var hop : hops) {
      if (hop.isIpv4() && subnet.network().isIpv6()) {
        out.problem(
            "BgpRoute",
            name,
            "next hop " + hop + " is not used for an IPv6 network; set an IPv6 address");
      } else {
        route.via(hop, dynamic.get().options().vrf(), dynamic.get().name(), out);
      }
    }
  }
}
