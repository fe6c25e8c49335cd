package io.heddle.feature.nat;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.set;

import com.google.common.collect.ImmutableMap;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.IcmpErrors;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.Translation;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Applies the translations of existing connections. {@link IcmpErrors} need flows of their own for
 * that, which all routers share: a router only loads its zone.
 */
final class KnownConnections {
  /** The table with these flows, by the table to which packets return. */
  private static final Map<Table, Table> BEFORE =
      ImmutableMap.of(
          Table.ROUTER_IN_TRANSLATED,
          Table.ROUTER_IN_TRACK,
          Table.ROUTER_IN_LOCAL,
          Table.ROUTER_IN_RETURN,
          Table.TRANSLATED,
          Table.GATEWAY_TRACK);

  private static final Bits PRIVATE = Bits.of(1 << 16);

  private KnownConnections() {}

  /**
   * Returns the flow of one router.
   *
   * @param isPrivate whether leaving ICMP errors are dropped if they are about no connection
   */
  static Flow of(
      Gate.Zone zone,
      boolean isPrivate,
      Table table,
      Priority priority,
      Match packets,
      Table next) {
    var actions = new ArrayList<Action>(zone.owner().stream().toList());
    actions.add(load(Field.NAT_ZONE, zone.number() | (isPrivate ? PRIVATE.low() : 0)));
    return Flow.of(table, priority, packets, actions).then(BEFORE.get(next));
  }

  static void emit(Emission.Sink out) {
    BEFORE.forEach((next, table) -> emit(table, next, out));
  }

  private static void emit(Table table, Table next, Emission.Sink out) {
    var layer = new Layer.Pipeline();
    var zone = new Action.Zone.In(Field.NAT_ZONE, 0);
    var apply =
        new Action.Ct(zone, false, Optional.of(next), Optional.of(Translation.EXISTING), List.of());
    var commit = IcmpErrors.translate(zone, next);
    for (var family : Family.values()) {
      out.flow(layer, Flow.of(table, 10, family.packets(), apply));
      for (var errors : IcmpErrors.among(family.packets())) {
        out.flow(layer, Flow.of(table, 20, errors, commit));
        if (next == Table.TRANSLATED) {
          var fromInside = errors.and(Field.NAT_ZONE, PRIVATE, PRIVATE);
          out.flow(layer, Flow.of(table, 30, fromInside, set(Flag.TRANSLATES), commit));
        }
      }
    }
  }
}
