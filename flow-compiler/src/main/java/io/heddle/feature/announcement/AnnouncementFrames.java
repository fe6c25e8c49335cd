package io.heddle.feature.announcement;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import io.heddle.model.net.Address;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Frames that tell all hosts of a network the MAC address of an IP address, and switches the port
 * that leads to it.
 */
final class AnnouncementFrames {
  private static final long BROADCAST = 0xffff_ffff_ffffL;
  private static final int ARP_LENGTH = 28;
  private static final int HARDWARE_ETHERNET = 1;
  private static final int REQUEST = 1;
  private static final int RARP = 0x8035;
  private static final int REVERSE_REQUEST = 3;

  /** ff02::1 and its MAC address. */
  private static final Bits ALL_NODES = new Bits(0xff02_0000_0000_0000L, 1);

  private static final long ALL_NODES_MAC = 0x3333_0000_0001L;

  private static final int ADVERTISEMENT = 136;
  private static final int ADVERTISEMENT_LENGTH = 32;
  private static final int TARGET_LINK_ADDRESS = 2;
  private static final int HOPS = 255;

  /** From a router, and replacing what hosts know (RFC 4861 section 4.4). */
  private static final int ROUTER_OVERRIDE = 0xa000_0000;

  private AnnouncementFrames() {}

  /**
   * Makes an ARP request for the address itself (RFC 5227 section 3) or an unsolicited neighbour
   * advertisement (RFC 4861 section 7.2.6). Without an IP address it makes a RARP request (RFC
   * 903).
   */
  static Packet of(long mac, Optional<Address> ip) {
    if (ip.isEmpty()) {
      return arp(RARP, REVERSE_REQUEST, mac, mac, new byte[4]);
    }
    return ip.get().isIpv4()
        ? arp(HeaderOffsets.ARP, REQUEST, mac, 0, Bits.of(ip.get()).bytes(4))
        : advertisement(mac, ip.get());
  }

  private static Packet arp(int type, int operation, long mac, long target, byte[] address) {
    var out = frame(BROADCAST, mac, type, ARP_LENGTH);
    out.putShort((short) HARDWARE_ETHERNET).putShort((short) HeaderOffsets.IPV4);
    out.put((byte) 6).put((byte) 4).putShort((short) operation);
    out.put(bytes(mac)).put(address).put(bytes(target)).put(address);
    return Packet.corrected(out);
  }

  private static Packet advertisement(long mac, Address ip) {
    var address = Bits.of(ip).bytes(16);
    int length = HeaderOffsets.IPV6_HEADER + ADVERTISEMENT_LENGTH;
    var out = frame(ALL_NODES_MAC, mac, HeaderOffsets.IPV6, length);
    out.putInt(6 << 28).putShort((short) ADVERTISEMENT_LENGTH);
    out.put((byte) HeaderOffsets.ICMPV6).put((byte) HOPS);
    out.put(address).put(ALL_NODES.bytes(16));
    out.put((byte) ADVERTISEMENT).put((byte) 0).putShort((short) 0);
    out.putInt(ROUTER_OVERRIDE).put(address);
    out.put((byte) TARGET_LINK_ADDRESS).put((byte) 1).put(bytes(mac));
    return Packet.corrected(out);
  }

  private static ByteBuffer frame(long to, long from, int type, int payload) {
    var out = ByteBuffer.allocate(HeaderOffsets.ETHERNET + payload);
    return out.put(bytes(to)).put(bytes(from)).putShort((short) type);
  }

  private static byte[] bytes(long mac) {
    return Bits.of(mac).bytes(6);
  }
}
