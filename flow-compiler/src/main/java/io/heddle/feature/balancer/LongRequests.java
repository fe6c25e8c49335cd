package io.heddle.feature.balancer;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.balancer.Services.Frontend;
import io.heddle.feature.balancer.Services.Offer;
import io.heddle.feature.balancer.Services.Source;
import io.heddle.feature.nat.Gate.At;
import io.heddle.feature.nat.Gate.GatesOf;
import io.heddle.framework.flow.AddressActions;
import io.heddle.framework.flow.ControlTables.ErrorBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Routing.RouterOf;
import io.heddle.framework.topology.UserspaceDatapath;
import io.heddle.model.net.Address;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * IPv6 packets that are too long for the way from a router to a back end. The userspace datapath
 * damages an ICMPv6 error if it translates its source, so there the router answers from the address
 * of the service to begin with. If a back end belongs to several services, that is the first one.
 */
final class LongRequests {

  /** A back end of a router's service, on one of the router's gateways. */
  private record Receiver(UUID router, UUID chassis, Frontend backend) {}

  static final Relation<Receiver, Offer> RECEIVERS =
      new Relation<>("LONG_REQUESTS", Domain.keys(Services.OFFERS), LongRequests::receivers);

  static final Rule<?> RULE = Rule.forEach(Domain.keys(RECEIVERS), LongRequests::emit);

  private LongRequests() {}

  private static List<Pair<Receiver, Offer>> receivers(Offer offer, Reads network) {
    if (offer.source() instanceof Source.Own || offer.frontend().endpoint().ip().isIpv4()) {
      return List.of();
    }
    return network.related(BalancingRouters.ROUTERS, offer.source()).stream()
        .flatMap(router -> receivers(offer, router, network))
        .distinct()
        .map(receiver -> new Pair<>(receiver, offer))
        .toList();
  }

  private static Stream<Receiver> receivers(Offer offer, UUID router, Reads network) {
    var service = offer.frontend();
    return network.ask(new GatesOf(router)).stream()
        .map(At::chassis)
        .filter(chassis -> offer.chassis().orElse(chassis).equals(chassis))
        .filter(chassis -> UserspaceDatapath.isUsedBy(chassis, network))
        .flatMap(
            chassis ->
                Backends.offering(offer, network).working().stream()
                    .map(end -> new Frontend(end.of(service.endpoint()), service.protocol()))
                    .map(backend -> new Receiver(router, chassis, backend)));
  }

  private static void emit(Receiver receiver, Reads network, Emission.Sink out) {
    var service =
        network.related(RECEIVERS, receiver).stream()
            .map(offer -> offer.frontend().endpoint().ip())
            .min(Comparator.comparing(Address::toString))
            .orElseThrow();
    var tooLong =
        Match.of(Field.DATAPATH, network.ask(new RouterOf(receiver.router())).datapath())
            .and(Field.PUNT, Punt.ICMPV6_PACKET_TOO_BIG.number());
    var priority = ErrorBands.SERVICES.plus(receiver.backend().protocol() == 0 ? 0 : 1);
    out.flow(
        new Layer.Host(receiver.chassis()),
        Flow.of(
                Table.ROUTER_ERROR,
                priority,
                receiver.backend().in(tooLong),
                AddressActions.nexthop(service))
            .then(Stage.CONTROL));
  }
}
