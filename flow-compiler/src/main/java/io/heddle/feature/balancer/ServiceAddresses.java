package io.heddle.feature.balancer;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.balancer.Services.OffersOf;
import io.heddle.feature.balancer.Services.Scope;
import io.heddle.feature.balancer.Services.Source;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.nat.Gate;
import io.heddle.feature.nat.Gate.At;
import io.heddle.feature.nat.Gate.GatesOf;
import io.heddle.feature.nat.HeldAddress;
import io.heddle.feature.nat.HeldAddress.Reason;
import io.heddle.feature.nat.NatKeys;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RouterInTables.RouterLocalBands;
import io.heddle.framework.flow.RoutingTables.GatewayBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.rule.Templates;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.SwitchAddress;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.OwnAddress;
import io.heddle.framework.topology.Routing.PortTowards;
import io.heddle.framework.topology.Routing.RouterAddress;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.net.Address;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPort;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Makes the addresses of services reachable at the ports of routers. By default these reply to
 * hosts that ask for an address in the network of the port (ovn-nb(5), Load_Balancer, {@code
 * neighbor_responder}).
 */
final class ServiceAddresses {

  private ServiceAddresses() {}

  /** An address of services, at a router's port. */
  record Held(UUID port, Address ip) {}

  /**
   * What a load balancer requires of the port.
   *
   * @param replies whether the port replies to hosts that ask for the address
   * @param routed whether neighbouring routers have a route to it
   */
  private record Need(boolean replies, boolean routed) {}

  /** One of a gateway port's own addresses, with the length of its network's prefix. */
  private record Place(UUID port, Address own, int length) {
    boolean contains(Address ip) {
      return Family.of(ip) == Family.of(own) && ip.network(length).equals(own.network(length));
    }
  }

  /** The networks of a router's gateway ports. */
  private record PlacesOf(UUID router) implements Query<List<Place>> {
    @Override
    public List<Place> answer(Reads network) {
      return network.ask(new GatesOf(router)).stream()
          .map(At::port)
          .distinct()
          .flatMap(port -> network.ask(new RouterPortOf(port)).stream())
          .flatMap(
              port ->
                  port.networks().stream()
                      .map(n -> new Place(port.uuid(), n.address(), n.length())))
          .toList();
    }
  }

  /** The ports on all chassis by which hosts ask a router for an address. */
  private static Stream<UUID> inner(UUID router, Address ip, String mode, Reads network) {
    if (mode.equals("none") || network.ask(new OwnAddress(router, ip))) {
      return Stream.empty();
    }
    var ports =
        mode.equals("all")
            ? network.index(LogicalRouterPort.class, "logical_router", router.toString()).stream()
            : network.ask(new PortTowards(router, ip)).stream();
    return ports.filter(port -> !network.ask(new PlaceOf(port)).isGateway());
  }

  static final Relation<Held, Need> HELD =
      new Relation<>("SERVICE_ADDRESSES", LoadBalancer.class, ServiceAddresses::held);

  private static Collection<Pair<Held, Need>> held(UUID loadBalancer, Reads network) {
    var row = network.get(LoadBalancer.class, loadBalancer).orElseThrow();
    boolean template = Templates.is(row);
    var wanted = new Wanted(ServiceOptions.responder(row), isRouted(row));
    if (wanted.mode().equals("none") && !wanted.routed()) {
      return List.of();
    }
    var pairs = new LinkedHashSet<Pair<Held, Need>>();
    for (var source : ServiceScopes.sources(loadBalancer, network)) {
      if (source instanceof Source.Own || !network.ask(new BalancingRouters.Have(source))) {
        continue;
      }
      if (template) {
        for (var router : network.related(BalancingRouters.ROUTERS, source)) {
          var scopes =
              Templates.gateways(router, network)
                  .map(gateway -> new Scope(loadBalancer, Optional.of(gateway)));
          addresses(scopes, network).forEach(ip -> wanted.hold(ip, router, pairs, network));
        }
        continue;
      }
      for (var ip : addresses(Stream.of(new Scope(loadBalancer, Optional.empty())), network)) {
        var routers =
            isAtAllRouters(row)
                ? network.related(BalancingRouters.ROUTERS, source).stream()
                : RouterSubnets.containing(ip, source, network);
        routers.forEach(router -> wanted.hold(ip, router, pairs, network));
      }
    }
    return List.copyOf(pairs);
  }

