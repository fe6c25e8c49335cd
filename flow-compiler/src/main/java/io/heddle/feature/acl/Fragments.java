package io.heddle.feature.acl;

import static io.heddle.framework.flow.Action.load;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.EgressTables.SessionBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.StatefulActions.Learn;
import io.heddle.framework.flow.StatefulActions.Spec;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import java.util.List;

/**
 * Flows for fragments in switches that track connections. Rules decide about the first fragment of
 * a datagram, which has the ports. The others follow it: Open vSwitch holds all fragments until
 * they have been stored with their connection, and a refused one never is.
 *
 * <p>Open vSwitch treats all fragments as the last one that it stores. So all are stored with the
 * same number, which is not that of a rule. The switch learns the rule from the first fragment
 * instead, in a flow for the replies. The Linux kernel's datapath assembles datagrams before their
 * rules, so its fragments need none of these flows.
 */
final class Fragments {
  /** Number in place of a rule's for connections whose last datagram had fragments. */
  static final long NUMBER = 2;

  /**
   * The number of such connections of which one host knows the rule, for each IP version and
   * direction. The replies of others pass until a datagram without fragments follows.
   */
  private static final int CONNECTIONS = 10_000;

  /** Seconds without a reply after which the rule is forgotten. UDP connections end earlier. */
  private static final int IDLE = 300;

  /** The same for TCP connections, which last longer. */
  private static final int IDLE_TCP = 3_600;

  private static final int TCP = 6;

  // Priority among the flows for sessions, above those of all rules.
  private static final int LATER = 64_400;

  private static final Priority ENDED = SessionBands.FRAGMENTS.plus(10);
  private static final Priority REFUSED = SessionBands.FRAGMENTS.plus(5);
  private static final Priority FIRST = SessionBands.FRAGMENTS.plus(2);
  private static final Priority ACCEPTED = SessionBands.FRAGMENTS;

  private static final Bits FRAGMENT = Bits.of(1);
  private static final Bits NOT_FIRST = Bits.of(2);

  private Fragments() {}

  /**
   * Emits what the fragments of one switch need.
   *
   * @param passes whether fragments that enter the switch pass Qos rules or load balancers
   */
  static void emit(Match here, boolean leaving, boolean passes, Layer layer, Emission.Sink out) {
    var decision = Decision.without("fragment that follows the first one of its datagram");
    for (var family : Family.values()) {
      var later =
          state(family.of(here), ConnectionState.TRACKED).and(Field.IP_FRAG, NOT_FIRST, NOT_FIRST);
      var follows =
          Flow.of(Tables.first(leaving), LATER, later, load(Tables.rule(leaving), NUMBER));
      if (leaving) {
        out.flow(layer, follows.then(Table.SWITCH_OUT_SESSION), decision);
      } else if (passes) {
        out.flow(layer, follows.then(Stage.QOS), decision);
        out.flow(
            layer, Flow.of(Table.SWITCH_IN_AFTER_LB, LATER, later).then(Stage.SESSIONS), decision);
      } else {
        out.flow(layer, follows.then(Stage.SESSIONS), decision);
      }
    }
    var reply = Decision.answer("reply in a connection whose last datagram had fragments");
    Sessions.emitReplies(here, leaving, NUMBER, reply, layer, out);
  }

  /** Emits what is the same in all switches. */
  static void emit(Emission.Sink out) {
    for (boolean leaving : List.of(false, true)) {
      for (var family : Family.values()) {
        emitStoring(leaving, family, out);
        emitSearch(leaving, family, out);
      }
    }
  }

  private static void emitStoring(boolean leaving, Family family, Emission.Sink out) {
    var layer = new Layer.Pipeline();
    var table = Tables.session(leaving);
    var fragment =
        state(family.packets(), ConnectionState.TRACKED).and(Field.IP_FRAG, FRAGMENT, FRAGMENT);
    var store = Sessions.store(leaving, NUMBER);
    out.flow(layer, Flow.of(table, REFUSED, fragment.and(Tables.rule(leaving), Tables.REFUSED)));
    out.flow(layer, Flow.of(table, ACCEPTED, fragment, store).proceed());
    for (boolean tcp : List.of(false, true)) {
      var packets = tcp ? family.packets().and(Field.IP_PROTO, TCP) : family.packets();
      var first = packets.and(Field.IP_FRAG, FRAGMENT, FRAGMENT.or(NOT_FIRST));
      var learn = learn(leaving, family, tcp ? IDLE_TCP : IDLE);
      int more = tcp ? 1 : 0;
      var accepted = state(first, ConnectionState.TRACKED);
      out.flow(layer, Flow.of(table, FIRST.plus(more), accepted, learn, store).proceed());
      // A refused packet ends its connection.
      var begun = state(first, ConnectionState.TRACKED, ConnectionState.ESTABLISHED);
      var refused = begun.and(Tables.rule(leaving), Tables.REFUSED);
      out.flow(layer, Flow.of(table, ENDED.plus(more), refused, learn));
    }
  }

  /** Restricts a match to valid packets with these states. */
  private static Match state(Match match, ConnectionState... are) {
    var bits = Bits.of(List.of(are).stream().mapToInt(ConnectionState::bit).sum());
    var checked = bits.or(Bits.of(ConnectionState.INVALID.bit()));
    return match.and(Field.CT_STATE, bits, checked);
  }

  /**
   * Learns the number of the rule that decided. A connection is found by its first packet, because
   * load balancers may have changed the addresses of this one.
   */
  private static Action learn(boolean leaving, Family family, int idle) {
    boolean ipv4 = family == Family.IPV4;
    var source = ipv4 ? Field.CT_IPV4_SRC : Field.CT_IPV6_SRC;
    var destination = ipv4 ? Field.CT_IPV4_DST : Field.CT_IPV6_DST;
    int established = ConnectionState.ESTABLISHED.bit();
    var specs =
        List.<Spec>of(
            new Spec.MatchValue(
                family.packets().get(Field.ETH_TYPE).orElseThrow().value(), Field.ETH_TYPE),
            new Spec.MatchValue(Bits.of(established), Field.CT_STATE, 2),
            same(Field.CT_ZONE),
            same(Field.CT_PROTO),
            same(source),
            same(destination),
            same(Field.CT_PORT_SRC),
            same(Field.CT_PORT_DST),
            new Spec.LoadField(Tables.rule(leaving), Tables.rule(!leaving)));
    return new Learn(Tables.fragmented(!leaving), 1, 0, idle, CONNECTIONS, specs, 0);
  }

  private static Spec same(Field field) {
    return new Spec.MatchField(field, field);
  }

  /** Later fragments of a reply pass with its first one, because they may lack the ports. */
  private static void emitSearch(boolean leaving, Family family, Emission.Sink out) {
    var replies = Sessions.replies(family.packets()).and(Field.IP_FRAG, Bits.ZERO, NOT_FIRST);
    var stored = Sessions.storedWith(NUMBER, !leaving, replies);
    var search =
        Flow.of(Tables.replies(leaving), 20, stored, Action.resubmit(Tables.fragmented(leaving)));
    out.flow(
        new Layer.Pipeline(),
        Tables.copying(search, Sessions.foundReply(leaving)).then(Tables.first(leaving)));
  }
}
