package io.heddle.feature.acl;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.move;

import io.heddle.feature.acl.Filters.Filter;
import io.heddle.feature.acl.Filters.Trait;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.ControlTables.ControlBands;
import io.heddle.framework.flow.EgressTables.ExitBands;
import io.heddle.framework.flow.EgressTables.SessionBands;
import io.heddle.framework.flow.EgressTables.StatelessBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.FilterTables.QosBands;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.SwitchInTables.AdmissionBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.pipeline.Zones;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.rule.RuleSet;
import java.util.ArrayList;
import java.util.List;

/**
 * Lets a connection continue whose rule is gone, if the current rules accept it. The next request
 * would show that, but a client that only receives sends none. So a reply has its addresses and
 * ports swapped, passes the rules for requests, and is restored. The connection stays as it is,
 * because it may have been translated.
 */
final class ReversedReplies {
  /** Priority above those of all other flows in the tables of rules. */
  private static final int FIRST = 65_300;

  private static final String ACCEPTED =
      "reply in a connection whose rule is gone, but that the current rules accept";

  private static final Match REVERSED = Match.ALL.and(Flag.REVERSED, true);

  private record Protocol(int number, Field source, Field destination) {}

  private static final List<Protocol> PROTOCOLS =
      List.of(
          new Protocol(HeaderOffsets.TCP, Field.TCP_SRC, Field.TCP_DST),
          new Protocol(HeaderOffsets.UDP, Field.UDP_SRC, Field.UDP_DST),
          new Protocol(HeaderOffsets.SCTP, Field.SCTP_SRC, Field.SCTP_DST));

  /** Applies the rules for packets that the reply's receiver sends. */
  private static final List<Action> AS_SENT =
      List.of(
          move(Field.INPORT, Field.SAVED_INPORT),
          move(Field.OUTPORT, Field.INPORT),
          Action.resubmit(Stage.SWITCH_ADMISSION),
          move(Field.SAVED_INPORT, Field.INPORT));

  /**
   * Applies the rules for packets that its sender receives. They find the client by its address.
   */
  private static final List<Action> AS_RECEIVED =
      List.of(
          move(Field.INPORT, Field.OUTPORT),
          load(Field.INPORT, 0),
          Action.resubmit(Stage.EGRESS),
          move(Field.OUTPORT, Field.INPORT),
          load(Field.OUTPORT, 0));

  private ReversedReplies() {}

  /** Emits what is the same in all switches. */
  static void emit(Emission.Sink out) {
    for (boolean leaving : List.of(false, true)) {
      emitReversal(leaving, out);
      emitRequest(leaving, out);
      emitVerdict(leaving, out);
    }
    var layer = new Layer.Pipeline();
    out.flow(
        layer,
        Flow.of(Table.SWITCH_IN_ADMISSION, AdmissionBands.REVERSED, REVERSED).then(Stage.FILTER));
    out.flow(
        layer,
        Flow.of(Table.PHYSICAL_OUT, ExitBands.REVERSED, REVERSED).then(Table.SWITCH_OUT_SENDER));
    out.flow(
        layer,
        Flow.of(Table.SWITCH_IN_QOS, QosBands.REVERSED, REVERSED).then(Stage.FILTER_AFTER_LB));
    // No reversed reply leaves the rules in another way.
    for (var table :
        List.of(Table.SWITCH_IN_HAIRPIN, Table.SWITCH_IN_NEIGHBOURS, Table.SWITCH_OUT_FUNCTION)) {
      out.flow(layer, Flow.of(table, AdmissionBands.REVERSED, REVERSED));
    }
    // The client has not sent this packet, so it needs no answer.
    out.flow(
        layer,
        Flow.of(
            Table.CONTROL,
            ControlBands.REVERSED,
            REVERSED.and(Field.PUNT, Punt.REJECTED.number())));
  }

  /**
   * Refuses replies that do not show what the rules of a switch may ask about their requests.
   *
   * @param physical whether the switch has a physical network
   */
  static void emitSwitch(
      Filter filter, boolean physical, Match here, Layer layer, Emission.Sink out) {
    var traits = filter.traits();
    var reversed = here.and(REVERSED);

    boolean inport = traits.contains(Trait.INPORT);
    if (inport && (physical || traits.contains(Trait.FUNCTIONS))) {
      // Requests may come by another port than that of their sender.
      out.flow(
          layer, Flow.of(Table.SWITCH_OUT_STATELESS, StatelessBands.REFUSED_REVERSED, reversed));
    } else if (inport) {
      // No VM or router of the switch has the client's address.
      var unknown = reversed.and(Field.INPORT, 0);
      out.flow(
          layer, Flow.of(Table.SWITCH_OUT_STATELESS, StatelessBands.REFUSED_REVERSED, unknown));
    }
    if (filter.has(Need.SERVICES) && filter.tiers(RuleSet.BALANCED) > 0) {
      // The address of a service has replaced that of its back end.
      var mark = Bits.of(1 << Zones.BALANCED_BIT);
      var translated = Sessions.replies(here).and(Field.CT_MARK, mark, mark);
      out.flow(
          layer,
          Flow.of(Tables.first(true), Sessions.UNRULED_REPLIES + 2, translated),
          Decision.dropped(Sessions.REFUSED_CONNECTION));
    }
  }

