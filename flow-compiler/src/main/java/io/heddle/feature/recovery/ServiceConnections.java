package io.heddle.feature.recovery;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Derivation;
import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.balancer.BalancingRouters;
import io.heddle.feature.balancer.RouterService;
import io.heddle.feature.balancer.Services.Offer;
import io.heddle.feature.balancer.Services.Source;
import io.heddle.feature.gateway.Handovers;
import io.heddle.feature.nat.Gate;
import io.heddle.feature.nat.SourceRows;
import io.heddle.feature.recovery.Message.Kind;
import io.heddle.feature.recovery.Message.State;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Mark;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RouterInTables.RouterChooseBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Endpoint;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Lets TCP connections to a router's services keep their back end on another gateway. A new choice
 * would differ, because each kernel has its own hash.
 *
 * <ul>
 *   <li>For a client's segment the gateway asks the other gateways, and then the hosts of the back
 *       ends if the port searches. It stores the connection with the back end of the answer.
 *   <li>A back end's segment must not begin a connection with a translated source, or the client
 *       would reset it. It gets the address of its service, and the client's acknowledgement then
 *       restores the connection. If it could have other addresses, the gateway asks.
 * </ul>
 */
final class ServiceConnections {
  /** The most back ends that one search asks. */
  static final int SEARCHED_BACKENDS = 64;

  private static final int SUBJECT_BITS = 40;

  private record Balancer(UUID port, UUID loadBalancer) {}

  private record Offered(UUID port, Offer offer) {}

  private record Backend(UUID port, Endpoint endpoint) {}

  private static final Relation<Balancer, Source> BALANCERS =
      new Relation<>(
          "RECOVERED_BALANCERS", Domain.keys(RecoveringPort.ALL), ServiceConnections::balancers);

  private static final Relation<Offered, UUID> SERVICES =
      new Relation<>(
          "RECOVERED_SERVICES",
          Domain.keys(BALANCERS),
          (one, network) ->
              network.related(BALANCERS, one).stream()
                  .flatMap(in -> RouterService.offers(one.loadBalancer, in, network).stream())
                  .map(offer -> new Pair<>(new Offered(one.port, offer), one.loadBalancer))
                  .toList());

  /** The addresses of the services that a back end has. */
  private static final Relation<Backend, Endpoint> BACKENDS =
      new Relation<>(
          "RECOVERED_BACKENDS",
          Domain.keys(SERVICES),
          (one, network) -> {
            var service = RouterService.of(one.offer, network);
            return service.backends().stream()
                .map(backend -> new Pair<>(new Backend(one.port, backend), service.address()))
                .toList();
          });

  /** The ports with such services. */
  private static final Relation<UUID, Boolean> PORTS =
      Relation.derived(
          "PORTS_WITH_RECOVERED_SERVICES",
          Derivation.each(SERVICES, (one, row) -> List.of(new Pair<>(one.port, true))));

  static final List<Relation<?, ?>> RELATIONS = List.of(BALANCERS, SERVICES, BACKENDS, PORTS);

  static final List<Rule<?>> RULES =
      List.of(
          Rule.forEach(Domain.keys(PORTS), ServiceConnections::emitPort),
          Rule.forEach(Domain.keys(SERVICES), ServiceConnections::emitService),
          Rule.forEach(Domain.keys(BACKENDS), ServiceConnections::emitBackend));

  private static final Match TRACKED = Tracked.is(ConnectionState.TRACKED, true);

  private ServiceConnections() {}

  private static List<Pair<Balancer, Source>> balancers(UUID port, Reads network) {
    var router = RecoveringPort.of(port, network).port().router();
    var pairs = new ArrayList<Pair<Balancer, Source>>();
    for (var source : network.related(BalancingRouters.SOURCES, router)) {
      var rows =
          source instanceof Source.Group in
              ? network.get(LoadBalancerGroup.class, in.group()).orElseThrow().getLoadBalancerList()
              : network.get(LogicalRouter.class, router).orElseThrow().getLoadBalancerList();
      rows.stream()
          .distinct()
          .forEach(row -> pairs.add(new Pair<>(new Balancer(port, UUID.fromString(row)), source)));
    }
    return pairs.isEmpty() || network.ask(new RecoveringPort.StoresSenders(router))
        ? List.of()
        : pairs;
  }

  /** Emits the ways of segments from back ends after connection tracking. */
  static void emitGateway(Layer layer, Emission.Sink out) {
    var table = Table.GATEWAY_RECOVERY;
    var established = Tracked.in(ConnectionState.ESTABLISHED);
    out.flow(layer, Flow.of(table, 90, established).then(Table.TRANSLATED));
    var unanswered = Tracked.in(ConnectionState.SOURCE_TRANSLATED);
    out.flow(layer, Flow.of(table, 80, unanswered).then(Table.TRANSLATED));
    out.flow(layer, Flow.of(table, 10, TRACKED, ctClear()).then(Table.GATEWAY));
  }

