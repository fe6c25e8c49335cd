package io.heddle.feature.multicast;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Match;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import java.util.List;
import java.util.Optional;

/** Addresses of multicast groups. */
final class Groups {
  /** The address in rows about VMs that ask others for their groups, as in OVN. */
  static final String QUERIERS = "mrouters";

  /** A network of addresses. */
  record Range(Address first, int length) {
    /** Restricts a match to packets for these groups. */
    Match to(Match packets) {
      return packets.andDestination(first, length);
    }

    boolean contains(Address ip) {
      return Family.of(ip) == Family.of(first) && ip.network(length).equals(first);
    }
  }

  /** All groups of each IP version. */
  static final List<Range> ALL = List.of(ipv4(0xe000_0000L, 4), ipv6(0xff00_0000_0000_0000L, 0, 8));

  /**
   * The IPv4 groups of one link, and those of all nodes, solicited nodes and all routers (RFC 4541
   * section 2.1.2, RFC 4291 section 2.7.1). Their packets go to all ports.
   */
  static final List<Range> FLOODED =
      List.of(
          ipv4(0xe000_0000L, 24),
          ipv6(0xff02_0000_0000_0000L, 0, 127),
          ipv6(0xff02_0000_0000_0000L, 2, 128),
          ipv6(0xff02_0000_0000_0000L, 0x1_ff00_0000L, 104),
          ipv6(0xff05_0000_0000_0000L, 2, 128));

  /** The IPv6 groups of one link, which no router forwards. */
  static final Range LINK_LOCAL = ipv6(0xff02_0000_0000_0000L, 0, 16);

  /** The groups whose packets a switch that floods them does not copy for its routers. */
  static final List<Range> UNROUTED =
      List.of(ipv4(0xe000_0000L, 24), LINK_LOCAL, ipv6(0xff05_0000_0000_0000L, 2, 128));

  /** 224.0.0.1, all hosts of a link, to which general queries of IGMP go. */
  static final Address ALL_HOSTS = ipv4(0xe000_0001L, 32).first();

  /** ff02::1, the same for MLD. */
  static final Address ALL_NODES = ipv6(0xff02_0000_0000_0000L, 1, 128).first();

  private Groups() {}

  private static Range ipv4(long address, int length) {
    return new Range(Family.IPV4.address(Bits.of(address)), length);
  }

  private static Range ipv6(long high, long low, int length) {
    return new Range(Family.IPV6.address(new Bits(high, low)), length);
  }

  /** Whether VMs can join the group, so that only members get its packets. */
  static boolean joinable(Address group) {
    return ALL.stream().anyMatch(range -> range.contains(group))
        && FLOODED.stream().noneMatch(range -> range.contains(group));
  }

  /** The group with this address in a row; empty for {@link #QUERIERS} and for other addresses. */
  static Optional<Address> read(String address) {
    return AddressText.address(address).filter(Groups::joinable);
  }
}
