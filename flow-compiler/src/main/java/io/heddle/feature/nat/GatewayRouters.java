package io.heddle.feature.nat;

import static io.heddle.framework.flow.Action.set;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.nat.Gate.At;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.IcmpErrors;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RouterInTables.RouterTranslatedBands;
import io.heddle.framework.flow.RoutingTables.GatewayBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.Nat;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Address translation by routers that are on one chassis. As in OVN, they translate packets at all
 * of their ports, so also packets between two VMs.
 *
 * <p>Replies keep their source. If their connection has a translation, the router applied it when
 * they entered. The router stores the other connections when their packets leave, because only then
 * it is clear that no row translates them.
 */
final class GatewayRouters {

  private static final Bits REPLY =
      Bits.of(ConnectionState.TRACKED.bit() | ConnectionState.REPLY.bit());

  private static final Bits KEEPS_SOURCE = Flag.KEEPS_SOURCE.bit();
  private static final Bits STORED = Flag.STORED.bit();

  static final List<Rule<?>> RULES =
      List.of(
          Rule.forEach(
              Domain.rows(LogicalRouter.class, row -> row.containsOptions("chassis")),
              GatewayRouters::emitReplies),
          Rule.forEach(Domain.keys(NatKeys.STORING), GatewayRouters::emitOthers));

  private GatewayRouters() {}

  /** Whether the gate's router is on one chassis. */
  static boolean is(Gate gate, Reads network) {
    return !network.ask(new Gate.OnOneChassis(gate.port().router())).isEmpty();
  }

  /**
   * Matches packets that have entered the router by the gate's port, or by any port if the router
   * is on one chassis.
   */
  static Match entered(Gate gate, Reads network) {
    return is(gate, network) ? Match.of(Field.DATAPATH, gate.port().datapath()) : gate.entered();
  }

  /**
   * Matches packets that leave the router by the gate's port, except those that must keep their
   * source.
   */
  static Match leaving(Gate gate, Reads network) {
    return is(gate, network) ? gate.leaving().and(Flag.KEEPS_SOURCE, false) : gate.leaving();
  }

  /**
   * Matches packets that leave the router by the gate's port and whose connection is not stored
   * yet.
   */
  private static Match unstored(Gate gate) {
    return gate.leaving().and(Field.FLAGS, Bits.ZERO, KEEPS_SOURCE.or(STORED));
  }

  /** Actions for some of the packets that leave the router. */
  record Way(Match packets, List<Action> actions) {}

  /**
   * Returns the actions for packets that leave the router by the gate's port with an unchanged
   * source.
   */
  static List<Way> untranslated(Gate gate, Reads network) {
    return ways(gate, gate.store(Table.TRANSLATED), gate.existing(Table.TRANSLATED), network);
  }

  /**
   * Returns the actions for packets that leave the router by the gate's port if a row translates
   * their source without connection tracking. The router may store their connection nevertheless,
   * because other rows have to recognise the replies.
   */
  static List<Way> rewritten(Gate gate, List<Action> rewrite, Reads network) {
    boolean stores = network.ask(new Stores(gate.at()));
    var stored = new ArrayList<>(stores ? gate.remember() : List.of());
    stored.addAll(rewrite);
    return ways(gate, stored, rewrite, network);
  }

  /**
   * Whether a port stores connections. This is a query of its own because its answer stays the same
   * when one of many rows is added.
   */
  private record Stores(At at) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return !network.related(NatKeys.STORING, at).isEmpty();
    }
  }

  private static List<Way> ways(
      Gate gate, List<Action> unstored, List<Action> others, Reads network) {
    return is(gate, network)
        ? List.of(
            new Way(unstored(gate), unstored),
            new Way(gate.leaving().and(Flag.STORED, true), others))
        : List.of(new Way(gate.leaving(), others));
  }

  private static void emitReplies(UUID router, Reads network, Emission.Sink out) {
    var gates = network.ask(new Gate.OnOneChassis(router));
    if (gates.isEmpty() || network.index(Nat.class, "routers", router.toString()).isEmpty()) {
      return;
    }
    Gate.of(gates.get(0), network)
        .ifPresent(
            gate -> {
              var replies = entered(gate, network).and(Field.CT_STATE, REPLY, REPLY);
              out.flow(
                  gate.layer(),
                  Flow.of(
                          Table.ROUTER_IN_TRANSLATED,
                          RouterTranslatedBands.REPLIES,
                          replies,
                          set(Flag.KEEPS_SOURCE),
                          set(Flag.STORED))
                      .proceed());
            });
  }

  /** Stores the connections of packets that no row selects. */
  private static void emitOthers(At at, Reads network, Emission.Sink out) {
    Gate.of(at, network)
        .ifPresent(
            gate -> {
              for (var family : Family.values()) {
                var match = family.of(unstored(gate));
                var actions = gate.store(Table.TRANSLATED);
                var flows =
                    IcmpErrors.including(
                        Table.GATEWAY, GatewayBands.NEW_CONNECTIONS, match, actions);
                DeclaredRules.ofOthers(flows, family, gate, network)
                    .forEach(flow -> out.flow(gate.layer(), flow));
              }
            });
  }
}
