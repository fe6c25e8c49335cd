package io.heddle.feature.neighbour;

import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.net.Address;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/** Requests to neighbours, and the messages that they send. */
final class NeighbourFrames {
  private static final int REQUEST = 1;
  private static final int HARDWARE_ETHERNET = 1;
  private static final int ARP_LENGTH = 28;
  private static final long BROADCAST = 0xffff_ffff_ffffL;
  private static final long GROUP_BIT = 0x0100_0000_0000L;

  private static final int SOLICITATION = 135;
  private static final int SOURCE_LINK_ADDRESS = 1;
  private static final int SOLICITATION_LENGTH = 32;

  /**
   * The hop limit of packets from neighbours; forwarded packets have less (RFC 4861 section 7.1).
   */
  private static final int NEIGHBOURS_HOPS = 255;

  private static final byte[] SOLICITED_NODE = {
    (byte) 0xff, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, (byte) 0xff, 0, 0, 0
  };

  private NeighbourFrames() {}

  /** An IP address, and the MAC address that its holder announces. */
  record Binding(Address ip, long mac) {}

  /**
   * Asks for the MAC address of an IP address.
   *
   * @param own the MAC address of the asking port
   * @param source one of its IP addresses, of the same version of IP
   * @param mac the MAC address to ask; empty to ask all
   */
  static Packet question(Address target, long own, Address source, Optional<Long> mac) {
    return target.isIpv4() ? arp(target, own, source, mac) : solicitation(target, own, source, mac);
  }

  private static Packet arp(Address target, long own, Address source, Optional<Long> mac) {
    var out = frame(mac.orElse(BROADCAST), own, HeaderOffsets.ARP, ARP_LENGTH);
    out.putShort((short) HARDWARE_ETHERNET).putShort((short) HeaderOffsets.IPV4);
    out.put((byte) 6).put((byte) 4).putShort((short) REQUEST);
    out.put(mac(own)).put(source.bytes());
    out.put(mac(0)).put(Bits.of(target).bytes(4));
    return Packet.corrected(out);
  }

  private static Packet solicitation(Address target, long own, Address source, Optional<Long> mac) {
    var address = Bits.of(target).bytes(16);
    var group = SOLICITED_NODE.clone();
    System.arraycopy(address, 13, group, 13, 3);
    var to = mac.isPresent() ? address : group;
    long toAll = 0x3333_0000_0000L | Bits.of(Arrays.copyOfRange(group, 12, 16)).low();
    int length = HeaderOffsets.IPV6_HEADER + SOLICITATION_LENGTH;
    var out = frame(mac.orElse(toAll), own, HeaderOffsets.IPV6, length);
    out.putInt(6 << 28).putShort((short) SOLICITATION_LENGTH);
    out.put((byte) HeaderOffsets.ICMPV6).put((byte) NEIGHBOURS_HOPS);
    out.put(source.bytes()).put(to);
    out.put((byte) SOLICITATION).put((byte) 0).putShort((short) 0).putInt(0).put(address);
    out.put((byte) SOURCE_LINK_ADDRESS).put((byte) 1).put(mac(own));
    return Packet.corrected(out);
  }

  private static ByteBuffer frame(long to, long from, int type, int payload) {
    var out = ByteBuffer.allocate(HeaderOffsets.ETHERNET + payload);
    return out.put(mac(to)).put(mac(from)).putShort((short) type);
  }

  private static byte[] mac(long address) {
    return Bits.of(address).bytes(6);
  }

  /** The announced addresses; empty if the packet is not valid. */
  static Optional<Binding> binding(PuntedPacket heard) {
    var packet = heard.packet();
    boolean arp =
        switch (heard.why().reason()) {
          case NEIGHBOUR_HEARD_ARP, NEIGHBOUR_ANNOUNCED_ARP -> true;
          default -> false;
        };
    if (arp) {
      return binding(Family.IPV4, packet.get(Field.ARP_SPA), packet.get(Field.ARP_SHA));
    }
    if (packet.get(Field.IP_TTL).filter(Bits.of(NEIGHBOURS_HOPS)::equals).isEmpty()) {
      return Optional.empty();
    }
    if (packet.get(Field.ICMPV6_TYPE).equals(Optional.of(Bits.of(SOLICITATION)))) {
      return binding(Family.IPV6, packet.get(Field.IPV6_SRC), packet.get(Field.ND_SLL));
    }
    // An advertisement need not have the option (RFC 4861 section 4.4).
    var option = packet.get(Field.ND_TLL).filter(mac -> !mac.isZero());
    return binding(
        Family.IPV6, packet.get(Field.ND_TARGET), option.or(() -> packet.get(Field.ETH_SRC)));
  }

  private static Optional<Binding> binding(
      Family family, Optional<Bits> address, Optional<Bits> mac) {
    return mac.map(Bits::low)
        .filter(m -> m != 0 && (m & GROUP_BIT) == 0)
        .flatMap(m -> address.map(ip -> new Binding(family.address(ip), m)));
  }

  /** The next hop whose MAC address the switch asks for. */
  static Neighbour nexthop(String routerPort, PuntedPacket wanted) {
    var family = wanted.why().reason() == Punt.RESOLVE_IPV4 ? Family.IPV4 : Family.IPV6;
    return new Neighbour(routerPort, family.address(wanted.register(family.nexthop())));
  }
}
