package io.heddle.framework.packet;

import io.heddle.framework.flow.Bits;
import io.heddle.model.net.Address;
import java.nio.ByteBuffer;

/** Packets that the controller sends by itself, not in reply to others. */
public final class IpPackets {
  private static final int MAC = 6;

  private IpPackets() {}

  /**
   * Creates an unfragmented packet.
   *
   * @param message transport header and payload; the packet gets their checksum
   */
  public static Packet of(
      long fromMac, long toMac, Address from, Address to, int protocol, ByteBuffer message) {
    boolean v4 = from.isIpv4();
    int header = v4 ? HeaderOffsets.IPV4_HEADER : HeaderOffsets.IPV6_HEADER;
    int length = message.remaining();
    var out = ByteBuffer.allocate(HeaderOffsets.ETHERNET + header + length);
    out.put(Bits.of(toMac).bytes(MAC)).put(Bits.of(fromMac).bytes(MAC));
    if (v4) {
      out.putShort((short) HeaderOffsets.IPV4);
      IpHeaders.version4(out, 0, protocol, bytes(from), bytes(to), length);
    } else {
      out.putShort((short) HeaderOffsets.IPV6);
      IpHeaders.version6(out, protocol, bytes(from), bytes(to), length);
    }
    return Packet.corrected(out.put(message));
  }

  private static byte[] bytes(Address ip) {
    return ip.bytes();
  }
}
