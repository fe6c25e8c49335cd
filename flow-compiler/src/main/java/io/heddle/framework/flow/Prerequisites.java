package io.heddle.framework.flow;

import java.util.EnumSet;

/**
 * Conditions that a flow must match before it can match, read or write a header field: the packets
 * must have that header. Open vSwitch refuses other flows (ovs-fields(7), "Prerequisites").
 */
public final class Prerequisites {
  private static final int ARP = 0x0806;
  private static final int RARP = 0x8035;
  private static final int IPV4 = 0x0800;
  private static final int IPV6 = 0x86dd;
  private static final int ICMP = 1;
  private static final int TCP = 6;
  private static final int UDP = 17;
  private static final int ICMPV6 = 58;
  private static final int SCTP = 132;
  private static final int NEIGHBOUR_SOLICITATION = 135;
  private static final int NEIGHBOUR_ADVERTISEMENT = 136;

  /** States that only packets with a connection have. */
  private static final Bits VALID =
      Bits.of(
          EnumSet.complementOf(EnumSet.of(ConnectionState.TRACKED, ConnectionState.INVALID))
              .stream()
              .mapToInt(ConnectionState::bit)
              .sum());

  private Prerequisites() {}

  public static boolean met(Field field, Match match) {
    return switch (field) {
      case CT_PROTO, CT_PORT_SRC, CT_PORT_DST -> tracked(match);
      case CT_IPV4_SRC, CT_IPV4_DST -> tracked(match) && type(match, IPV4);
      case CT_IPV6_SRC, CT_IPV6_DST -> tracked(match) && type(match, IPV6);
      case ARP_OP, ARP_SPA, ARP_TPA, ARP_SHA, ARP_THA -> type(match, ARP, RARP);
      case IP_DSCP, IP_ECN, IP_PROTO, IP_TTL, IP_FRAG -> type(match, IPV4, IPV6);
      case IPV4_SRC, IPV4_DST -> type(match, IPV4);
      case IPV6_SRC, IPV6_DST, IPV6_LABEL -> type(match, IPV6);
      case TCP_SRC, TCP_DST, TCP_FLAGS -> transport(match, TCP);
      case UDP_SRC, UDP_DST -> transport(match, UDP);
      case SCTP_SRC, SCTP_DST -> transport(match, SCTP);
      case ICMPV4_TYPE, ICMPV4_CODE -> type(match, IPV4) && transport(match, ICMP);
      case ICMPV6_TYPE, ICMPV6_CODE -> icmpv6(match);
      case ND_TARGET, ND_RESERVED, ND_OPTIONS_TYPE ->
          neighbour(match, NEIGHBOUR_SOLICITATION, NEIGHBOUR_ADVERTISEMENT);
      case ND_SLL -> neighbour(match, NEIGHBOUR_SOLICITATION);
      case ND_TLL -> neighbour(match, NEIGHBOUR_ADVERTISEMENT);
      default -> true;
    };
  }

  /** Whether all packets belong to a connection, or begin one. */
  private static boolean tracked(Match match) {
    var state = match.get(Field.CT_STATE).orElse(new Match.Masked(Bits.ZERO, Bits.ZERO));
    var invalid = Bits.of(ConnectionState.INVALID.bit());
    return state.value().overlaps(VALID)
        || (state.value().overlaps(Bits.of(ConnectionState.TRACKED.bit()))
            && state.mask().overlaps(invalid)
            && !state.value().overlaps(invalid));
  }

  private static boolean type(Match match, int type) {
    return match.requires(Field.ETH_TYPE, type);
  }

  private static boolean type(Match match, int one, int other) {
    return type(match, one) || type(match, other);
  }

  private static boolean transport(Match match, int protocol) {
    return type(match, IPV4, IPV6) && match.requires(Field.IP_PROTO, protocol);
  }

  private static boolean icmpv6(Match match) {
    return type(match, IPV6) && transport(match, ICMPV6);
  }

  /**
   * The ICMPv6 code is 0 in all neighbour discovery messages, so a match without a code is
   * sufficient.
   */
  private static boolean neighbour(Match match, int... types) {
    boolean anyCode = match.get(Field.ICMPV6_CODE).isEmpty();
    return icmpv6(match)
        && matches(match, Field.ICMPV6_TYPE, types)
        && (anyCode || matches(match, Field.ICMPV6_CODE, 0));
  }

  /** Whether the match requires one of the values. */
  private static boolean matches(Match match, Field field, int... values) {
    for (int value : values) {
      if (match.requires(field, value)) {
        return true;
      }
    }
    return false;
  }
}
