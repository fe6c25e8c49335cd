package io.heddle.feature.acl;

import static io.heddle.framework.flow.Action.load;

import io.heddle.feature.acl.Acls.Stored;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.EgressTables.SessionBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.FilterTables.TrackBands;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Register;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.DropSamples;
import io.heddle.framework.pipeline.Transport;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Flows for connections. A connection is stored with the number of the rule that accepted it. The
 * current rules apply to all packets from the side that opened the connection. Packets from the
 * other side pass as long as the rule that accepted the connection exists; for the time after that,
 * see {@link ReversedReplies}.
 *
 * <p>The number is in the lowest 32 bits of the connection's label if the port's VM began the
 * connection, and otherwise in the next 32 bits.
 */
final class Sessions {
  // Priorities above those of all rules.
  private static final int WHOLE_LABEL = 65_400;
  static final int NEIGHBOURS = 65_000;
  private static final int INVALID = 64_900;
  private static final int PERSISTENT = 64_850;
  private static final int REPLIES = 64_800;
  static final int UNRULED_REPLIES = 64_750;
  private static final int OTHER_REPLIES = 64_700;
  private static final int REFUSED_ERRORS = 64_600;
  private static final int ERRORS = 64_500;

  private static final Bits RULE = Bits.ones(Integer.SIZE);

  /** The first of the label's bits that hold the label of the rule's row. */
  private static final int LABEL = 96;

  // Reasons of decisions that no rule makes, for traces.
  private static final String UNRULED = "reply in a connection that no access rule is about";
  static final String REFUSED_CONNECTION = "no access rule accepts the connection that it answers";
  private static final String NO_CONNECTION = "it belongs to no connection and cannot begin one";

  private Sessions() {}

  private static Match state(Match match, Set<ConnectionState> are, Set<ConnectionState> areNot) {
    int set = bits(are);
    return match.and(Field.CT_STATE, Bits.of(set), Bits.of(set | bits(areNot)));
  }

  private static int bits(Set<ConnectionState> states) {
    int bits = 0;
    for (var state : states) {
      bits |= state.bit();
    }
    return bits;
  }

  /**
   * The first of the label's bits that hold the number of the rule that accepted a connection.
   *
   * @param leaving whether the rule is for frames that leave a switch
   */
  static int position(boolean leaving) {
    return leaving ? Integer.SIZE : 0;
  }

  /** Restricts a match to connections that are stored with a number. */
  static Match storedWith(long rule, boolean leaving, Match match) {
    int position = position(leaving);
    return match.and(Field.CT_LABEL, Bits.of(rule).shiftLeft(position), RULE.shiftLeft(position));
  }

  /** Restricts a match to replies. */
  static Match replies(Match here) {
    return state(
        here,
        Set.of(ConnectionState.TRACKED, ConnectionState.ESTABLISHED, ConnectionState.REPLY),
        Set.of());
  }

  private static Match errors(Match here) {
    return state(
        here,
        Set.of(ConnectionState.TRACKED, ConnectionState.RELATED),
        Set.of(ConnectionState.NEW));
  }

  private static Action store(Action... writes) {
    return new Action.Ct(
        Action.Zone.In.REGISTER, true, Optional.empty(), Optional.empty(), List.of(writes));
  }

  /** Stores a connection with a number. */
  static Action store(boolean leaving, long number) {
    return store(load(Field.CT_LABEL, position(leaving), Integer.SIZE, number), Functions.STORED);
  }

  private static Action storeRule(boolean leaving, int label) {
    var rule = Tables.rule(leaving);
    return store(
        new Action.Move(rule, 0, Field.CT_LABEL, position(leaving), rule.width()),
        load(Field.CT_LABEL, LABEL, Integer.SIZE, Integer.toUnsignedLong(label)),
        Functions.STORED);
  }

  /** Accepts replies in connections that no rule is about. */
  static void emitAccepted(Match here, boolean leaving, Layer layer, Emission.Sink out) {
    emitReplies(here, leaving, Tables.NO_RULE, Decision.answer(UNRULED), layer, out);
    emitKept(here, leaving, Tables.NO_RULE, 0, layer, out);
  }

