package io.heddle.feature.recovery;

import io.heddle.engine.Derivation;
import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.recovery.Message.Kind;
import io.heddle.feature.recovery.Message.State;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.model.problem.Impact;
import io.heddle.v1.LogicalRouter;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Lets connections continue when another gateway gets their packets. Gateways share no state, so
 * one that does not know a connection asks the others ({@link GatewayQuestions}), and with an
 * option the hosts of the VMs ({@link TrackedVms}). None of this needs a controller.
 *
 * <p>An answer only names a translation that the router's rows gave the connection before. The
 * packet then takes the usual way through the router and the rules.
 */
public final class ConnectionRecovery implements Feature {
  /** Has the key while any port recovers connections, with the ports' values of searches. */
  private static final Relation<Domain.Once, Boolean> USED =
      Relation.derived(
          "RECOVERY_USED",
          Derivation.each(
              RecoveringPort.ALL,
              (uuid, port) -> List.of(new Pair<>(new Domain.Once(), port.searches()))));

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Relation<?, ?>> relations() {
    return Relation.all(
        RecoveringPort.RELATIONS,
        List.of(USED),
        GatewayQuestions.RELATIONS,
        TrackedVms.RELATIONS,
        ServiceConnections.RELATIONS);
  }

  @Override
  public List<Rule<?>> rules() {
    return Stream.of(
            List.of(
                Rule.forEach(Domain.keys(USED), ConnectionRecovery::emit),
                Rule.forEach(
                    Domain.rows(
                        LogicalRouter.class, row -> row.containsOptions(RecoveringPort.OPTION)),
                    ConnectionRecovery::report),
                SourceSearches.RULE),
            GatewayQuestions.RULES,
            ServiceConnections.RULES,
            TrackedVms.RULES)
        .<Rule<?>>flatMap(List::stream)
        .toList();
  }

  private static void emit(Domain.Once once, Reads network, Emission.Sink out) {
    var layer = new Layer.Pipeline();
    GatewayQuestions.emitArrival(layer, out);
    if (network.related(USED, once).contains(true)) {
      KeptSourcePorts.emit(layer, out);
      var searches = Kind.BACKEND_SEARCH.in(State.SENT);
      out.flow(layer, Flow.of(Table.RECOVERY, 100, searches).then(Table.RECOVERY_ZONE));
      var known =
          searches
              .and(Tracked.in(ConnectionState.ESTABLISHED))
              .and(Tracked.is(ConnectionState.REPLY, false));
      out.flow(layer, GatewayQuestions.answer(100, known, Message.ANSWER));
    }
  }

  private static void report(UUID router, Reads network, Emission.Sink out) {
    var row = network.get(LogicalRouter.class, router).orElseThrow();
    if (row.getOptionsOrThrow(RecoveringPort.OPTION).equalsIgnoreCase("true")
        && network.related(RecoveringPort.SEARCHING, router).isEmpty()) {
      var why =
          network.ask(new RecoveringPort.StoresSenders(router))
              ? "a route has ecmp_symmetric_reply; remove one of the options"
              : "no port has several gateway chassis that run Heddle; add one";
      out.problem(
          Impact.NOTICE,
          "LogicalRouter",
          row.getName(),
          "options:" + RecoveringPort.OPTION + " has no effect: " + why);
    }
  }
}
