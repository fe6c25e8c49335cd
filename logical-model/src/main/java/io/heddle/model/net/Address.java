package io.heddle.model.net;

import inet.ipaddr.IPAddress;
import inet.ipaddr.ipv6.IPv6Address;
import io.heddle.model.net.PortAddresses.Known;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A MAC (48 bits), IPv4 (32 bits) or IPv6 address (128 bits) as a number: its upper and lower 64
 * bits.
 */
public record Address(int bits, long high, long low) {
  private static final HexFormat OCTETS = HexFormat.ofDelimiter(":");
  private static final int MAC = 48;
  private static final int IPV4 = 32;
  private static final int IPV6 = 128;

  public static Address mac(long number) {
    return new Address(MAC, 0, number);
  }

  public static Address ipv4(long number) {
    return new Address(IPV4, 0, number);
  }

  public static Address of(IPAddress ip) {
    if (ip.isIPv4()) {
      return ipv4(ip.toIPv4().longValue());
    }
    var bytes = ByteBuffer.wrap(ip.getBytes());
    return new Address(IPV6, bytes.getLong(), bytes.getLong());
  }

  public static Stream<Address> of(Known known) {
    return Stream.concat(Stream.of(mac(known.mac())), known.ips().stream());
  }

  /** Derives an IPv6 address from a prefix of 64 bits and a MAC address (RFC 4291 appendix A). */
  public static Address eui64(long prefix, Address mac) {
    long universal = mac.low ^ 0x0200_0000_0000L;
    return new Address(
        IPV6, prefix, universal >>> 24 << 40 | 0xfffe00_0000L | (universal & 0xff_ffff));
  }

  /** The IPv6 link-local address of a MAC address. */
  public static Address linkLocal(long mac) {
    return eui64(0xfe80L << 48, mac(mac));
  }

  /** Reads an IP address of 4 or 16 bytes. */
  public static Address ip(byte[] bytes) {
    var in = ByteBuffer.wrap(bytes);
    return bytes.length == Integer.BYTES
        ? ipv4(Integer.toUnsignedLong(in.getInt()))
        : new Address(IPV6, in.getLong(), in.getLong());
  }

  /** Returns the 4, 6 or 16 bytes in network order. */
  public byte[] bytes() {
    var all = ByteBuffer.allocate(IPV6 / 8).putLong(high).putLong(low).array();
    return Arrays.copyOfRange(all, (IPV6 - bits) / 8, all.length);
  }

  public boolean isMac() {
    return bits == MAC;
  }

  public boolean isIpv4() {
    return bits == IPV4;
  }

  public boolean isIpv6() {
    return bits == IPV6;
  }

  /** The first address of the network with this prefix length that contains this address. */
  public Address network(int length) {
    long upper = high & ~ones(bits - length - Long.SIZE);
    long lower = low & ~ones(bits - length);
    return upper == high && lower == low ? this : new Address(bits, upper, lower);
  }

  /** The prefix length for which this address is the network mask, if there is one. */
  public Optional<Integer> maskLength() {
    return Optional.of(Long.bitCount(high) + Long.bitCount(low))
        .filter(length -> network(length).equals(this));
  }

  public boolean isZero() {
    return high == 0 && low == 0;
  }

  public boolean isAllOnes() {
    return high == ones(bits - Long.SIZE) && low == ones(bits);
  }

  /** Whether this is an IP address in 127.0.0.0/8, or ::1. */
  public boolean isLoopback() {
    return isIpv4() ? low >>> 24 == 127 : isIpv6() && high == 0 && low == 1;
  }

  /** Whether this is an IP address in 224.0.0.0/4 or ff00::/8. */
  public boolean isMulticast() {
    return isIpv4() ? low >>> 28 == 0xe : high >>> 56 == 0xff;
  }

  /** Whether this address is in fe80::/10 (RFC 4291 section 2.5.6). */
  public boolean isIpv6LinkLocal() {
    return high >>> 54 == 0xfe80 >>> 6;
  }

  /** Whether this is an IPv6 unicast or multicast address that is valid on one link only. */
  public boolean hasLinkScope() {
    return isIpv6LinkLocal() || (high >>> 48 & 0xff0f) == 0xff02;
  }

  /** A word with up to 64 of its lowest bits set. */
  static long ones(int count) {
    return count <= 0 ? 0 : -1L >>> (Long.SIZE - Math.min(count, Long.SIZE));
  }

  // Explicit equals and hashCode for speed: addresses are compared very often.

  @Override
  public boolean equals(Object other) {
    return other instanceof Address that
        && low == that.low
        && high == that.high
        && bits == that.bits;
  }

  @Override
  public int hashCode() {
    return (bits * 31 + Long.hashCode(high)) * 31 + Long.hashCode(low);
  }

  /** The usual notation (RFC 5952). Cookies of flows contain this text. */
  @Override
  public String toString() {
    return switch (bits) {
      case MAC ->
          OCTETS.formatHex(ByteBuffer.allocate(Long.BYTES).putLong(low).array(), 2, Long.BYTES);
      case IPV4 ->
          (low >>> 24 & 0xff)
              + "."
              + (low >>> 16 & 0xff)
              + "."
              + (low >>> 8 & 0xff)
              + "."
              + (low & 0xff);
      default -> new IPv6Address(high, low).toCanonicalString();
    };
  }
}