  /** Finds the numbers with which the connections of replies and ICMP errors are stored. */
  static void emit(Emission.Sink out) {
    for (boolean leaving : List.of(false, true)) {
      var table = Tables.replies(leaving);
      var first = Tables.first(leaving);
      out.flow(new Layer.Pipeline(), Tables.untracked(Flow.of(table, 0, Match.ALL), leaving));
      // No label has all bits, but megaflows then match the whole one. Some cards cannot match a
      // part.
      out.flow(
          new Layer.Pipeline(),
          Flow.of(first, WHOLE_LABEL, Match.ALL.and(Field.CT_LABEL, Field.CT_LABEL.all())));
      out.flow(
          new Layer.Pipeline(),
          Flow.of(table, 10, replies(Match.ALL), foundReply(leaving)).then(first));
      out.flow(
          new Layer.Pipeline(), Flow.of(table, 10, errors(Match.ALL), found(leaving)).then(first));
    }
  }

  /**
   * Copies the number and the group of functions from the connection of a reply; requests pass the
   * other way.
   */
  private static List<Action> found(boolean leaving) {
    var rule = Tables.rule(leaving);
    var number = new Action.Move(Field.CT_LABEL, position(!leaving), rule, 0, rule.width());
    return List.of(number, Functions.NONE, Functions.FOUND);
  }

  /** The same for replies, for which the port also vouches. */
  static List<Action> foundReply(boolean leaving) {
    var actions = new ArrayList<>(found(leaving));
    actions.add(MovedConnections.witnessed(leaving));
    return actions;
  }

  /** Accepts replies in connections that are stored with a number. */
  static void emitReplies(
      Match here, boolean leaving, long rule, Decision decision, Layer layer, Emission.Sink out) {
    var stored = replies(here).and(Tables.rule(leaving), rule);
    var replies = Flow.of(Tables.first(leaving), REPLIES, stored);
    out.flow(layer, Tables.answered(replies, leaving), decision);
  }

  /** Does not store a connection again with the same rule and label. */
  private static void emitKept(
      Match here, boolean leaving, long rule, int label, Layer layer, Emission.Sink out) {
    int position = position(leaving);
    var stored =
        Bits.of(rule)
            .shiftLeft(position)
            .or(Bits.of(Integer.toUnsignedLong(label)).shiftLeft(LABEL));
    var kept =
        Functions.without(
            here.and(Tables.rule(leaving), rule),
            stored,
            RULE.shiftLeft(position).or(RULE.shiftLeft(LABEL)));
    out.flow(layer, Flow.of(Tables.session(leaving), SessionBands.UNCHANGED, kept).proceed());
  }

  /**
   * Accepts replies in connections that a rule accepted, or all their packets if they persist.
   *
   * @param row the rule's row
   * @param label the label of the row, which can change without an effect on replies
   */
  static void emitRule(
      Match here, Stored rule, UUID row, int label, Layer layer, Emission.Sink out) {
    boolean leaving = rule.leaving();
    var reply = Decision.answer(row, "reply in a connection");
    emitReplies(here, !leaving, rule.number(), reply, layer, out);
    if (rule.persists()) {
      var established = Set.of(ConnectionState.TRACKED, ConnectionState.ESTABLISHED);
      var requests = state(here, established, Set.of(ConnectionState.REPLY));
      var stored = storedWith(rule.number(), leaving, requests);
      var flow = Flow.of(Tables.first(leaving), PERSISTENT, stored, Functions.FOUND);
      var decision = Decision.of(row, "its connection persists");
      out.flow(layer, Tables.passed(flow, leaving), decision);
    }
    emitKept(here, leaving, rule.number(), label, layer, out);
    var table = Tables.session(leaving);
    var decided = here.and(Tables.rule(leaving), rule.number());
    if (label != 0) {
      for (var family : Family.values()) {
        var tracked = state(family.of(decided), Set.of(ConnectionState.TRACKED), Set.of());
        out.flow(
            layer,
            Flow.of(table, SessionBands.LABELLED, tracked, storeRule(leaving, label)).proceed());
      }
    }
  }

  /** Drops refused packets. */
  static void emitDrops(
      Match here, boolean leaving, DropSamples drops, Layer layer, Emission.Sink out) {
    var refused = here.and(Tables.rule(leaving), Tables.REFUSED);
    var table = Tables.session(leaving);
    out.flow(layer, Flow.of(table, SessionBands.REFUSED, refused, drops.in(table)));
  }

