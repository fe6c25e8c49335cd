package io.heddle.feature.balancer;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.move;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.balancer.ServiceAddresses.Held;
import io.heddle.feature.balancer.Services.Frontend;
import io.heddle.feature.balancer.Services.Offer;
import io.heddle.feature.balancer.Services.Source;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.nat.AvoidedPorts;
import io.heddle.feature.nat.Gate;
import io.heddle.feature.nat.Gate.At;
import io.heddle.feature.nat.Gate.GatesOf;
import io.heddle.feature.nat.HeldAddress;
import io.heddle.feature.nat.HeldAddress.Reason;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RouterInTables.RouterNatBands;
import io.heddle.framework.flow.RoutingTables.GatewayBands;
import io.heddle.framework.flow.RoutingTables.RouteBands;
import io.heddle.framework.flow.RoutingTables.ToGatewayBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.OwnAddress;
import io.heddle.framework.topology.Routing.PortTowards;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.net.Address;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Services of a distributed router whose address is its own, or in no network of its gateway ports.
 * No route leads clients behind the router there, so their packets are sent out of a gateway port
 * and enter it again. Other packets to the address follow the routes.
 */
final class OutlyingServices {
  /** The services at each such address, with the gateway port that is used for them. */
  static final Relation<Held, Frontend> FRONTENDS =
      new Relation<>(
          "OUTLYING_SERVICES", Domain.keys(Services.OFFERS), OutlyingServices::frontends);

  static final Rule<?> RULE = Rule.forEach(Domain.keys(FRONTENDS), OutlyingServices::emit);

  private OutlyingServices() {}

  /** The routers with the services of a source that are not on one chassis. */
  record Distributed(Source source) implements Query<List<UUID>> {
    @Override
    public List<UUID> answer(Reads network) {
      return network.related(BalancingRouters.ROUTERS, source).stream()
          .filter(router -> GatewayChoice.ofRouter(router, network).isEmpty())
          .sorted()
          .toList();
    }
  }

  private static List<Pair<Held, Frontend>> frontends(Offer offer, Reads network) {
    var ip = offer.frontend().endpoint().ip();
    return offer.chassis().isPresent()
        ? List.of()
        : network.ask(new Distributed(offer.source())).stream()
            .flatMap(router -> port(router, ip, network).stream())
            .map(port -> new Pair<>(new Held(port.uuid(), ip), offer.frontend()))
            .toList();
  }

  /** Empty if a gateway port holds the address for the service ({@link ServiceAddresses}). */
  static Optional<RouterPort> port(UUID router, Address ip, Reads network) {
    var ports = network.ask(new GatesOf(router)).stream().map(At::port).distinct().toList();
    var towards = network.ask(new PortTowards(router, ip)).filter(ports::contains);
    if (towards.isPresent() && !network.ask(new OwnAddress(router, ip))) {
      return Optional.empty();
    }
    return towards.map(List::of).orElse(ports).stream()
        .flatMap(port -> network.ask(new RouterPortOf(port)).stream())
        .filter(port -> Routing.attached(port.name(), network).isPresent())
        .filter(port -> ServiceSources.first(port, Family.of(ip)).isPresent())
        .min(
            Comparator.comparing((RouterPort port) -> !Gate.hasOwnGateway(port.uuid(), network))
                .thenComparing(RouterPort::name));
  }

  private static void emit(Held held, Reads network, Emission.Sink out) {
    var port = network.ask(new RouterPortOf(held.port())).orElseThrow();
    var at = Routing.attached(port.name(), network).orElseThrow();
    var family = Family.of(held.ip());
    var source = ServiceSources.first(port, family).orElseThrow();
    var gates =
        network.ask(new PlaceOf(held.port())).chassis(network).stream()
            .flatMap(chassis -> Gate.of(new At(held.port(), chassis), network).stream())
            .toList();
    if (gates.isEmpty()) {
      return;
    }
    var address = new HeldAddress(held.ip(), port.mac(), port.router(), at, Reason.SERVICE);
    address.emitReturn(port, family.nexthop(), network, out);
    var domain = network.ask(new RouterDomain(port.router()));
    boolean inner = network.ask(new PortTowards(port.router(), held.ip())).isPresent();
    for (var frontend : network.related(FRONTENDS, held)) {
      int order = frontend.protocol() == 0 ? 0 : 1;
      var packets = frontend.in(Match.of(Field.DATAPATH, port.datapath()));
      address.emitTunnelled(ToGatewayBands.OUTLYING_SERVICES, frontend.in(Match.ALL), network, out);
      if (inner) {
        var priority = RouterNatBands.INNER_SERVICES.plus(order);
        out.flow(domain, Flow.of(Table.ROUTER_IN_NAT, priority, packets).then(Table.ROUTER_IN_TTL));
      }
      out.flow(
          domain,
          Flow.of(
                  Table.ROUTER_IN_ROUTING,
                  RouteBands.OUTLYING_SERVICES.plus(order),
                  packets,
                  move(family.destination(), family.nexthop()),
                  load(Field.OUTPORT, port.key()),
                  Action.decTtl())
              .then(Stage.AFTER_ROUTING));
      for (var gate : gates) {
        out.flow(
            gate.layer(),
            Flow.of(
                Table.GATEWAY,
                GatewayBands.OUTLYING_SERVICES.plus(order),
                frontend.in(gate.leaving()),
                gate.translateSource(source)));
        for (var avoided :
            source.equals(held.ip()) ? EqualPorts.of(frontend) : List.<AvoidedPorts>of()) {
          out.flow(
              gate.layer(),
              Flow.of(
                  Table.GATEWAY,
                  GatewayBands.EQUAL_PORTS.plus(order),
                  gate.leaving().and(avoided.packets()),
                  avoided.translateSource(gate, source)));
        }
      }
    }
  }
}
