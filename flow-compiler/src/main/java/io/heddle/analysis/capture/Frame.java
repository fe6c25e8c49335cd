package io.heddle.analysis.capture;

import static io.heddle.framework.packet.HeaderOffsets.word;

import com.google.common.collect.Range;
import com.google.common.hash.Hashing;
import io.heddle.analysis.explain.Question;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.topology.Endpoint;
import io.heddle.model.net.Address;
import io.heddle.v1.CapturedPacket;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Reads what a capture needs from a frame of any length. */
final class Frame {
  /** Bytes after the IP header that tell packets apart. Any first fragment has them. */
  private static final int HASHED = 64;

  private static final int ARP_LENGTH = 28;
  private static final int ICMP_HEADER = 8;
  private static final String TCP_FLAGS = "FSRP.";
  private static final int SYN = 2;
  private static final int RESET = 4;
  private static final int ACK = 16;

  private final byte[] bytes;
  private final HeaderOffsets at;

  Frame(byte[] bytes) {
    this.bytes = bytes;
    this.at = HeaderOffsets.of(bytes);
  }

  /** A frame of which only the beginning was kept. */
  static Frame of(CapturedPacket packet) {
    return new Frame(Arrays.copyOf(packet.getFrame().toByteArray(), packet.getLength()));
  }

  private boolean isIp() {
    return at.l3Whole() && (isIpv4() || at.etherType() == HeaderOffsets.IPV6);
  }

  private boolean isIpv4() {
    return at.etherType() == HeaderOffsets.IPV4;
  }

  private boolean isArp() {
    return at.l3Whole() && !isIp();
  }

  /** The protocol, if the frame has the fixed part of its header. */
  private int transport() {
    int needed =
        switch (at.ipProto()) {
          case HeaderOffsets.TCP -> HeaderOffsets.TCP_HEADER;
          case HeaderOffsets.SCTP -> HeaderOffsets.SCTP_HEADER;
          default -> ICMP_HEADER;
        };
    return isIp() && at.l4() + needed <= at.length() ? at.ipProto() : 0;
  }

  private boolean isNeighbourDiscovery() {
    return transport() == HeaderOffsets.ICMPV6 && Range.closed(133, 136).contains(type());
  }

  private int type() {
    return bytes[at.l4()] & 0xff;
  }

  /**
   * Whether the packet travels as it is. Switches answer neighbour discovery themselves, and Linux
   * joins later fragments to the first one.
   */
  boolean travels() {
    return isIp() && (at.fragment() & HeaderOffsets.LATER) == 0 && !isNeighbourDiscovery();
  }

  /** The length of the headers, in bytes. What follows them belongs to the user. */
  int headers() {
    if (!isIp() || (at.fragment() & HeaderOffsets.LATER) != 0) {
      int network =
          switch (at.etherType()) {
            case HeaderOffsets.ARP, HeaderOffsets.RARP -> ARP_LENGTH;
            case HeaderOffsets.IPV4 -> HeaderOffsets.IPV4_HEADER;
            // With the header of a fragment.
            case HeaderOffsets.IPV6 -> HeaderOffsets.IPV6_HEADER + (isIp() ? 8 : 0);
            default -> 0;
          };
      return Math.min(bytes.length, at.l3() + network);
    }
    int length =
        switch (transport()) {
          case HeaderOffsets.TCP ->
              Math.max(HeaderOffsets.TCP_HEADER, (bytes[at.l4() + 12] & 0xf0) >> 2);
          case HeaderOffsets.SCTP -> HeaderOffsets.SCTP_HEADER;
          case HeaderOffsets.UDP, HeaderOffsets.ICMP -> ICMP_HEADER;
          case HeaderOffsets.ICMPV6 -> isNeighbourDiscovery() ? at.length() : ICMP_HEADER;
          default -> 0;
        };
    return Math.min(at.length(), at.l4() + length);
  }

  boolean isTcp() {
    return transport() == HeaderOffsets.TCP;
  }

  /** Whether it is a ping or the first packet of a TCP connection, and so expects an answer. */
  boolean asks() {
    return isTcp() ? (tcpFlags() & (SYN | ACK)) == SYN : isEcho(8, 128);
  }

  boolean answers() {
    return isTcp()
        ? (tcpFlags() & (SYN | ACK)) == (SYN | ACK) || (tcpFlags() & RESET) != 0
        : isEcho(0, 129);
  }

  private int tcpFlags() {
    return bytes[at.l4() + 13];
  }

  private boolean isEcho(int ipv4, int ipv6) {
    return protocol().equals(Optional.of(Question.Protocol.ICMP))
        && type() == (isIpv4() ? ipv4 : ipv6);
  }

