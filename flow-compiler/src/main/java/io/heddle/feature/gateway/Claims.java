package io.heddle.feature.gateway;

import static io.heddle.framework.flow.Action.load;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.topology.Topology.Port;

/**
 * Destination MAC addresses of the frames with which a gateway announces a router's port to the
 * physical network and to other gateways. They are locally administered addresses that no port has.
 * They contain the keys of the router's switch port and of the gateway.
 */
final class Claims {
  static final long PREFIX = 0x0afe_4000_0000L;
  static final long PREFIX_BITS = 0xffff_f000_0000L;
  private static final int GATEWAY_BITS = 13;

  private static final int UDP = 17;

  /** RFC 5881 section 4. */
  private static final int BFD = 3784;

  /**
   * Addresses a frame to 224.0.0.254, which is for experiments (RFC 4727). A host may route all
   * frames of its provider bridge, whatever their MAC address, but it forwards no packet to a
   * link-local group.
   */
  static final Action UNROUTABLE = load(Field.IPV4_DST, 0xe000_00feL);

  private Claims() {}

  static long of(int port, int gateway) {
    return PREFIX | (long) port << GATEWAY_BITS | gateway;
  }

  /** Matches the frames of all gateways for one port. */
  static Match about(Port at) {
    var mask = Field.ETH_DST.all().and(Bits.ones(GATEWAY_BITS).not());
    return heartbeats(Match.of(Field.DATAPATH, at.datapath()))
        .and(Field.ETH_DST, Bits.of(of(at.key(), 0)), mask);
  }

  /** Makes a frame one of this gateway, for the same port. */
  static Action adopt(int gateway) {
    return load(Field.ETH_DST, 0, GATEWAY_BITS, gateway);
  }

  /** Restricts a match to BFD packets, from which gateways make all of their own frames. */
  static Match heartbeats(Match frames) {
    return Family.IPV4.of(frames).and(Field.IP_PROTO, UDP).and(Field.UDP_DST, BFD);
  }

  /** Matches the frames of a gateway for all its ports. */
  static Match by(int gateway) {
    var mask = Bits.of(PREFIX_BITS).or(Bits.ones(GATEWAY_BITS));
    return Match.ALL.and(Field.ETH_DST, Bits.of(PREFIX | gateway), mask);
  }
}
