package io.heddle.framework.flow;

import com.google.common.net.InetAddresses;
import inet.ipaddr.IPAddressNetwork.IPAddressGenerator;
import java.util.List;

/**
 * An IP address in the form that flows use.
 *
 * @param bits right-aligned
 */
public record IpAddress(Family family, Bits bits) {
  /** An IP version and the fields that flows use for it. */
  public enum Family {
    IPV4(0x0800, 32, Field.IPV4_SRC, Field.IPV4_DST, Field.NEXTHOP_IPV4),
    IPV6(0x86dd, 128, Field.IPV6_SRC, Field.IPV6_DST, Field.NEXTHOP_IPV6);

    private final int etherType;
    private final int width;
    private final Field source;
    private final Field destination;
    private final Field nexthop;

    Family(int etherType, int width, Field source, Field destination, Field nexthop) {
      this.etherType = etherType;
      this.width = width;
      this.source = source;
      this.destination = destination;
      this.nexthop = nexthop;
    }

    /** Width of an address in bits. */
    public int width() {
      return width;
    }

    public Field source() {
      return source;
    }

    public Field destination() {
      return destination;
    }

    public Field nexthop() {
      return nexthop;
    }

    public Family other() {
      return this == IPV4 ? IPV6 : IPV4;
    }

    /** Match for all packets of this version. */
    public Match packets() {
      return of(Match.ALL);
    }

    /** Restricts a match to packets of this version. */
    public Match of(Match others) {
      return others.and(Field.ETH_TYPE, etherType);
    }
  }

  // Explicit equals and hashCode for speed: addresses are compared very often.

  @Override
  public boolean equals(Object other) {
    return other instanceof IpAddress ip && family == ip.family && bits.equals(ip.bits);
  }

  @Override
  public int hashCode() {
    return family.ordinal() * 31 + bits.hashCode();
  }

  /** Converts 4 or 16 bytes in network byte order. */
  public static IpAddress of(byte[] bytes) {
    return new IpAddress(bytes.length == 4 ? Family.IPV4 : Family.IPV6, Bits.of(bytes));
  }

  /** The first address of the network with this prefix length that contains this address. */
  public IpAddress network(int length) {
    return length == family.width() ? this : new IpAddress(family, bits.and(mask(length)));
  }

  /**
   * Whether this is an IPv6 link-local address, which is valid on one link only (RFC 4291 section
   * 2.5.6).
   */
  public boolean linkLocal() {
    return family == Family.IPV6 && bits.high() >>> 54 == 0xfe80 >>> 6;
  }

  /**
   * Restricts a match to packets whose field is in the network of this address with the given
   * prefix length.
   */
  public Match in(Field field, int length, Match others) {
    var packets = family.of(others);
    return length == 0 ? packets : packets.and(field, bits.and(mask(length)), mask(length));
  }

  /** Restricts a match to packets with exactly this address in a field. */
  public Match in(Field field, Match others) {
    return in(field, family.width(), others);
  }

  /** Actions that set the next hop to this address. */
  public List<Action> asNexthop() {
    return Action.loadWide(family.nexthop(), bits);
  }

  /** Restricts a match to packets that came by a tunnel from this address. */
  public Match asTunnelSource(Match others) {
    var field = family == Family.IPV4 ? Field.TUNNEL_SRC_IPV4 : Field.TUNNEL_SRC_IPV6;
    return others.and(field, bits);
  }

  /**
   * Actions that send a packet to this address, by a tunnel port for several hosts. The kernel
   * refuses cached flows that mention tunnel addresses of both versions, so a chassis must have
   * such flows for one version only.
   */
  public List<Action> asTunnelDestination() {
    var field = family == Family.IPV4 ? Field.TUNNEL_DST_IPV4 : Field.TUNNEL_DST_IPV6;
    return Action.loadWide(field, bits);
  }

  /** Actions that give a packet this source address, at a tunnel port with local_ip=flow. */
  public List<Action> fromTunnelSource() {
    var field = family == Family.IPV4 ? Field.TUNNEL_SRC_IPV4 : Field.TUNNEL_SRC_IPV6;
    return Action.loadWide(field, bits);
  }

  /** The usual notation (RFC 5952). */
  public String text() {
    if (family == Family.IPV4) {
      // Cookies contain this text, and the library below is slow.
      return InetAddresses.fromInteger((int) bits.low()).getHostAddress();
    }
    var bytes = bits.bytes(family.width() / Byte.SIZE);
    return new IPAddressGenerator().from(bytes).toCanonicalString();
  }

  /** Network mask for a prefix length. */
  public Bits mask(int length) {
    return length == 0 ? Bits.ZERO : Bits.ones(length).shiftLeft(family.width() - length);
  }
}