  /**
   * @param leaving whether the replies leave the switch
   */
  private static void emitReversal(boolean leaving, Emission.Sink out) {
    var layer = new Layer.Pipeline();
    var table = Tables.first(leaving);
    var replies = Sessions.replies(Match.ALL);
    // A request was refused, or none has passed the port the other way.
    for (long number : List.of(Tables.REFUSED, 0L)) {
      out.flow(
          layer,
          Flow.of(table, Sessions.UNRULED_REPLIES + 1, replies.and(Tables.rule(leaving), number)),
          Decision.dropped(Sessions.REFUSED_CONNECTION));
    }
    for (var family : Family.values()) {
      for (var protocol : PROTOCOLS) {
        var whole =
            family
                .of(replies.and(Flag.REVERSED, false))
                .and(Field.IP_PROTO, protocol.number())
                .and(Field.IP_FRAG, Bits.ZERO, Bits.of(1));
        var actions = new ArrayList<>(List.of(Action.ctClear()));
        actions.addAll(judged(family, protocol.number(), leaving));
        actions.add(load(Tables.rule(leaving), Tables.REFUSED));
        out.flow(
            layer,
            Flow.of(table, Sessions.UNRULED_REPLIES, whole, actions).then(verdicts(leaving)));
      }
    }
  }

  /** Judges a reply as a request and restores it. It then has {@link Flag#PASSED} if accepted. */
  static List<Action> judged(Family family, int number, boolean leaving) {
    var protocol = PROTOCOLS.stream().filter(one -> one.number() == number).findAny().orElseThrow();
    var actions = new ArrayList<>(List.of(Action.set(Flag.REVERSED)));
    actions.addAll(reversed(family, protocol));
    actions.addAll(leaving ? AS_SENT : AS_RECEIVED);
    actions.addAll(reversed(family, protocol));
    actions.add(Action.clear(Flag.REVERSED));
    return actions;
  }

  private static List<Action> reversed(Family family, Protocol protocol) {
    var actions = new ArrayList<Action>();
    actions.addAll(swapped(Field.ETH_SRC, Field.ETH_DST));
    actions.addAll(swapped(family.source(), family.destination()));
    actions.addAll(swapped(protocol.source(), protocol.destination()));
    return actions;
  }

  private static List<Action> swapped(Field one, Field other) {
    return List.of(
        new Action.Move(one, 0, Field.SWAP, 0, one.width()),
        move(other, one),
        new Action.Move(Field.SWAP, 0, other, 0, one.width()));
  }

  /**
   * Applies the rules without connection tracking, which would refuse the sequence numbers of TCP.
   * Then the packet returns to the flow that reversed it.
   *
   * @param leaving whether the requests leave the switch
   */
  private static void emitRequest(boolean leaving, Emission.Sink out) {
    var layer = new Layer.Pipeline();
    var untracked = REVERSED.and(Field.CT_STATE, Bits.ZERO, Bits.of(ConnectionState.TRACKED.bit()));
    out.flow(
        layer,
        Tables.untracked(
            Flow.of(Tables.stateless(leaving), StatelessBands.REVERSED, untracked), leaving));
    var table = Tables.session(leaving);
    out.flow(
        layer,
        Flow.of(
            table,
            SessionBands.REFUSED_REVERSED,
            REVERSED.and(Tables.rule(leaving), Tables.REFUSED)));
    out.flow(layer, Flow.of(table, SessionBands.REVERSED, REVERSED, Action.set(Flag.PASSED)));
  }

  /**
   * The table that replies reach after they are restored. No other packets have the number {@link
   * Tables#REFUSED} or {@link Flag#PASSED} there.
   */
  private static Table verdicts(boolean leaving) {
    return Tables.tiers(leaving ? RuleSet.LEAVING : RuleSet.ENTERING).get(1);
  }

  private static void emitVerdict(boolean leaving, Emission.Sink out) {
    var layer = new Layer.Pipeline();
    var restored = Match.of(Tables.rule(leaving), Tables.REFUSED);
    var cleared = leaving ? List.of(Action.clear(Flag.PASSED)) : List.<Action>of();
    var accepted = Flow.of(verdicts(leaving), FIRST + 1, Match.ALL.and(Flag.PASSED, true), cleared);
    out.flow(layer, Tables.answered(accepted, leaving), Decision.answer(ACCEPTED));
    out.flow(
        layer,
        Flow.of(verdicts(leaving), FIRST, restored),
        Decision.dropped(Sessions.REFUSED_CONNECTION));
  }
}
