package io.heddle.framework.packet;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Cuts a whole IP packet into fragments (RFC 791, RFC 8200 section 4.5), without its options. */
public final class IpFragments {
  /** A multiple of 8 that fits into every link of IPv6, with the headers. */
  private static final int PAYLOAD = 1_232;

  private static final int FRAGMENT_PROTOCOL = 44;
  private static final int FRAGMENT_HEADER = 8;
  private static final int MORE_OF_IPV4 = 0x2000;

  private IpFragments() {}

  public static List<Packet> of(Packet whole, int identification) {
    var headers = whole.headers();
    var frame = whole.bytes();
    var ends = new ReceivedPacket(whole);
    boolean ipv4 = ends.source().length == Integer.BYTES;
    int header = ipv4 ? HeaderOffsets.IPV4_HEADER : HeaderOffsets.IPV6_HEADER + FRAGMENT_HEADER;
    int total = headers.length() - headers.l4();
    var fragments = new ArrayList<Packet>();
    for (int offset = 0; offset < total; offset += PAYLOAD) {
      int size = Math.min(PAYLOAD, total - offset);
      int more = offset + size < total ? 1 : 0;
      var out = ByteBuffer.allocate(headers.l3() + header + size).put(frame, 0, headers.l3());
      if (ipv4) {
        IpHeaders.version4(out, 0, headers.ipProto(), ends.source(), ends.destination(), size);
        out.putInt(headers.l3() + 4, identification << 16 | more * MORE_OF_IPV4 | offset / 8);
      } else {
        IpHeaders.version6(
            out, FRAGMENT_PROTOCOL, ends.source(), ends.destination(), FRAGMENT_HEADER + size);
        out.putInt(headers.ipProto() << 24 | offset | more).putInt(identification);
      }
      // The data comes last, because its checksum is that of the whole.
      var bytes = Packet.corrected(out.array()).bytes();
      System.arraycopy(frame, headers.l4() + offset, bytes, out.position(), size);
      fragments.add(Packet.of(bytes));
    }
    return fragments;
  }
}
