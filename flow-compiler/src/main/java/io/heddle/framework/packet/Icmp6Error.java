package io.heddle.framework.packet;

import java.util.Arrays;
import java.util.Optional;

/** ICMPv6 errors (RFC 4443 section 3). */
public final class Icmp6Error {
  /**
   * Maximum length of an error in bytes, the minimum MTU of IPv6. The original packet is quoted up
   * to this length.
   */
  static final int LONGEST = 1280;

  private static final int HEADER = 8;
  private static final int PACKET_TOO_BIG = 2;

  /** Lower types are errors. */
  private static final int FIRST_INFORMATION = 128;

  private static final int REDIRECT = 137;

  private Icmp6Error() {}

  /**
   * Creates an error about a packet.
   *
   * @param source address that sends the error, 16 bytes
   * @param detail second word of the message: an MTU, an offset in the original packet, or 0
   * @return empty if no error may be sent (RFC 4443 section 2.4(e))
   */
  public static Optional<Packet> about(
      Packet packet, byte[] source, int type, int code, int detail) {
    var original = new ReceivedPacket(packet);
    if (!original.is(HeaderOffsets.IPV6) || unanswerable(original, source, type)) {
      return Optional.empty();
    }
    var quote = original.quote(LONGEST - HeaderOffsets.IPV6_HEADER - HEADER);
    int payload = HEADER + quote.length;
    var out = original.reply(HeaderOffsets.IPV6, HeaderOffsets.IPV6_HEADER + payload);
    IpHeaders.version6(out, HeaderOffsets.ICMPV6, source, original.source(), payload);
    out.put((byte) type).put((byte) code).putShort((short) 0).putInt(detail).put(quote);
    return Optional.of(Packet.corrected(out));
  }

  /** Offset of the unsupported protocol's number in the packet (RFC 4443 section 3.4). */
  public static int protocolAt(Packet packet) {
    var original = new ReceivedPacket(packet);
    return original.is(HeaderOffsets.IPV6) ? original.protocolAt() : 0;
  }

  private static boolean unanswerable(ReceivedPacket original, byte[] source, int type) {
    boolean several = original.groupFrame() || multicast(original.destination());
    return (several && type != PACKET_TOO_BIG)
        || original.laterFragment()
        || !oneHost(original.source())
        || !oneHost(source)
        || Arrays.equals(source, original.source())
        || error(original);
  }

  /** Whether the packet is an error itself, or may be one because its type is missing. */
  private static boolean error(ReceivedPacket original) {
    var message = original.transport();
    if (original.protocol() != HeaderOffsets.ICMPV6) {
      return false;
    }
    int type = message.hasRemaining() ? message.get(0) & 0xff : 0;
    return type < FIRST_INFORMATION || type == REDIRECT;
  }

  private static boolean multicast(byte[] address) {
    return address[0] == (byte) 0xff;
  }

  /** Whether the address is a host's: not unspecified, loopback or multicast. */
  static boolean oneHost(byte[] address) {
    boolean nearlyZero = true;
    for (int i = 0; i < address.length - 1; i++) {
      nearlyZero &= address[i] == 0;
    }
    return !multicast(address) && !(nearlyZero && (address[address.length - 1] & 0xfe) == 0);
  }
}