  boolean isFragment() {
    return (at.fragment() & HeaderOffsets.FRAGMENT) != 0;
  }

  boolean hasPayload() {
    return headers() < at.length();
  }

  /** A hash of what neither routers nor address translation change. */
  long key() {
    if (!travels()) {
      return 0;
    }
    var part = Arrays.copyOfRange(bytes, at.l4(), Math.min(at.length(), at.l4() + HASHED));
    switch (transport()) {
      case HeaderOffsets.TCP -> {
        Arrays.fill(part, 0, 4, (byte) 0);
        Arrays.fill(part, 16, 18, (byte) 0);
      }
      case HeaderOffsets.UDP -> Arrays.fill(part, 0, HeaderOffsets.UDP_HEADER, (byte) 0);
      case HeaderOffsets.SCTP -> Arrays.fill(part, 0, HeaderOffsets.SCTP_HEADER, (byte) 0);
      // The checksum and the identifier.
      case HeaderOffsets.ICMP, HeaderOffsets.ICMPV6 -> Arrays.fill(part, 2, 6, (byte) 0);
      default -> {}
    }
    // The identification of IPv4, or the lower half of IPv6's flow label.
    int number = word(bytes, at.l3() + (isIpv4() ? 4 : 2));
    return Hashing.murmur3_128()
        .newHasher()
        .putInt(at.ipProto())
        .putInt(number)
        .putBytes(part)
        .hash()
        .asLong();
  }

  int ttl() {
    return bytes[at.l3() + (isIpv4() ? 8 : 7)] & 0xff;
  }

  /** The length of the IP packet. */
  int size() {
    return at.length() - at.l3();
  }

  Address source() {
    return isIpv4() ? address(12, 4) : address(8, 16);
  }

  Address destination() {
    return isIpv4() ? address(16, 4) : address(24, 16);
  }

  private Address address(int offset, int length) {
    return Address.ip(Arrays.copyOfRange(bytes, at.l3() + offset, at.l3() + offset + length));
  }

  /** Empty for a protocol that traces do not have. */
  Optional<Question.Protocol> protocol() {
    return Optional.ofNullable(
        switch (transport()) {
          case HeaderOffsets.TCP -> Question.Protocol.TCP;
          case HeaderOffsets.UDP -> Question.Protocol.UDP;
          case HeaderOffsets.SCTP -> Question.Protocol.SCTP;
          case HeaderOffsets.ICMP, HeaderOffsets.ICMPV6 -> Question.Protocol.ICMP;
          default -> null;
        });
  }

  private boolean hasPorts() {
    return protocol().filter(protocol -> protocol != Question.Protocol.ICMP).isPresent();
  }

  /** 0 for a protocol without ports. */
  int destinationPort() {
    return hasPorts() ? word(bytes, at.l4() + 2) : 0;
  }

  /** One line, such as "10.0.0.1:50000 > 10.0.0.2:443 tcp S". */
  String text() {
    if (isArp()) {
      return word(bytes, at.l3() + 6) == 2
          ? "arp: %s is at %s".formatted(address(14, 4), mac(at.l3() + 8))
          : "arp: %s asks for %s".formatted(address(14, 4), address(24, 4));
    } else if (!isIp()) {
      return "%s > %s type %#06x".formatted(mac(6), mac(0), at.etherType());
    }
    var from = new Endpoint(source(), hasPorts() ? word(bytes, at.l4()) : 0);
    var fragment = isFragment() ? " fragment" : "";
    return from + " > " + new Endpoint(destination(), destinationPort()) + " " + kind() + fragment;
  }

  private String mac(int offset) {
    return HexFormat.ofDelimiter(":").formatHex(bytes, offset, offset + 6);
  }

  private String kind() {
    return switch (transport()) {
      case HeaderOffsets.TCP -> "tcp " + flags();
      case HeaderOffsets.UDP -> "udp";
      case HeaderOffsets.SCTP -> "sctp";
      case HeaderOffsets.ICMP, HeaderOffsets.ICMPV6 -> icmp();
      default -> "protocol " + at.ipProto();
    };
  }

  /** In tcpdump's letters. */
  private String flags() {
    return IntStream.range(0, TCP_FLAGS.length())
        .filter(bit -> (tcpFlags() >> bit & 1) == 1)
        .mapToObj(bit -> TCP_FLAGS.substring(bit, bit + 1))
        .collect(Collectors.joining("", "[", "]"));
  }

  private String icmp() {
    return asks() || answers()
        ? "icmp echo %s %d".formatted(asks() ? "request" : "reply", word(bytes, at.l4() + 6))
        : "icmp type %d code %d".formatted(type(), bytes[at.l4() + 1] & 0xff);
  }
}
