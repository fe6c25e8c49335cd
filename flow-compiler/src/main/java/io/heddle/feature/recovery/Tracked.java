package io.heddle.feature.recovery;

import static io.heddle.framework.flow.Action.load;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.pipeline.Transport;
import io.heddle.framework.topology.Endpoint;
import java.util.ArrayList;
import java.util.List;

/** Matches and actions for the connections of packets. */
final class Tracked {
  static final Match NO_SYN = Match.ALL.and(Field.TCP_FLAGS, Bits.ZERO, Bits.of(0x02));

  private Tracked() {}

  /** Matches packets in a state, or those that are not in it. */
  static Match is(ConnectionState state, boolean present) {
    var bit = Bits.of(state.bit());
    return Match.ALL.and(Field.CT_STATE, present ? bit : Bits.ZERO, bit);
  }

  /** Matches tracked packets in a state. */
  static Match in(ConnectionState state) {
    return is(ConnectionState.TRACKED, true).and(is(state, true));
  }

  /** Matches tracked packets that are not in a state. */
  static Match notIn(ConnectionState state) {
    return is(ConnectionState.TRACKED, true).and(is(state, false));
  }

  /** Restricts a match to whole TCP segments that begin no connection. */
  static Match laterSegments(Family family, Match packets) {
    return whole(tcp(family), packets).and(NO_SYN);
  }

  /** Restricts a match, which may name the protocol already, to its packets without fragments. */
  static Match whole(Transport transport, Match packets) {
    return transport.whole(Match.ALL).intersection(packets).orElseThrow();
  }

  static Transport tcp(Family family) {
    return of(family).get(0);
  }

  /** TCP and UDP. */
  static List<Transport> of(Family family) {
    return Transport.ALL.stream().filter(one -> one.family() == family).toList();
  }

  /** Restricts a match to echo replies without fragments. */
  static Match echoReplies(Family family, Match packets) {
    var whole = family.of(packets).and(Field.IP_FRAG, Bits.ZERO, Bits.of(HeaderOffsets.FRAGMENT));
    return family == Family.IPV4
        ? whole.and(Field.IP_PROTO, HeaderOffsets.ICMP).and(Field.ICMPV4_TYPE, 0)
        : whole.and(Field.IP_PROTO, HeaderOffsets.ICMPV6).and(Field.ICMPV6_TYPE, 129);
  }

  /** Gives a packet another address, and another port unless that of the endpoint is 0. */
  static List<Action> rewrite(Endpoint to, boolean source) {
    var family = Family.of(to.ip());
    var address = source ? family.source() : family.destination();
    var actions = new ArrayList<>(Action.loadWide(address, Bits.of(to.ip())));
    if (to.port() != 0) {
      actions.add(load(source ? Field.TCP_SRC : Field.TCP_DST, to.port()));
    }
    return actions;
  }

  /** Restricts a match to the whole TCP segments from or to an endpoint. */
  static Match with(Endpoint end, boolean source, Match packets) {
    var family = Family.of(end.ip());
    var all =
        whole(
            tcp(family), packets.andIp(source ? family.source() : family.destination(), end.ip()));
    return end.port() == 0 ? all : all.and(source ? Field.TCP_SRC : Field.TCP_DST, end.port());
  }
}
