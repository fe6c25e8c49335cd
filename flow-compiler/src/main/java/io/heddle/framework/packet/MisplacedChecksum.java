package io.heddle.framework.packet;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;

/**
 * A fault of Open vSwitch's userspace datapath. When it translates an address of an ICMPv6 error,
 * it updates the checksum of a TCP or UDP header, which the error does not have. At that place is
 * the MTU in "packet too big", or the beginning of the quoted packet's source address.
 */
public final class MisplacedChecksum {
  private static final int TCP_CHECKSUM = 16;
  private static final int UDP_CHECKSUM = 6;

  /** Length of an IPv6 address. */
  private static final int BYTES = 16;

  private MisplacedChecksum() {}

  /**
   * Returns the error with another address, and this fault.
   *
   * @param protocol that of the connection
   */
  public static Packet translate(Packet error, Field address, Bits to, int protocol) {
    var before = error.get(address).orElseThrow();
    var changed = error.with(address, to);
    int place =
        switch (protocol) {
          case HeaderOffsets.TCP -> TCP_CHECKSUM;
          case HeaderOffsets.UDP -> UDP_CHECKSUM;
          default -> 0;
        };
    int at = error.headers().l4() + place;
    if (error.headers().etherType() != HeaderOffsets.IPV6
        || place == 0
        || at + 2 > error.headers().length()) {
      return changed;
    }
    var frame = changed.bytes();
    boolean none = protocol == HeaderOffsets.UDP && HeaderOffsets.word(frame, at) == 0;
    if (!none) {
      QuotedPacket.adjust(frame, at, QuotedPacket.change(before.bytes(BYTES), 0, to.bytes(BYTES)));
    }
    return Packet.corrected(frame);
  }
}
