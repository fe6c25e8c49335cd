package io.heddle.feature.acl;

import io.heddle.engine.Reads;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.v1.KeptNumbers;
import java.util.List;
import java.util.UUID;

/**
 * Connections that OVN stored before Heddle took over their host. They have no number of a rule, so
 * their replies pass as in OVN: unless it has blocked the connection. The next request stores a
 * number, and {@link Sessions} applies from then on.
 */
final class KeptConnections {
  /** Above the flow that drops replies without a number. */
  private static final int PRIORITY = Sessions.UNRULED_REPLIES + 10;

  /** OVN's ct_mark.blocked. */
  private static final Bits BLOCKED = Bits.of(1);

  /** The bits of the label that have the numbers of both directions. */
  private static final Bits NUMBERS = Bits.ones(2 * Integer.SIZE);

  private KeptConnections() {}

  static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var chassis = network.get(KeptNumbers.class, uuid).orElseThrow().getChassis();
    var replies =
        Sessions.replies(Match.ALL)
            .and(Field.CT_LABEL, Bits.ZERO, NUMBERS)
            .and(Field.CT_MARK, Bits.ZERO, BLOCKED);
    for (boolean leaving : List.of(false, true)) {
      var flow = Flow.of(Tables.first(leaving), PRIORITY, replies.and(Tables.rule(leaving), 0));
      out.flow(
          new Layer.Host(UUID.fromString(chassis)),
          Tables.answered(flow, leaving),
          Decision.answer("reply in a connection that OVN has accepted"));
    }
  }
}
