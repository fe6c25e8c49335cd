package io.heddle.feature.acl;

import io.heddle.feature.acl.Acls.Stored;
import io.heddle.feature.acl.Samples.Observation;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import java.util.Set;
import java.util.UUID;

/**
 * Logs and samples replies, and ICMP errors about a connection, with the rule that accepted the
 * connection. They pass in the other direction than the packets that the rule judges.
 */
final class RelatedPackets {
  /** Priority above that of the same packets without copies. */
  private static final int REPLIES = 64_820;

  /** The same for errors, below that of errors about refused connections. */
  private static final int ERRORS = 64_550;

  /** The same for requests in connections that persist. */
  private static final int PERSISTENT = 64_860;

  private static final Set<ConnectionState> REPLY =
      Set.of(ConnectionState.TRACKED, ConnectionState.ESTABLISHED, ConnectionState.REPLY);

  private static final Set<ConnectionState> RELATED =
      Set.of(ConnectionState.TRACKED, ConnectionState.RELATED);

  private RelatedPackets() {}

  static void emit(Observation some, Stored rule, UUID row, Layer layer, Emission.Sink out) {
    if (rule.persists() && !some.samples().isEmpty()) {
      emitPersistent(some, rule, row, layer, out);
    }
    boolean leaving = !rule.leaving();
    var first = Tables.first(leaving);
    var replies = Sessions.replies(some.here()).and(Tables.rule(leaving), rule.number());
    out.flow(
        layer,
        Tables.answered(Flow.of(first, REPLIES, replies, some.copies()), leaving),
        Decision.answer(row, "reply in a connection"));
    var old = bits(RELATED).or(bits(Set.of(ConnectionState.NEW)));
    var errors =
        Sessions.storedWith(rule.number(), rule.leaving(), some.here())
            .and(Field.CT_STATE, bits(RELATED), old);
    out.flow(
        layer,
        Tables.answered(Flow.of(first, ERRORS, errors, some.copies()), leaving),
        Decision.answer(row, "related to a connection"));
  }

  /** These connections pass without the rule, which would sample their packets otherwise. */
  private static void emitPersistent(
      Observation some, Stored rule, UUID row, Layer layer, Emission.Sink out) {
    var established = bits(Set.of(ConnectionState.TRACKED, ConnectionState.ESTABLISHED));
    var requests =
        Sessions.storedWith(rule.number(), rule.leaving(), some.here())
            .and(Field.CT_STATE, established, bits(REPLY));
    var first = Tables.first(rule.leaving());
    var flow =
        Tables.copying(Flow.of(first, PERSISTENT, requests, Functions.FOUND), some.samples());
    var decision = Decision.of(row, "its connection persists");
    out.flow(layer, Tables.passed(flow, rule.leaving()), decision);
  }

  private static Bits bits(Set<ConnectionState> states) {
    return Bits.of(states.stream().mapToInt(ConnectionState::bit).sum());
  }
}
