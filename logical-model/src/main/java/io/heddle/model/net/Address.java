package io.heddle.model.net;

import inet.ipaddr.IPAddress;
import inet.ipaddr.ipv4.IPv4Address;
import inet.ipaddr.ipv6.IPv6Address;
import io.heddle.model.net.PortAddresses.Known;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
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

  @Override
  public String toString() {
    return switch (bits) {
      case MAC ->
          OCTETS.formatHex(ByteBuffer.allocate(Long.BYTES).putLong(low).array(), 2, Long.BYTES);
      case IPV4 -> new IPv4Address((int) low).toCanonicalString();
      default -> new IPv6Address(high, low).toCanonicalString();
    };
  }
}
