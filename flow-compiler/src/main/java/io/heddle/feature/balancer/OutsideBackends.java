package io.heddle.feature.balancer;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.move;
import static io.heddle.framework.flow.Action.set;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.balancer.ServiceAddresses.Held;
import io.heddle.feature.balancer.Services.Frontend;
import io.heddle.feature.balancer.Services.Offer;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.l3.RouterEntrance;
import io.heddle.feature.nat.Gate;
import io.heddle.feature.nat.Gate.At;
import io.heddle.feature.nat.NatKeys;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.IcmpErrors;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RouterInTables.RouterPortBands;
import io.heddle.framework.flow.RoutingTables.RouteBands;
import io.heddle.framework.flow.RoutingTables.ToGatewayBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Endpoint;
import io.heddle.framework.topology.Routing.OwnAddress;
import io.heddle.framework.topology.Routing.PortTowards;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.model.net.Address;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.UUID;

/**
 * Services of a distributed router whose back ends are all beyond the gateway port of their
 * address. The replies pass the gateway anyway, so clients behind the router need no other source.
 *
 * <p>Their requests go to the gateway, and enter the router again by that port. As in OVN, NAT
 * rules see them only after the service. So replies are translated back to the service last, when
 * they leave the router.
 */
final class OutsideBackends {
  /** All services at each address, with the gateway port that clients behind the router use. */
  static final Relation<Held, Offer> SERVICES =
      new Relation<>(
          "SERVICES_AT_GATEWAY_PORTS", Domain.keys(Services.OFFERS), OutsideBackends::services);

  /** The back ends beyond each port. */
  private static final Relation<Held, Offer> BACKENDS =
      new Relation<>("OUTSIDE_BACKENDS", Domain.keys(SERVICES), OutsideBackends::backends);

  private static final Relation<UUID, Family> PORTS =
      new Relation<>(
          "PORTS_WITH_BACKENDS",
          Domain.keys(BACKENDS),
          (backend, network) -> List.of(new Pair<>(backend.port(), Family.of(backend.ip()))));

  static final List<Relation<?, ?>> RELATIONS = List.of(SERVICES, BACKENDS, PORTS);

  static final List<Rule<?>> RULES =
      List.of(
          Rule.forEach(Domain.keys(SERVICES), OutsideBackends::emitAddress),
          Rule.forEach(Domain.keys(BACKENDS), OutsideBackends::emitBackend),
          Rule.forEach(Domain.keys(PORTS), OutsideBackends::emitPort));

  private static final Bits LATER_FRAGMENT = Bits.of(2);

  private OutsideBackends() {}

  private static List<Pair<Held, Offer>> services(Offer offer, Reads network) {
    var ip = offer.frontend().endpoint().ip();
    return network.ask(new OutlyingServices.Distributed(offer.source())).stream()
        .flatMap(
            router ->
                OutlyingServices.port(router, ip, network)
                    .map(RouterPort::uuid)
                    .or(() -> network.ask(new PortTowards(router, ip)))
                    .stream())
        .filter(port -> Gate.hasOwnGateway(port, network))
        .map(port -> new Pair<>(new Held(port, ip), offer))
        .toList();
  }

  private static List<Pair<Held, Offer>> backends(Held address, Reads network) {
    var port = network.ask(new RouterPortOf(address.port())).orElseThrow();
    return network.related(SERVICES, address).stream()
        .filter(offer -> isOutside(offer, port, network))
        .flatMap(
            offer ->
                addresses(offer, network).stream()
                    .map(ip -> new Pair<>(new Held(port.uuid(), ip), offer)))
        .toList();
  }

  /** Includes failed back ends, so that health checks do not change the way of connections. */
  private static List<Address> addresses(Offer offer, Reads network) {
    return Backends.offering(offer, network).backends().stream()
        .map(Endpoint::ip)
        .distinct()
        .toList();
  }

  private static boolean isOutside(Offer offer, RouterPort port, Reads network) {
    var backends = addresses(offer, network);
    return offer.chassis().isEmpty()
        && !Backends.offering(offer, network).options().stateless()
        && !backends.isEmpty()
        && backends.stream().allMatch(ip -> network.ask(new LiesBeyond(port, ip)));
  }

  /** Whether packets for an address return into the router, apart from services. */
  private static boolean isShared(RouterPort port, Address ip, Reads network) {
    return network.ask(new OwnAddress(port.router(), ip))
        || !network.related(NatKeys.EXTERNALS, new NatKeys.External(port.uuid(), ip)).isEmpty();
  }

  private static boolean leavesRouter(Offer offer, RouterPort port, Reads network) {
    return isOutside(offer, port, network)
        && addresses(offer, network).stream()
            .allMatch(
                ip ->
                    !isShared(port, ip, network)
                        && network.related(SERVICES, new Held(port.uuid(), ip)).isEmpty());
  }

