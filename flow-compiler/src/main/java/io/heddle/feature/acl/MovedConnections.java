package io.heddle.feature.acl;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;
import static io.heddle.framework.flow.Action.set;

import io.heddle.feature.acl.Filters.Filter;
import io.heddle.feature.acl.Filters.Trait;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.DropCause;
import io.heddle.framework.flow.EgressTables.PickupBands;
import io.heddle.framework.flow.EgressTables.SessionBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.FilterTables.TrackBands;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Mark;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.rule.RuleSet;
import io.heddle.framework.topology.Topology.Port;
import java.util.ArrayList;
import java.util.List;

/**
 * Lets a VM that has moved keep its connections, which its new host does not know. A request
 * restores a connection by itself. A TCP reply without SYN passes if the rules accept it as a
 * request ({@link ReversedReplies}), and if the other end of the connection tracks it as a reply:
 *
 * <ul>
 *   <li>A reply for the VM needs {@link Mark#REPLY} from there.
 *   <li>A reply from the VM gets {@link Mark#IF_KNOWN}, and is dropped there otherwise.
 * </ul>
 *
 * <p>The other end believes the source address of a request, so a forged request can make any
 * packet a reply. Such a segment opens nothing. A datagram would reach a service that the rules
 * protect, so datagrams are never picked up.
 *
 * <p>These trials come before the rules and leave no trace, so a packet that fails them meets the
 * rules as on any port. Only ports that have moved try: a new port with the address of a deleted
 * one must not get its connections.
 */
public final class MovedConnections {
  // Priorities in the tables after connection tracking: below the replies of known connections.
  private static final int UNCONFIRMED = 9;
  private static final int ACCEPTED = 8;
  private static final int TRIAL = 7;

  private static final Bits TRACKED = Bits.of(ConnectionState.TRACKED.bit());
  private static final Bits NEW = TRACKED.or(Bits.of(ConnectionState.NEW.bit()));
  private static final Bits KNOWN =
      TRACKED.or(Bits.of(ConnectionState.ESTABLISHED.bit() | ConnectionState.RELATED.bit()));
  private static final Bits SYN = Bits.of(2);

  /** Packets during a trial. Other reversed replies are not tracked. */
  public static final Match ON_TRIAL =
      Match.ALL.and(Flag.REVERSED, true).and(Field.CT_STATE, TRACKED, TRACKED);

  private static final String RECEIVED =
      "reply in a connection from before the port's move, which its other end tracks";
  private static final String SENT =
      "reply in a connection from before the port's move, if its other end tracks it";
  private static final String UNKNOWN = "it answers no connection of its receiver";

  private MovedConnections() {}

  /** The action of a port that tracks a packet as a reply. */
  static Action witnessed(boolean leaving) {
    return leaving ? clear(Mark.IF_KNOWN) : set(Mark.REPLY);
  }

  private static Mark tried(boolean leaving) {
    return leaving ? Mark.TRIED_LEAVING : Mark.TRIED_ENTERING;
  }

  private static Table trials(boolean leaving) {
    return leaving ? Table.SWITCH_OUT_PICKUP : Table.SWITCH_IN_PICKUP;
  }

  /** Emits the flows of a moved port with a zone. */
  static void emitPort(Port port, Filter filter, Layer layer, Emission.Sink out) {
    // A reply does not show where such rules sent its request.
    if (filter.traits().contains(Trait.FUNCTIONS)) {
      return;
    }
    var here = Match.of(Field.DATAPATH, port.datapath());
    // Linux calls the FIN or RST of an unknown connection invalid.
    var received = here.and(Field.OUTPORT, port.key()).and(Field.CT_STATE, TRACKED, KNOWN);
    out.flow(layer, trial(received.and(Mark.REPLY, true), true));
    var sent = here.and(Field.INPORT, port.key());
    out.flow(layer, trial(sent.and(Field.CT_STATE, NEW, NEW), false));
    if (filter.has(Need.SERVICES) && filter.tiers(RuleSet.BALANCED) > 0) {
      // A trial chooses no back end, so it would refuse requests that these rules accept.
      out.flow(layer, Flow.of(trials(false), 40, sent));
    }
  }

