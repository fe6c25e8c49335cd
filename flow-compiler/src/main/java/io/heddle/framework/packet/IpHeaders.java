package io.heddle.framework.packet;

import java.nio.ByteBuffer;

/**
 * Writes IP headers of packets that a router itself sends. The checksum is set later, together with
 * the others of the frame.
 */
final class IpHeaders {
  private static final int HOPS = 64;
  private static final int DO_NOT_FRAGMENT = 0x4000;

  private IpHeaders() {}

  /**
   * Writes an IPv4 header without identification, which a datagram that is not fragmented does not
   * need (RFC 6864 section 4.1).
   *
   * @param payload length of the payload in bytes
   */
  static void version4(
      ByteBuffer out, int service, int protocol, byte[] source, byte[] target, int payload) {
    out.put((byte) 0x45).put((byte) service);
    out.putShort((short) (HeaderOffsets.IPV4_HEADER + payload));
    out.putShort((short) 0).putShort((short) DO_NOT_FRAGMENT);
    out.put((byte) HOPS).put((byte) protocol).putShort((short) 0);
    out.put(source).put(target);
  }

  static void version6(ByteBuffer out, int protocol, byte[] source, byte[] target, int payload) {
    out.putInt(6 << 28).putShort((short) payload);
    out.put((byte) protocol).put((byte) HOPS);
    out.put(source).put(target);
  }
}
