package io.heddle.feature.balancer;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.balancer.Services.Frontend;
import io.heddle.feature.balancer.Services.Offer;
import io.heddle.feature.balancer.Services.Source;
import io.heddle.feature.nat.Gate;
import io.heddle.feature.nat.Gate.At;
import io.heddle.feature.nat.Gate.GatesOf;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.GroupActions.Multipath.Hash;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RoutingTables.GatewayBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.topology.Endpoint;
import io.heddle.framework.topology.Routing.RouterOf;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Services of routers with several gateway ports that translate addresses without connection
 * tracking (ovn-nb(5), Load_Balancer, {@code use_stateless_nat}). So replies may leave by another
 * gateway than the one that the client's packets pass. All gateways choose the same back end for a
 * connection.
 */
final class StatelessServices {
  /** Above the flows that find connections. */
  private static final int CHOOSE = 220;

  /** Raises the priority of back ends above those of connections. */
  private static final int FIRST = 50;

  private StatelessServices() {}

  /** What a back end sends to clients, at one of the router's gateways. */
  private record Reply(At at, Endpoint from, int protocol) {}

  private static final Relation<Reply, Offer> REPLY =
      Relation.toSubjects(
          "STATELESS_REPLIES",
          Domain.keys(Services.OFFERS),
          (offer, network) ->
              routers(offer, network)
                  .flatMap(router -> network.ask(new GatesOf(router)).stream())
                  .filter(at -> offer.chassis().filter(c -> !c.equals(at.chassis())).isEmpty())
                  .flatMap(at -> replies(at, offer, network))
                  .distinct());

  static final List<Relation<?, ?>> RELATIONS = List.of(REPLY);

  static final List<Rule<?>> RULES =
      List.of(
          Rule.forEach(Domain.keys(Services.OFFERS), StatelessServices::emit),
          Rule.forEach(Domain.keys(REPLY), StatelessServices::emitReply));

  private static Stream<Reply> replies(At at, Offer offer, Reads network) {
    var service = offer.frontend();
    return Backends.offering(offer, network).working().stream()
        .map(backend -> new Reply(at, backend.of(service.endpoint()), service.protocol()));
  }

  /** The routers that translate packets to a service so. */
  private static Stream<UUID> routers(Offer offer, Reads network) {
    return offer.source() instanceof Source.Own
            || !Backends.offering(offer, network).options().stateless()
        ? Stream.empty()
        : network.related(BalancingRouters.ROUTERS, offer.source()).stream()
            .filter(router -> network.ask(new HasSeveralGateways(router)))
            .sorted();
  }

  /** Whether a distributed router has several gateway ports. */
  private record HasSeveralGateways(UUID router) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return GatewayChoice.ofRouter(router, network).isEmpty()
          && network.index(LogicalRouterPort.class, "logical_router", router.toString()).stream()
                  .filter(port -> Gate.hasOwnGateway(port, network))
                  .count()
              > 1;
    }
  }

  private static void emit(Offer offer, Reads network, Emission.Sink out) {
    routers(offer, network).forEach(router -> emit(offer, router, network, out));
  }

  private static void emit(Offer offer, UUID router, Reads network, Emission.Sink out) {
    var service = Service.of(offer, Balancing.ROUTER, network);
    var loadBalancer = Backends.decider(offer, network);
    var offering = Backends.offering(offer, network);
    var backends = offering.working();
    if (backends.isEmpty()) {
      return;
    }
    int datapath = network.ask(new RouterOf(router)).datapath();
    var packets = offer.frontend().in(Match.of(Field.DATAPATH, datapath));
    var selected = offering.options().selection().hash(offer.frontend());
    var choice = Choice.choose(selected.orElse(Hash.SYMMETRIC_L3L4_UDP), backends.size());
    out.flow(
        service.layer(),
        Flow.of(
                Table.ROUTER_IN_SERVICE_TRACK,
                CHOOSE + service.priority() / FIRST + service.priority() % FIRST,
                packets.and(Field.SERVICE, service.number(backends.size())),
                choice)
            .then(Table.ROUTER_IN_BACKEND));
    for (int i = 0; i < backends.size(); i++) {
      out.flow(
          service.layer(),
          Flow.of(
                  Table.ROUTER_IN_BACKEND,
                  FIRST + service.priority(),
                  packets.and(Field.SERVICE, service.number(i)),
                  rewrite(offer.frontend(), backends.get(i), false))
              .then(Table.ROUTER_IN_LOCAL),
          Decision.of(loadBalancer, "back end " + backends.get(i)));
    }
  }

  /** Writes an address and, if the service has one, a port. */
  private static List<Action> rewrite(Frontend service, Endpoint end, boolean source) {
    var family = Family.of(end.ip());
    var actions =
        new ArrayList<>(
            Action.loadWide(source ? family.source() : family.destination(), Bits.of(end.ip())));
    if (service.protocol() != 0 && end.port() != 0) {
      actions.add(load(service.port(source), end.port()));
    }
    return actions;
  }

  /** If a back end belongs to several services, its replies come from the first one. */
  private static void emitReply(Reply reply, Reads network, Emission.Sink out) {
    var service =
        network.related(REPLY, reply).stream()
            .map(Offer::frontend)
            .min(Comparator.comparing(frontend -> frontend.endpoint().toString()))
            .orElseThrow();
    Gate.of(reply.at(), network)
        .ifPresent(
            gate ->
                out.flow(
                    gate.layer(),
                    Flow.of(
                            Table.GATEWAY,
                            GatewayBands.STATELESS_REPLIES,
                            Services.from(reply.from(), reply.protocol(), gate.leaving()),
                            rewrite(service, service.endpoint(), true))
                        .then(Table.TRANSLATED)));
  }
}