  private static void emitAddress(Held address, Reads network, Emission.Sink out) {
    var port = network.ask(new RouterPortOf(address.port())).orElseThrow();
    var outside = new HashSet<Frontend>();
    var others = new HashSet<Frontend>();
    for (var offer : network.related(SERVICES, address)) {
      (leavesRouter(offer, port, network) ? outside : others).add(offer.frontend());
    }
    if (outside.isEmpty() || gates(port.uuid(), network).isEmpty()) {
      return;
    }
    var ip = address.ip();
    if (isShared(port, ip, network)) {
      others.add(new Frontend(new Endpoint(ip, 0), 0));
    }
    outside.removeIf(service -> others.stream().anyMatch(other -> takesPackets(service, other)));

    outside.stream()
        .sorted(
            Comparator.comparingInt(Frontend::protocol)
                .thenComparingInt(service -> service.endpoint().port()))
        .forEach(service -> emitRequests(port, service.in(Match.ALL), Family.of(ip), network, out));
    if (others.isEmpty()) {
      IcmpErrors.among(Match.ALL.andDestination(ip))
          .forEach(error -> emitRequests(port, error, Family.of(ip), network, out));
    }
    if (outside.stream().anyMatch(service -> service.protocol() == Services.UDP)) {
      var later =
          Match.of(Field.IP_PROTO, Services.UDP).and(Field.IP_FRAG, LATER_FRAGMENT, LATER_FRAGMENT);
      emitRequests(port, later.andDestination(ip), Family.of(ip), network, out);
    }
  }

  /** Whether the flows of a service match packets of another one. Later fragments have no port. */
  private static boolean takesPackets(Frontend service, Frontend other) {
    return service.equals(other)
        || service.protocol() == 0
        || (service.protocol() == Services.UDP
            && (other.protocol() == Services.UDP || other.protocol() == 0));
  }

  private static void emitRequests(
      RouterPort port, Match requests, Family family, Reads network, Emission.Sink out) {
    // Only the route to the back end counts as a hop.
    out.flow(
        network.ask(new RouterDomain(port.router())),
        Flow.of(
                Table.ROUTER_IN_ROUTING,
                RouteBands.OUTSIDE_BACKENDS,
                requests.and(Field.DATAPATH, port.datapath()),
                move(family.destination(), family.nexthop()),
                load(Field.OUTPORT, port.key()))
            .then(Stage.AFTER_ROUTING));
    for (var gate : gates(port.uuid(), network)) {
      // No service has translated these packets, and no TTL would end their loop.
      out.flow(
          gate.layer(),
          Flow.of(
              Table.ROUTER_IN_ROUTING,
              RouteBands.OUTSIDE_BACKENDS.top(),
              gate.entered().and(requests)));
      var active = gate.leaving().and(Field.CHASSIS, network.ask(new ChassisKey(gate.chassis())));
      var entering = new ArrayList<Action>(List.of(load(Field.ETH_DST, port.mac())));
      entering.addAll(RouterEntrance.by(port, network));
      out.flow(
          gate.layer(),
          Flow.of(
              Table.TO_GATEWAY, ToGatewayBands.OUTSIDE_BACKENDS, active.and(requests), entering));
    }
  }

  private static void emitBackend(Held backend, Reads network, Emission.Sink out) {
    var ip = backend.ip();
    for (var gate : gates(backend.port(), network)) {
      var from = gate.entered().andSource(ip).and(Field.SERVICE, 0);
      out.flow(
          gate.layer(),
          Flow.of(
                  Table.ROUTER_IN_SERVICE_TRACK,
                  RouterServices.NO_SERVICE + 1,
                  from,
                  set(Flag.FROM_BACK_END))
              .then(Table.ROUTER_IN_NAT));
    }
  }

  private static void emitPort(UUID port, Reads network, Emission.Sink out) {
    for (var gate : gates(port, network)) {
      for (var family : EnumSet.copyOf(network.related(PORTS, port))) {
        emitReplies(gate, family.of(gate.entered()), network, out);
      }
    }
  }

  private static void emitReplies(Gate gate, Match entered, Reads network, Emission.Sink out) {
    // Any router on the way to a back end can send an error.
    var translate = IcmpErrors.translate(Balancing.ROUTER_ZONE, Table.ROUTER_IN_CHOOSE);
    for (var error : IcmpErrors.among(entered)) {
      out.flow(
          gate.layer(),
          Flow.of(
              Table.ROUTER_IN_SERVICE_TRACK,
              RouterServices.ERRORS + 1,
              error,
              set(Flag.FROM_BACK_END),
              translate));
    }
    var back =
        List.of(
            clear(Flag.FROM_BACK_END),
            Action.ctClear(),
            gate.existingDestination(Table.ROUTER_OUT));
    // Gateway ports translate replies by themselves.
    network
        .index(LogicalRouterPort.class, "logical_router", gate.port().router().toString())
        .stream()
        .sorted()
        .filter(port -> !network.ask(new PlaceOf(port)).isGateway())
        .flatMap(port -> network.ask(new RouterPortOf(port)).stream())
        .map(inner -> entered.and(Field.OUTPORT, inner.key()).and(Flag.FROM_BACK_END, true))
        .forEach(
            replies ->
                out.flow(
                    gate.layer(),
                    Flow.of(Table.ROUTER_OUT, RouterPortBands.BACKEND_REPLIES, replies, back)));
  }

  private static List<Gate> gates(UUID port, Reads network) {
    return network.ask(new PlaceOf(port)).chassis(network).stream()
        .flatMap(chassis -> Gate.of(new At(port, chassis), network).stream())
        .toList();
  }
}
