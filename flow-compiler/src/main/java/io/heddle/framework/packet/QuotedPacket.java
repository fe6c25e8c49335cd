package io.heddle.framework.packet;

import java.util.Optional;

/**
 * The packet that an ICMP error quotes. Its end may be missing, so its checksums cannot be computed
 * from its data. Changes update them instead (RFC 1624), as Open vSwitch does.
 */
public final class QuotedPacket {
  /** Bytes of an ICMP error before the quoted packet. */
  private static final int ICMP_HEADER = 8;

  /** Position of the IPv4 header's checksum. */
  private static final int CHECKSUM_IPV4 = 10;

  /** The frame with the error. */
  private final byte[] frame;

  private final boolean ipv6;

  /** Start of the quoted IP header. */
  private final int ip;

  /** Start of the data after the quoted IP header. */
  private final int transport;

  private QuotedPacket(byte[] frame, boolean ipv6, int ip, int transport) {
    this.frame = frame;
    this.ipv6 = ipv6;
    this.ip = ip;
    this.transport = transport;
  }

  /** Returns the packet in an ICMP error; empty if the error quotes no whole IP header. */
  public static Optional<QuotedPacket> in(Packet error) {
    var frame = error.bytes();
    boolean ipv6 = error.headers().etherType() == HeaderOffsets.IPV6;
    int ip = error.headers().l4() + ICMP_HEADER;
    int least = ipv6 ? HeaderOffsets.IPV6_HEADER : HeaderOffsets.IPV4_HEADER;
    if (ip + least > error.headers().length() || (frame[ip] & 0xf0) >> 4 != (ipv6 ? 6 : 4)) {
      return Optional.empty();
    }
    int header = ipv6 ? least : Math.max(least, 4 * (frame[ip] & 0xf));
    return Optional.of(new QuotedPacket(frame, ipv6, ip, ip + header));
  }

  /** Returns the destination port; 0 if the error quotes none. */
  public int destinationPort() {
    return transport + 4 > frame.length ? 0 : HeaderOffsets.word(frame, transport + 2);
  }

  /** Returns the error with another source address in this packet. */
  public QuotedPacket withSource(byte[] address) {
    return address(ipv6 ? 8 : 12, address);
  }

  /** Returns the error with another destination address in this packet. */
  public QuotedPacket withDestination(byte[] address) {
    return address(ipv6 ? 24 : 16, address);
  }

  /** Returns the error with other ports in this packet. */
  public QuotedPacket withPorts(int source, int destination) {
    var ports = new byte[4];
    Checksums.put(ports, 0, source);
    Checksums.put(ports, 2, destination);
    return transport + ports.length > frame.length ? this : replaced(transport, ports, false);
  }

  private QuotedPacket address(int at, byte[] address) {
    return replaced(ip + at, address, !ipv6);
  }

  private QuotedPacket replaced(int at, byte[] value, boolean inHeader) {
    var changed = frame.clone();
    int change = change(frame, at, value);
    System.arraycopy(value, 0, changed, at, value.length);
    if (inHeader) {
      adjust(changed, ip + CHECKSUM_IPV4, change);
    }
    int checksum = checksum();
    if (checksum >= 0) {
      adjust(changed, transport + checksum, change);
    }
    return new QuotedPacket(changed, ipv6, ip, transport);
  }

  /** Position of the checksum after the IP header; -1 if the packet has none that covers it. */
  private int checksum() {
    int rest = frame.length - transport;
    return switch (frame[ip + (ipv6 ? 6 : 9)] & 0xff) {
      case HeaderOffsets.TCP -> rest < HeaderOffsets.TCP_HEADER ? -1 : 16;
      case HeaderOffsets.UDP ->
          rest < HeaderOffsets.UDP_HEADER || HeaderOffsets.word(frame, transport + 6) == 0 ? -1 : 6;
      case HeaderOffsets.ICMPV6 -> rest < HeaderOffsets.ICMPV6_HEADER ? -1 : 2;
      default -> -1;
    };
  }

  /** What a value adds to a checksum's sum if it replaces the bytes at an offset. */
  static int change(byte[] bytes, int at, byte[] value) {
    int change = 0;
    for (int i = 0; i < value.length; i += 2) {
      change += HeaderOffsets.word(value, i) + (~HeaderOffsets.word(bytes, at + i) & 0xffff);
    }
    return change;
  }

  /** Updates the checksum at an offset. */
  static void adjust(byte[] frame, int at, int change) {
    int sum = (~HeaderOffsets.word(frame, at) & 0xffff) + change;
    while (sum > 0xffff) {
      sum = (sum & 0xffff) + (sum >>> 16);
    }
    Checksums.put(frame, at, ~sum & 0xffff);
  }

  /** The ICMP error. */
  public Packet error() {
    return Packet.corrected(frame.clone());
  }
}
