package io.heddle.feature.bgp;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.balancer.BalancingRouters;
import io.heddle.feature.balancer.LocalBackends;
import io.heddle.feature.balancer.ServiceScopes;
import io.heddle.feature.balancer.Services;
import io.heddle.feature.bgp.Announcers.Announcer;
import io.heddle.feature.bgp.Announcers.Beside;
import io.heddle.feature.bgp.Announcers.Through;
import io.heddle.feature.nat.Translations;
import io.heddle.feature.nat.Translations.Scope;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.rule.Templates;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.model.bgp.RouteKind;
import io.heddle.model.bgp.RoutingOptions;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.net.Address;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.Nat;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Announces the external addresses of NAT rules, and the addresses of routers' services. */
final class AddressRoutes {
  static final List<Rule<?>> RULES =
      List.of(
          Rule.forEach(Domain.rowsWhile(DynamicRouters.ALL, Nat.class), AddressRoutes::emitNat),
          Rule.forEach(
              Domain.rowsWhile(DynamicRouters.ALL, LoadBalancer.class),
              AddressRoutes::emitServices));

  private AddressRoutes() {}

  private static void emitNat(UUID nat, Reads network, Emission.Sink out) {

    var row = network.get(Nat.class, nat).orElseThrow();
    var external =
        Translations.external(nat, network)
            .filter(ip -> RoutingOptions.advertises(row.getOptionsMap()));
    for (var router : row.getRoutersList().stream().map(UUID::fromString).toList()) {
      var port =
          network
              .ask(new Translations.GatewayPortOf(nat, router))
              .flatMap(uuid -> network.ask(new Routing.RouterPortOf(uuid)));
      if (external.isPresent() && port.isPresent()) {
        var scope = network.ask(new Translations.ScopeOf(nat, port.get().uuid()));
        for (var announcer : network.ask(new Announcers.Of(router, RouteKind.NAT))) {
          emitNat(
              OfferedRoute.of(external.get(), RouteKind.NAT),
              scope,
              port.get(),
              announcer,
              network,
              out);
        }
      }
    }
  }

  /**
   * @param port the port at which the router translates the address
   */
  private static void emitNat(
      OfferedRoute route,
      Scope scope,
      RouterPort port,
      Announcer announcer,
      Reads network,
      Emission.Sink out) {
    var router = port.router();
    boolean atAllPorts = GatewayChoice.ofRouter(router, network).isPresent();
    if (announcer.way() instanceof Beside beside) {
      var own = announcer.port().orElseThrow();
      if (atAllPorts || own.equals(port)) {
        direct(route, scope, own, beside.vrf(), network, out);
      }
    } else if (announcer.way() instanceof Through through) {
      var dynamic = network.ask(new DynamicRouters.DynamicOf(through.router())).orElseThrow();
      boolean atExit =
          through.router().equals(router)
              && network.ask(new DynamicRouters.IsExit(port.uuid()))
              && dynamic.nextHop(route.subnet().network()).isEmpty();
      if (!atExit || atAllPorts) {
        held(route, scope, port, network)
            .through(through.router(), through.localOnly(), network, out);
      } else if (network.ask(new DynamicRouters.EntrancesOf(router)).stream()
          .anyMatch(one -> one.port().equals(port))) {
        // The router's other exits do not translate the address.
        direct(route, scope, port, dynamic.options().vrf(), network, out);
      }
    }
  }

  private static OfferedRoute held(
      OfferedRoute route, Scope scope, RouterPort port, Reads network) {
    if (scope instanceof Scope.OfPort vm) {
      return route.heldBy(List.of(vm.chassis()));
    }
    return scope instanceof Scope.Nowhere
        ? route.heldBy(List.of())
        : route.behind(port.uuid(), network);
  }

  /**
   * Leaves out a distributed floating IP from the port's own network. Its host replies to ARP
   * requests, and a route would lead the packets to the gateway.
   */
  private static void direct(
      OfferedRoute route,
      Scope scope,
      RouterPort port,
      String vrf,
      Reads network,
      Emission.Sink out) {
    if (scope instanceof Scope.Gateways || !route.isAt(port)) {
      route.via(port, vrf, network, out);
    }
  }

  private static void emitServices(UUID balancer, Reads network, Emission.Sink out) {

    var row = network.get(LoadBalancer.class, balancer).orElseThrow();
    if (!RoutingOptions.advertises(row.getOptionsMap())) {
      return;
    }
    ServiceScopes.sources(balancer, network).stream()
        .flatMap(source -> network.related(BalancingRouters.ROUTERS, source).stream())
        .distinct()
        .sorted()
        .forEach(
            router -> {
              for (var announcer : network.ask(new Announcers.Of(router, RouteKind.LB))) {
                addresses(balancer, row, router, network)
                    .map(ip -> OfferedRoute.of(ip, RouteKind.LB))
                    .forEach(route -> emitService(route, balancer, announcer, network, out));
              }
            });
  }

  /** The addresses of a template are those on the router's gateways. */
  private static Stream<Address> addresses(
      UUID balancer, LoadBalancer row, UUID router, Reads network) {
    var chassis =
        Templates.is(row)
            ? Templates.gateways(router, network).map(Optional::of)
            : Stream.of(Optional.<UUID>empty());
    return chassis
        .flatMap(
            at ->
                network
                    .ask(new Services.OffersOf(new Services.Scope(balancer, at)))
                    .services()
                    .keySet()
                    .stream())
        .map(frontend -> frontend.endpoint().ip())
        .distinct()
        .sorted(Comparator.comparing(Address::toString));
  }

  private static void emitService(
      OfferedRoute route, UUID balancer, Announcer announcer, Reads network, Emission.Sink out) {
    var port = announcer.port();
    if (announcer.way() instanceof Beside beside) {
      route.via(port.orElseThrow(), beside.vrf(), network, out);
    } else if (announcer.way() instanceof Through through) {
      var held = route;
      if (port.isPresent()) {
        held = route.behind(port.get().uuid(), network);
      } else if (LocalBackends.are(network.get(LoadBalancer.class, balancer).orElseThrow())) {
        held = route.heldBy(LocalBackends.hosts(balancer, network));
      }
      held.through(through.router(), through.localOnly(), network, out);
    }
  }
}