  /** Whether its addresses have flows also in the routers whose subnets do not contain them. */
  static boolean isAtAllRouters(LoadBalancer row) {
    return ServiceOptions.responder(row).equals("all") || isRouted(row);
  }

  private static boolean isRouted(LoadBalancer row) {
    return row.getOptionsOrDefault("add_route", "").equalsIgnoreCase("true");
  }

  /** The addresses of a load balancer's services; those of a template differ between chassis. */
  private static List<Address> addresses(Stream<Scope> scopes, Reads network) {
    return scopes
        .flatMap(scope -> network.ask(new OffersOf(scope)).services().keySet().stream())
        .map(frontend -> frontend.endpoint().ip())
        .distinct()
        .toList();
  }

  /** Where a load balancer's addresses are to be reachable: its two options. */
  private record Wanted(String mode, boolean routed) {
    void hold(Address ip, UUID router, Set<Pair<Held, Need>> pairs, Reads network) {
      for (var place : at(ip, network.ask(new PlacesOf(router)), mode.equals("all"), routed)) {
        boolean replies = mode.equals("all") || (!mode.equals("none") && place.contains(ip));
        if (replies || routed) {
          pairs.add(new Pair<>(new Held(place.port(), ip), new Need(replies, routed)));
        }
      }
      inner(router, ip, mode, network)
          .forEach(port -> pairs.add(new Pair<>(new Held(port, ip), new Need(true, false))));
    }
  }

  /**
   * The ports of a router that have an address: the one whose network contains it. The addresses of
   * ports themselves need at most a route.
   *
   * @param anywhere all gateway ports, if no network contains it
   * @param everywhere all gateway ports in any case
   */
  private static List<Place> at(
      Address ip, List<Place> places, boolean anywhere, boolean everywhere) {
    if (places.stream().anyMatch(place -> place.own().equals(ip))) {
      return places.stream().filter(place -> everywhere && place.own().equals(ip)).toList();
    }
    var nearest =
        places.stream()
            .filter(place -> place.contains(ip))
            .max(Comparator.comparingInt(Place::length));
    return everywhere || (anywhere && nearest.isEmpty()) ? places : nearest.stream().toList();
  }

  private static boolean isOwn(Held held, Reads network) {
    return network
        .ask(new RouterPortOf(held.port()))
        .filter(port -> port.addresses().ips().stream().anyMatch(held.ip()::equals))
        .isPresent();
  }

  /** The router ports that have an address in a switch, normally one. */
  private static final Relation<SwitchAddress, UUID> HOLDERS =
      new Relation<>(
          "SERVICE_ADDRESS_HOLDERS",
          Domain.keys(HELD),
          (held, network) ->
              network
                  .ask(new RouterPortOf(held.port()))
                  .filter(port -> !isOwn(held, network))
                  .flatMap(port -> Routing.attached(port.name(), network))
                  .map(
                      at ->
                          new Pair<>(new SwitchAddress(at.logicalSwitch(), held.ip()), held.port()))
                  .stream()
                  .toList());

  /** Addresses to which other routers in the same switch have a route, and its port. */
  private static final Relation<RouterAddress, UUID> ROUTES =
      new Relation<>("SERVICE_ROUTES", Domain.keys(HELD), ServiceAddresses::routes);

  private static Collection<Pair<RouterAddress, UUID>> routes(Held held, Reads network) {
    return network.related(HELD, held).stream().anyMatch(Need::routed)
        ? NatKeys.routes(held.port(), held.ip(), network)
        : List.of();
  }

  static final List<Relation<?, ?>> RELATIONS =
      Relation.all(RouterSubnets.RELATIONS, List.of(HELD, HOLDERS, ROUTES));

  static final List<Rule<?>> RULES =
      List.of(
          Rule.forEach(Domain.keys(HOLDERS), ServiceAddresses::emit),
          Rule.forEach(Domain.keys(HELD), ServiceAddresses::emitGates),
          Rule.forEach(Domain.keys(HELD), ServiceAddresses::emitInner),
          Rule.forEach(
              Domain.keys(ROUTES),
              (to, network, out) ->
                  HeldAddress.emitRoute(ROUTES, to, Reason.SERVICE, network, out)));

