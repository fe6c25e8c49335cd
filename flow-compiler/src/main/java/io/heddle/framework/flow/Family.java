package io.heddle.framework.flow;

import io.heddle.model.net.Address;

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

  public static Family of(Address ip) {
    return ip.isIpv4() ? IPV4 : IPV6;
  }

  /** Restricts a match to packets of this version. */
  public Match of(Match others) {
    return others.and(Field.ETH_TYPE, etherType);
  }

  /** Match for all packets of this version. */
  public Match packets() {
    return of(Match.ALL);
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

  Field tunnelSource() {
    return this == IPV4 ? Field.TUNNEL_SRC_IPV4 : Field.TUNNEL_SRC_IPV6;
  }

  public Family other() {
    return this == IPV4 ? IPV6 : IPV4;
  }

  /** The address of this version with these right-aligned bits. */
  public Address address(Bits bits) {
    return new Address(width, bits.high(), bits.low());
  }

  /** Network mask for a prefix length. */
  public Bits mask(int length) {
    return length == 0 ? Bits.ZERO : Bits.ones(length).shiftLeft(width - length);
  }
}
