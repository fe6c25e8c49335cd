package io.heddle.feature.acl;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.StatefulActions.Spec;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.pipeline.Transport;
import io.heddle.framework.pipeline.UntrackedGroups;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import java.util.List;

/**
 * Keeps the connections of {@link UntrackedPorts} working when they are tracked again. Their old
 * entries have missed segments, so the userspace datapath calls all later ones invalid. A host
 * therefore learns the ports whose packets have skipped tracking, and leaves their invalid segments
 * without SYN to the rules. Linux's datapath accepts segments outside the window anyway.
 *
 * <p>The flows that learn depend on no row, so that the learned flows outlast the option. These
 * also match the port's conntrack zone, which a later port with the same key does not get.
 */
final class MissedPackets {
  /** The most ports that a host learns in each direction. */
  private static final int PORTS = 10_000;

  /** Seconds without untracked packets until a port is forgotten; OpenFlow's maximum. */
  private static final int AGE = 0xffff;

  /** Above the flow that passes other tracked packets to the rules; below {@link RoutedFrames}. */
  private static final int SEARCH = 4;

  private static final Bits INVALID =
      Bits.of(ConnectionState.TRACKED.bit() | ConnectionState.INVALID.bit());

  private static final Bits SYN = Bits.of(2);

  private MissedPackets() {}

  private static Match invalid(Match packets) {
    return packets.and(Field.IP_PROTO, HeaderOffsets.TCP).and(Field.CT_STATE, INVALID, INVALID);
  }

  /** Leaves all invalid segments of some IP packets to the rules, even those of a handshake. */
  static Flow excused(Match packets, int priority, boolean leaving) {
    var excuse = Action.load(Tables.rule(leaving), Tables.NO_RULE);
    return Flow.of(Tables.replies(leaving), priority, invalid(packets), excuse, Functions.NONE)
        .then(Tables.first(leaving));
  }

  /** Restricts a match of invalid packets in the first table of rules to those of other ports. */
  static Match unexcused(Match invalid, boolean leaving) {
    return invalid.and(Tables.rule(leaving), 0);
  }

  static void emit(Emission.Sink out) {
    var layer = new Layer.Pipeline();
    for (boolean leaving : List.of(false, true)) {
      var table = leaving ? Table.SWITCH_OUT_UNTRACKED : Table.SWITCH_IN_UNTRACKED;
      var port = port(leaving);
      // Learning reads only the lowest bits of a field. The rule's register is still free.
      var zone = Tables.rule(leaving);
      // Equal priorities would make the two flows replace each other's learned flows. Open vSwitch
      // then discards their megaflows at each revalidation (avoid_caching in xlate_learn_action).
      int priority = leaving ? 2 : 1;
      var learning =
          List.of(
              new Action.Move(Field.FLAGS, Action.Zone.In.REGISTER.offset(), zone, 0, Short.SIZE),
              learn(port, zone, priority, false),
              learn(port, zone, priority, true));
      out.flow(layer, Tables.untracked(Flow.of(table, 1, Match.ALL), leaving));
      // Each upcall that learns starts a revalidation, so only the hosts that need it learn.
      var untracked = Tables.untracked(Flow.of(table, 2, Match.ALL), leaving);
      out.flow(new Layer.Userspace(), Tables.copying(untracked, learning));
      for (var family : Family.values()) {
        var invalid = invalid(family.packets()).and(Field.TCP_FLAGS, Bits.ZERO, SYN);
        var search =
            Flow.of(Tables.replies(leaving), SEARCH, invalid, Action.resubmit(missed(leaving)));
        out.flow(layer, Tables.untracked(search, leaving));
      }
    }
    for (var family : Family.values()) {
      var replies = family.packets().and(Field.RULE_OUT, UntrackedGroups.FROM_BACKEND);
      var track = Transport.track(Table.SWITCH_OUT_REPLIES, true);
      out.flow(layer, Flow.of(Table.SWITCH_OUT_UNTRACKED, 3, replies, track));
    }
  }

  /** Learns the port and its zone from two fields, for the packets of one direction. */
  private static Action learn(Field port, Field zone, int priority, boolean leaving) {
    var specs =
        List.<Spec>of(
            new Spec.MatchField(Field.DATAPATH, Field.DATAPATH),
            new Spec.MatchField(port, port(leaving)),
            new Spec.MatchField(zone, Field.CT_ZONE, Short.SIZE),
            new Spec.LoadValue(Bits.of(Tables.NO_RULE), Tables.rule(leaving)));
    return new Action.Learn(missed(leaving), priority, AGE, PORTS, specs);
  }

  private static Field port(boolean leaving) {
    return leaving ? Field.OUTPORT : Field.INPORT;
  }

  private static Table missed(boolean leaving) {
    return leaving ? Table.SWITCH_OUT_MISSED : Table.SWITCH_IN_MISSED;
  }
}