  /** Only one router of a switch gets the frames for an address. */
  private static void emit(SwitchAddress address, Reads network, Emission.Sink out) {
    var ports =
        network.related(HOLDERS, address).stream()
            .flatMap(uuid -> network.row(LogicalRouterPort.class, uuid).stream())
            .sorted(Routing.FIRST)
            .toList();
    var granted =
        ports.stream()
            .filter(one -> HeldAddress.isGranted(one.uuid(), address.ip(), network))
            .findFirst();
    if (granted.isEmpty()) {
      ports.forEach(
          one -> HeldAddress.report(one.uuid(), address.ip(), "service address", network, out));
      return;
    }
    var first = granted.get();
    ports.stream()
        .filter(other -> !other.equals(first))
        .filter(other -> network.ask(new PlaceOf(other.uuid())).isGateway())
        .forEach(
            other ->
                out.problem(
                    "LogicalRouterPort",
                    other.name(),
                    "service address "
                        + address.ip().toString()
                        + " belongs to port "
                        + first.name()
                        + " already; remove the load balancer from one of the routers"));
    var port = network.ask(new RouterPortOf(first.uuid())).orElseThrow();
    var place = network.ask(new PlaceOf(port.uuid()));
    if (place.isGateway() && network.ask(new Gate.ZoneOf(port.router())).isEmpty()) {
      return;
    }
    var at = Routing.attached(port.name(), network).orElseThrow();
    var held = new HeldAddress(address.ip(), port.mac(), port.router(), at, Reason.SERVICE);
    var needs = network.related(HELD, new Held(port.uuid(), address.ip()));
    boolean replies = needs.stream().anyMatch(Need::replies);
    held.emitNextHop(replies, network, out);
    if (replies) {
      held.emitReplies(Optional.empty(), network, out);
    }
  }

  private static void emitGates(Held held, Reads network, Emission.Sink out) {
    var ip = held.ip();
    var place = network.ask(new PlaceOf(held.port()));
    if (!place.isGateway() || isOwn(held, network)) {
      return;
    }
    for (var chassis : place.chassis(network)) {
      Gate.of(new At(held.port(), chassis), network)
          .ifPresent(
              gate -> {
                // No service has the packet's port. Routed further, it would return.
                var entered = gate.entered().andDestination(ip);
                out.flow(
                    gate.layer(),
                    Flow.of(Table.ROUTER_IN_LOCAL, RouterLocalBands.UNCLAIMED.plus(1), entered));
                if (GatewayChoice.ofRouter(gate.port().router(), network).isEmpty()) {
                  emitFromInside(ip, gate, out);
                }
              });
    }
  }

  /**
   * Drops packets that are for no service of the switch, which would return to the router. Those of
   * a VM that has the address itself go on.
   */
  private static void emitInner(Held held, Reads network, Emission.Sink out) {
    var port = network.ask(new RouterPortOf(held.port()));
    var at = port.flatMap(p -> Routing.attached(p.name(), network));
    if (at.isEmpty() || network.ask(new PlaceOf(held.port())).isGateway()) {
      return;
    }
    var ip = held.ip();
    var address = new SwitchAddress(at.get().logicalSwitch(), ip);
    if (network.related(Addressing.PORTS_WITH_IP, address).isEmpty()) {
      var entered =
          Match.of(Field.DATAPATH, port.get().datapath()).and(Field.INPORT, port.get().key());
      out.flow(
          network.ask(new RouterDomain(port.get().router())),
          Flow.of(
              Table.ROUTER_IN_LOCAL,
              RouterLocalBands.UNCLAIMED.plus(1),
              entered.andDestination(ip)));
    }
  }

  /**
   * Packets from the inside of a distributed router enter by the gateway port as well. Replies have
   * to return there.
   */
  private static void emitFromInside(Address ip, Gate gate, Emission.Sink out) {
    var leaving = gate.leaving().andDestination(ip);
    ServiceSources.first(gate.port(), Family.of(ip))
        .ifPresent(
            source ->
                out.flow(
                    gate.layer(),
                    Flow.of(
                        Table.GATEWAY,
                        GatewayBands.NEW_CONNECTIONS,
                        leaving,
                        gate.translateSource(source))));
  }
}