  private static void emitPort(UUID port, Reads network, Emission.Sink out) {
    var at = RecoveringPort.of(port, network);
    for (var gate : at.asksOutbound(network) ? at.gates(network) : List.<Gate>of()) {
      for (var family : Family.values()) {
        var unknown = Tracked.laterSegments(family, gate.leaving().and(TRACKED));
        var ask = Message.of(Kind.OUTBOUND, at.port(), 0);
        out.flow(gate.layer(), Flow.of(Table.GATEWAY_RECOVERY, 50, unknown, ask));
      }
    }
    var unanswered = at.messages().and(Kind.SERVICE.in(State.UNANSWERED));
    var choose = Message.end(at.port(), network);
    choose.add(resubmit(Stage.ROUTER_ADMISSION));
    out.flow(at.layer(), Flow.of(Table.RECOVERY, 30, unanswered, choose));
  }

  private static void emitService(Offered one, Reads network, Emission.Sink out) {
    var at = RecoveringPort.of(one.port, network);
    var service = RouterService.of(one.offer, network);
    var family = Family.of(service.address().ip());
    long subject = Message.subject(service.identity(), SUBJECT_BITS);
    var messages = at.messages().and(Message.about(subject));
    var row = network.related(SERVICES, one).iterator().next();

    for (var gate : at.gates(network)) {
      var unknown =
          Tracked.laterSegments(family, gate.entered().and(Message.POSSIBLE))
              .intersection(service.packets())
              .orElseThrow();
      var priority = RouterChooseBands.RECOVERY.plus(service.address().port() == 0 ? 0 : 1);
      var ask = Message.of(Kind.SERVICE, at.port(), subject);
      out.flow(gate.layer(), Flow.of(Table.ROUTER_IN_CHOOSE, priority, unknown, ask));

      for (var backend : service.backends()) {
        var found = Tracked.with(backend, false, messages.and(State.ANSWERED.messages()));
        var actions = Message.end(at.port(), network);
        actions.addAll(Tracked.rewrite(service.address(), false));
        actions.addAll(service.connect(backend, gate));
        out.flow(
            gate.layer(),
            Flow.of(Table.RECOVERY, 50, found, actions),
            Decision.of(row, "found back end " + backend));
      }
    }

    if (isSearched(service, at, network)) {
      var actions = new ArrayList<>(at.search(Kind.BACKEND_SEARCH));
      for (var backend : service.backends()) {
        var copy = Tracked.rewrite(backend, false);
        copy.add(resubmit(Table.RECOVERY_HOST));
        actions.add(new Action.Clone(copy));
      }
      var unanswered = Tracked.tcp(family).of(messages.and(Kind.SERVICE.in(State.UNANSWERED)));
      out.flow(at.layer(), Flow.of(Table.RECOVERY, 50, unanswered, actions), at.searched());
    }
  }

  /** A search needs a back end that answers. Without one, a new choice is the better guess. */
  private static boolean isSearched(RouterService service, RecoveringPort at, Reads network) {
    var backends = service.backends();
    return at.searches()
        && backends.size() > 1
        && backends.size() <= SEARCHED_BACKENDS
        && backends.stream()
            .allMatch(one -> TrackedVms.answers(at.port().router(), one.ip(), network));
  }

  /**
   * Whether the gateway stores the back end's other connections too. Otherwise it would ask about
   * each of their segments, which is acceptable only during a handover.
   */
  private static boolean isStored(Endpoint backend, Gate gate, Reads network) {
    return backend.port() == 0
        ? SourceRows.storeAll(gate, backend.ip(), network)
        : SourceRows.storeInbound(gate, backend.ip(), network);
  }

  private static void emitBackend(Backend backend, Reads network, Emission.Sink out) {
    var at = RecoveringPort.of(backend.port, network);
    var endpoint = backend.endpoint;
    var services = network.related(BACKENDS, backend);
    var whole = new Backend(backend.port, new Endpoint(endpoint.ip(), 0));
    boolean unique = services.size() == 1 && network.related(BACKENDS, whole).isEmpty();
    for (var gate : at.gates(network)) {
      if (!isStored(endpoint, gate, network) && !network.ask(new Handovers.Among(at.list()))) {
        continue;
      }
      var sent = Tracked.with(endpoint, true, gate.leaving());
      var fresh = sent.and(Tracked.is(ConnectionState.TRACKED, false)).and(Message.POSSIBLE);
      var lookUp = gate.existing(Table.GATEWAY_RECOVERY);
      int priority = endpoint.port() == 0 ? 100 : 101;
      out.flow(gate.layer(), Flow.of(Table.GATEWAY_RECOVERY, priority, fresh, lookUp));

      if (unique && SourceRows.areOnlyRows(gate, endpoint.ip(), network)) {
        // Without its host as a witness, a VM could send any segment from the service's address.
        var replies = sent.and(TRACKED).and(Tracked.NO_SYN).and(Mark.REPLY, true);
        var actions = new ArrayList<>(List.of(ctClear(), clear(Mark.REPLY)));
        actions.addAll(Tracked.rewrite(services.iterator().next(), true));
        out.flow(
            gate.layer(),
            Flow.of(Table.GATEWAY_RECOVERY, 60, replies, actions).then(Table.NEIGHBOUR),
            Decision.answer("gets the address of its service"));
      }
    }
  }
}