  private static Flow trial(Match packets, boolean leaving) {
    var table = Tables.replies(leaving);
    return Flow.of(
        table,
        TRIAL,
        packets.and(tried(leaving), false),
        clear(Flag.PASSED),
        load(Tables.rule(leaving), 0),
        resubmit(trials(leaving)),
        set(tried(leaving)),
        resubmit(table));
  }

  /** Emits what is the same in all switches. */
  static void emit(Emission.Sink out) {
    var layer = new Layer.Pipeline();
    for (boolean leaving : List.of(false, true)) {
      emitStatefulOnly(leaving, out);
      var passed = Match.ALL.and(tried(leaving), true).and(Flag.PASSED, true);
      var actions =
          leaving
              ? List.of(clear(Flag.PASSED), load(Field.RULE_OUT, 0))
              : List.of(clear(Mark.TRIED_ENTERING), set(Mark.IF_KNOWN), load(Field.RULE, 0));
      out.flow(
          layer,
          Tables.answered(Flow.of(Tables.replies(leaving), ACCEPTED, passed, actions), leaving),
          Decision.answer(leaving ? RECEIVED : SENT));
    }
    var unconfirmed = Match.ALL.and(Mark.IF_KNOWN, true).and(Field.CT_STATE, TRACKED, TRACKED);
    out.flow(
        layer,
        Flow.of(Tables.replies(true), UNCONFIRMED, unconfirmed).because(DropCause.NO_CONNECTION),
        Decision.dropped(UNKNOWN));
    // The rules accept the segment as a request.
    out.flow(
        layer, Flow.of(trials(false), 30, Match.ALL.and(Flag.PASSED, true), clear(Flag.PASSED)));
    for (var family : Family.values()) {
      emitSegments(family, out);
    }
  }

  /** Stateless rules accept no replies, so a trial needs the way to connection tracking. */
  private static void emitStatefulOnly(boolean leaving, Emission.Sink out) {
    var layer = new Layer.Pipeline();
    var track = leaving ? Table.SWITCH_OUT_TRACK : Table.SWITCH_IN_TRACK;
    var reversed = Match.ALL.and(Flag.REVERSED, true);
    out.flow(
        layer,
        Tables.untracked(
            Flow.of(track, TrackBands.ON_TRIAL, reversed, set(Mark.TRACKABLE)), leaving));
    out.flow(
        layer,
        Flow.of(
            Tables.session(leaving),
            SessionBands.REFUSED_REVERSED.top(),
            ON_TRIAL.and(Mark.TRACKABLE, false)));
  }

  private static List<Action> asRequest(Family family, boolean leaving) {
    var actions = new ArrayList<>(List.of(clear(Mark.TRACKABLE)));
    actions.addAll(ReversedReplies.judged(family, HeaderOffsets.TCP, leaving));
    return actions;
  }

  /** No segment stores its connection. The answer of the client does, as a request. */
  private static void emitSegments(Family family, Emission.Sink out) {
    var layer = new Layer.Pipeline();
    var segments =
        family
            .packets()
            .and(Field.IP_PROTO, HeaderOffsets.TCP)
            .and(Field.IP_FRAG, Bits.ZERO, Bits.of(1))
            .and(Field.TCP_FLAGS, Bits.ZERO, SYN);
    out.flow(layer, Flow.of(trials(true), PickupBands.REPLIES, segments, asRequest(family, true)));
    var table = trials(false);
    out.flow(
        layer,
        Flow.of(
            table,
            10,
            segments.and(Mark.TRIED_ENTERING, false),
            set(Mark.TRIED_ENTERING),
            set(Flag.REVERSED),
            resubmit(Stage.SWITCH_ADMISSION),
            clear(Flag.REVERSED),
            resubmit(table)));
    out.flow(
        layer,
        Flow.of(table, 10, segments.and(Mark.TRIED_ENTERING, true), asRequest(family, false)));
  }
}
