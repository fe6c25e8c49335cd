package io.heddle.feature.multicast;

import io.heddle.feature.multicast.Snooping.Queries;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import io.heddle.model.net.Address;
import java.nio.ByteBuffer;
import java.util.List;

/** General queries: questions for all groups, of IGMPv3 (RFC 3376) and MLDv2 (RFC 3810). */
final class QueryFrames {
  private static final long ALL_HOSTS_MAC = 0x0100_5e00_0001L;
  private static final long ALL_NODES_MAC = 0x3333_0000_0001L;

  private static final int IGMP_LENGTH = 12;
  private static final int MLD_LENGTH = 28;

  /** IPv4 header with the option Router Alert, which both protocols require (RFC 2113). */
  private static final int IPV4_HEADER = 24;

  private static final int ROUTER_ALERT_IPV4 = 0x9404_0000;

  /** Hop-by-hop header with the same option for MLD (RFC 2711), before an ICMPv6 message. */
  private static final long ROUTER_ALERT_IPV6 = 0x3a00_0502_0000_0100L;

  /** Class of service of network control (RFC 3376 section 4). */
  private static final int CONTROL = 0xc0;

  /** How often hosts repeat reports about changes, since one may be lost. */
  private static final int ROBUSTNESS = 2;

  private QueryFrames() {}

  static List<Packet> of(Queries queries) {
    return queries.sources().stream()
        .map(from -> from.isIpv4() ? igmp(from, queries) : mld(from, queries))
        .toList();
  }

  private static Packet igmp(Address from, Queries queries) {
    var frame = frame(ALL_HOSTS_MAC, queries, HeaderOffsets.IPV4, IPV4_HEADER + IGMP_LENGTH);
    frame.put((byte) 0x46).put((byte) CONTROL).putShort((short) (IPV4_HEADER + IGMP_LENGTH));
    frame.putInt(0).put((byte) 1).put((byte) HeaderOffsets.IGMP).putShort((short) 0);
    frame
        .put(Bits.of(from).bytes(4))
        .put(Bits.of(Groups.ALL_HOSTS).bytes(4))
        .putInt(ROUTER_ALERT_IPV4);
    // The response time is in tenths of seconds.
    frame.put((byte) 0x11).put((byte) (10 * queries.maxResponse())).putShort((short) 0).putInt(0);
    return Packet.corrected(putEnd(frame, queries));
  }

  private static Packet mld(Address from, Queries queries) {
    int length = Long.BYTES + MLD_LENGTH;
    var frame =
        frame(ALL_NODES_MAC, queries, HeaderOffsets.IPV6, HeaderOffsets.IPV6_HEADER + length);
    frame.putInt(6 << 28).putShort((short) length).put((byte) 0).put((byte) 1);
    frame.put(Bits.of(from).bytes(16)).put(Bits.of(Groups.ALL_NODES).bytes(16));
    frame.putLong(ROUTER_ALERT_IPV6);
    // The response time is in milliseconds.
    frame.put((byte) 130).put((byte) 0).putShort((short) 0);
    frame.putShort((short) (1000 * queries.maxResponse())).putShort((short) 0);
    frame.putLong(0).putLong(0);
    return Packet.corrected(putEnd(frame, queries));
  }

  private static ByteBuffer frame(long to, Queries queries, int type, int length) {
    var frame = ByteBuffer.allocate(HeaderOffsets.ETHERNET + length);
    frame.put(Bits.of(to).bytes(6)).put(Bits.of(queries.mac()).bytes(6));
    return frame.putShort((short) type);
  }

  /** The end that both protocols have in common. It names no sources. */
  private static ByteBuffer putEnd(ByteBuffer frame, Queries queries) {
    int interval = encoded((int) queries.interval().toSeconds());
    return frame.put((byte) ROBUSTNESS).put((byte) interval).putShort((short) 0);
  }

  /**
   * The interval between queries in 8 bits: seconds up to 127, then a mantissa of 4 bits and an
   * exponent (RFC 3376 section 4.1.7).
   */
  static int encoded(int seconds) {
    if (seconds < 128) {
      return seconds;
    }
    int exponent = Math.max(0, Integer.SIZE - Integer.numberOfLeadingZeros(seconds) - 8);
    return 0x80 | exponent << 4 | (seconds >> (exponent + 3) & 0xf);
  }
}