  /** Emits what all connections of a switch need, in one direction. */
  static void emitSwitch(
      Match here,
      boolean leaving,
      boolean dropsInvalid,
      DropSamples drops,
      Layer layer,
      Emission.Sink out) {
    var first = Tables.first(leaving);
    if (dropsInvalid) {
      // A reversed reply is not judged by its own state.
      var invalid =
          state(
              here.and(Flag.REVERSED, false),
              Set.of(ConnectionState.TRACKED, ConnectionState.INVALID),
              Set.of());
      out.flow(
          layer,
          Flow.of(first, INVALID, MissedPackets.unexcused(invalid, leaving), drops.in(first)),
          Decision.dropped(NO_CONNECTION));
    }
    out.flow(
        layer,
        Flow.of(first, OTHER_REPLIES, replies(here), drops.in(first)),
        Decision.dropped(REFUSED_CONNECTION));
    var errors = errors(here);
    // Either side of a connection may report an error.
    for (boolean to : List.of(false, true)) {
      int priority = to ? REFUSED_ERRORS : REFUSED_ERRORS + 1;
      out.flow(
          layer,
          Flow.of(first, priority, storedWith(Tables.REFUSED, to, errors)),
          Decision.dropped(REFUSED_CONNECTION));
    }
    out.flow(
        layer,
        Tables.answered(Flow.of(first, ERRORS, errors), leaving),
        Decision.answer("related to a connection"));
    emitStoring(here, leaving, drops, layer, out);
  }

  /**
   * Finds the connections of packets.
   *
   * @param balances whether clients must see the address of a service instead of its back end's
   */
  static void emitTracking(
      Match here, boolean leaving, boolean balances, Layer layer, Emission.Sink out) {
    var table = leaving ? Table.SWITCH_OUT_TRACK : Table.SWITCH_IN_TRACK;
    var untracked = here.and(Field.FLAGS, Bits.ZERO, Register.ZONE.bits());
    // Floods have no look-ups to spare, so packets without a connection skip the next table.
    out.flow(layer, Tables.untracked(Flow.of(table, TrackBands.WITHOUT_ZONE, untracked), leaving));
    out.flow(layer, Tables.untracked(Flow.of(table, TrackBands.OTHERS, here), leaving));

    for (int type = 133; type <= 136; type++) {
      var neighbours = Family.IPV6.of(here).and(Field.IP_PROTO, 58).and(Field.ICMPV6_TYPE, type);
      out.flow(layer, Tables.untracked(Flow.of(table, TrackBands.NEIGHBOURS, neighbours), leaving));
    }
    var track = Transport.track(Tables.replies(leaving), leaving && balances);
    for (var family : Family.values()) {
      var unicast = family.of(here).and(Field.ETH_DST, Bits.ZERO, Bits.of(0x0100_0000_0000L));
      out.flow(layer, Flow.of(table, TrackBands.TRACKED, unicast, track));
    }
  }

  /** Ends the connections of translated requests that a rule refuses before the load balancers. */
  static void emitRefusedRequests(Match here, DropSamples drops, Layer layer, Emission.Sink out) {
    var table = Table.SWITCH_IN_SESSION;
    var begun =
        state(
            here.and(Flag.BACKEND_STACKED, true),
            Set.of(ConnectionState.TRACKED, ConnectionState.ESTABLISHED),
            Set.of());
    for (var transport : Transport.ALL) {
      var end = new ArrayList<>(drops.in(table));
      end.addAll(transport.toBackend());
      end.add(store(false, Tables.REFUSED));
      out.flow(layer, Flow.of(table, SessionBands.ENDING.plus(1), transport.of(begun), end));
    }
  }

  private static void emitStoring(
      Match here, boolean leaving, DropSamples drops, Layer layer, Emission.Sink out) {
    var table = Tables.session(leaving);
    var refused = here.and(Tables.rule(leaving), Tables.REFUSED);
    out.flow(
        layer,
        Flow.of(
            table,
            SessionBands.ENDING.top(),
            storedWith(Tables.REFUSED, leaving, refused),
            drops.in(table)));
    var begun = Set.of(ConnectionState.TRACKED, ConnectionState.ESTABLISHED);
    var valid = Set.of(ConnectionState.TRACKED);
    for (var family : Family.values()) {
      var end = new ArrayList<>(drops.in(table));
      end.add(store(leaving, Tables.REFUSED));
      out.flow(
          layer,
          Flow.of(table, SessionBands.ENDING, state(family.of(refused), begun, Set.of()), end));
      var accepted = state(family.of(here), valid, Set.of(ConnectionState.INVALID));
      out.flow(
          layer, Flow.of(table, SessionBands.ACCEPTED, accepted, storeRule(leaving, 0)).proceed());
    }
  }
}
