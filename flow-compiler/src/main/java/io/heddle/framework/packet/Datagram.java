package io.heddle.framework.packet;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * A UDP datagram in an Ethernet frame (RFC 768).
 *
 * @param fromMac 6 bytes, as {@code toMac}
 * @param from the source address, 4 bytes for IPv4 or 16 for IPv6, as {@code to}
 */
public record Datagram(
    byte[] fromMac,
    byte[] toMac,
    byte[] from,
    byte[] to,
    int fromPort,
    int toPort,
    byte[] payload) {
  private static final int IPV4_ADDRESS = 4;

  /** Reads a datagram; empty if the packet is none, or a fragment, or not whole. */
  public static Optional<Datagram> of(Packet packet) {
    var headers = packet.headers();
    boolean whole =
        headers.l3Whole()
            && headers.ipProto() == HeaderOffsets.UDP
            && headers.fragment() == 0
            && headers.l4() + HeaderOffsets.UDP_HEADER <= headers.length();
    if (!whole) {
      return Optional.empty();
    }
    var frame = packet.bytes();
    int at = headers.l4();
    int end = at + HeaderOffsets.word(frame, at + 4);
    if (end < at + HeaderOffsets.UDP_HEADER || end > headers.length()) {
      return Optional.empty();
    }
    var received = new ReceivedPacket(packet);
    return Optional.of(
        new Datagram(
            Arrays.copyOfRange(frame, 6, 12),
            Arrays.copyOf(frame, 6),
            received.source(),
            received.destination(),
            HeaderOffsets.word(frame, at),
            HeaderOffsets.word(frame, at + 2),
            Arrays.copyOfRange(frame, at + HeaderOffsets.UDP_HEADER, end)));
  }

  public Packet packet() {
    boolean ipv4 = from.length == IPV4_ADDRESS;
    int length = HeaderOffsets.UDP_HEADER + payload.length;
    int header = ipv4 ? HeaderOffsets.IPV4_HEADER : HeaderOffsets.IPV6_HEADER;
    var out = ByteBuffer.allocate(HeaderOffsets.ETHERNET + header + length);
    out.put(toMac).put(fromMac);
    out.putShort((short) (ipv4 ? HeaderOffsets.IPV4 : HeaderOffsets.IPV6));
    if (ipv4) {
      IpHeaders.version4(out, 0, HeaderOffsets.UDP, from, to, length);
    } else {
      IpHeaders.version6(out, HeaderOffsets.UDP, from, to, length);
    }
    out.putShort((short) fromPort).putShort((short) toPort).putShort((short) length);
    // Any checksum except 0, which would mean that there is none.
    out.putShort((short) 1).put(payload);
    return Packet.corrected(out);
  }
}
