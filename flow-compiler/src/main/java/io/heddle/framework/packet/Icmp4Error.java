package io.heddle.framework.packet;

import java.util.Arrays;
import java.util.Optional;
import java.util.Set;

/** ICMP errors (RFC 792, RFC 1812 section 4.3.2). */
public final class Icmp4Error {
  /**
   * Maximum length of an error in bytes. The original packet is quoted up to this length (RFC 1812
   * section 4.3.2.3).
   */
  static final int LONGEST = 576;

  private static final int HEADER = 8;

  /** Precedence "internetwork control", recommended for errors (RFC 1812 section 4.3.2.5). */
  private static final int PRECEDENCE = 0xc0;

  private static final Set<Integer> ERRORS = Set.of(3, 4, 5, 11, 12);
  private static final byte[] BROADCAST = {-1, -1, -1, -1};

  private Icmp4Error() {}

  /**
   * Creates an error about a packet.
   *
   * @param source address that sends the error, 4 bytes
   * @param mtu MTU of the next hop (RFC 1191 section 4); 0 if the error contains none
   * @return empty if no error may be sent (RFC 1122 section 3.2.2)
   */
  public static Optional<Packet> about(Packet packet, byte[] source, int type, int code, int mtu) {
    var original = new ReceivedPacket(packet);
    if (!original.is(HeaderOffsets.IPV4) || unanswerable(original, source)) {
      return Optional.empty();
    }
    var quote = original.quote(LONGEST - HeaderOffsets.IPV4_HEADER - HEADER);
    int payload = HEADER + quote.length;
    var out = original.reply(HeaderOffsets.IPV4, HeaderOffsets.IPV4_HEADER + payload);
    IpHeaders.version4(out, PRECEDENCE, HeaderOffsets.ICMP, source, original.source(), payload);
    out.put((byte) type).put((byte) code).putShort((short) 0);
    out.putShort((short) 0).putShort((short) mtu).put(quote);
    return Optional.of(Packet.corrected(out));
  }

  private static boolean unanswerable(ReceivedPacket original, byte[] source) {
    return original.groupFrame()
        || original.laterFragment()
        || group(original.destination())
        || !oneHost(original.source())
        || !oneHost(source)
        || Arrays.equals(source, original.source())
        || error(original);
  }

  /** Whether the packet is an error itself, or may be one because its type is missing. */
  private static boolean error(ReceivedPacket original) {
    var message = original.transport();
    return original.protocol() == HeaderOffsets.ICMP
        && (!message.hasRemaining() || ERRORS.contains(message.get(0) & 0xff));
  }

  private static boolean group(byte[] address) {
    return (address[0] & 0xf0) == 0xe0 || Arrays.equals(address, BROADCAST);
  }

  /**
   * Whether the address is a host's: not "this network", loopback, multicast, reserved or
   * broadcast.
   */
  static boolean oneHost(byte[] address) {
    int first = address[0] & 0xff;
    return first != 0 && first != 127 && first < 224;
  }
}
