package io.heddle.analysis.trace;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.packet.QuotedPacket;
import io.heddle.model.net.Address;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The two ends of a packet, in the order source and destination. All packets of a connection have
 * the same conversation or the reversed one.
 *
 * @param sourcePort for ICMP requests the identifier; for replies the type of the request
 * @param destinationPort for ICMP requests the type; for replies the identifier
 */
record PacketEndpoints(
    int protocol, Address source, Address destination, int sourcePort, int destinationPort) {
  /** Types of ICMP replies and their requests. */
  private static final Map<Integer, Integer> REPLIES = Map.of(0, 8, 14, 13, 16, 15);

  private static final Map<Integer, Integer> REPLIES_IPV6 = Map.of(129, 128);
  private static final Set<Integer> ERRORS = Set.of(3, 4, 5, 11, 12);
  private static final Set<Integer> ERRORS_IPV6 = Set.of(1, 2, 3, 4);
  private static final int ICMP_HEADER = 8;

  private static final int FIN = 1;
  private static final int SYN = 2;
  private static final int RST = 4;
  private static final int PSH = 8;
  private static final int ACK = 16;
  private static final int URG = 32;

  /**
   * The properties of a packet that connection tracking uses (Open vSwitch's lib/conntrack,
   * conn_key_extract).
   *
   * @param conversation for an ICMP error, the reversed conversation of the packet that it is about
   * @param error whether it is an ICMP error
   * @param begins whether the packet may begin a connection
   * @param ends whether the packet ends the connection
   */
  record Seen(PacketEndpoints conversation, boolean error, boolean begins, boolean ends) {}

  PacketEndpoints reversed() {
    return new PacketEndpoints(protocol, destination, source, destinationPort, sourcePort);
  }

  PacketEndpoints from(Address other, int port) {
    return new PacketEndpoints(protocol, other, destination, port, destinationPort);
  }

  PacketEndpoints to(Address other, int port) {
    return new PacketEndpoints(protocol, source, other, sourcePort, port);
  }

  /** Whether ports can be translated. */
  boolean hasPorts() {
    return protocol == HeaderOffsets.TCP
        || protocol == HeaderOffsets.UDP
        || protocol == HeaderOffsets.SCTP;
  }

  /** Reads a packet; empty if it is invalid for connection tracking. */
  static Optional<Seen> of(Packet packet) {
    var headers = packet.headers();
    return switch (headers.ipProto()) {
      case HeaderOffsets.TCP -> tcp(packet);
      case HeaderOffsets.UDP -> ports(packet, Field.UDP_SRC, Field.UDP_DST, true, false);
      case HeaderOffsets.SCTP -> ports(packet, Field.SCTP_SRC, Field.SCTP_DST, true, false);
      case HeaderOffsets.ICMP -> icmp(packet, Field.ICMPV4_TYPE, REPLIES, ERRORS);
      case HeaderOffsets.ICMPV6 -> icmp(packet, Field.ICMPV6_TYPE, REPLIES_IPV6, ERRORS_IPV6);
      default -> ends(packet, 0, 0).map(c -> new Seen(c, false, true, false));
    };
  }

  private static Optional<Seen> tcp(Packet packet) {
    int flags = packet.get(Field.TCP_FLAGS).map(Bits::low).orElse(0L).intValue();
    boolean syn = (flags & SYN) != 0;
    boolean ack = (flags & ACK) != 0;
    boolean strange =
        syn
            ? (flags & (RST | FIN)) != 0
            : (flags & (ACK | RST)) == 0 || (!ack && (flags & (FIN | PSH | URG)) != 0);
    return strange
        ? Optional.empty()
        : ports(packet, Field.TCP_SRC, Field.TCP_DST, !syn || !ack, (flags & RST) != 0);
  }

  private static Optional<Seen> ports(
      Packet packet, Field source, Field destination, boolean begins, boolean ends) {
    return packet
        .get(source)
        .flatMap(
            s -> packet.get(destination).flatMap(d -> ends(packet, (int) s.low(), (int) d.low())))
        .map(c -> new Seen(c, false, begins, ends));
  }

  private static Optional<Seen> icmp(
      Packet packet, Field field, Map<Integer, Integer> replies, Set<Integer> errors) {
    if (packet.headers().length() - packet.headers().l4() < ICMP_HEADER) {
      return Optional.empty();
    }
    int type = packet.get(field).map(Bits::low).orElse(-1L).intValue();
    if (errors.contains(type)) {
      return about(packet)
          .flatMap(PacketEndpoints::of)
          .filter(seen -> !seen.error())
          .map(seen -> error(seen.conversation()));
    }
    if (packet.headers().etherType() == HeaderOffsets.IPV4 && isZero(packet)) {
      // Its checksum would have to be 0xffff.
      return Optional.empty();
    }
    int id = HeaderOffsets.word(packet.bytes(), packet.headers().l4() + 4);
    if (replies.containsValue(type)) {
      return ends(packet, id, type).map(c -> new Seen(c, false, true, false));
    }
    return replies.containsKey(type)
        ? ends(packet, replies.get(type), id).map(c -> new Seen(c, false, false, false))
        : Optional.empty();
  }

  /** Whether everything after the IP header is 0. */
  private static boolean isZero(Packet packet) {
    var frame = packet.bytes();
    return IntStream.range(packet.headers().l4(), packet.headers().length())
        .allMatch(i -> frame[i] == 0);
  }

  private static Seen error(PacketEndpoints about) {
    return new Seen(about.reversed(), true, false, false);
  }

  /**
   * The packet that an ICMP error quotes, with an added Ethernet header. Its length field is set to
   * the length of the quoted part.
   */
  static Optional<Packet> about(Packet error) {
    int at = error.headers().l4() + ICMP_HEADER;
    int quoted = error.headers().length() - at;
    if (quoted < HeaderOffsets.IPV4_HEADER) {
      return Optional.empty();
    }
    boolean v6 = error.headers().etherType() == HeaderOffsets.IPV6;
    int length = v6 ? quoted - HeaderOffsets.IPV6_HEADER : quoted;
    var frame = ByteBuffer.allocate(HeaderOffsets.ETHERNET + quoted);
    frame.putShort(HeaderOffsets.ETHERNET - 2, (short) error.headers().etherType());
    frame.put(HeaderOffsets.ETHERNET, error.bytes(), at, quoted);
    frame.putShort(HeaderOffsets.ETHERNET + (v6 ? 4 : 2), (short) Math.max(0, length));
    return Optional.of(Packet.of(frame.array()));
  }

  /**
   * Returns the ICMP error with this conversation's addresses and ports in the quoted packet.
   *
   * @param before the conversation that the error quotes
   */
  Packet quotedIn(Packet error, PacketEndpoints before) {
    int width = source.bits() / Byte.SIZE;
    var quoted = QuotedPacket.in(error).orElseThrow();
    if (!source.equals(before.source)) {
      quoted = quoted.withSource(Bits.of(source).bytes(width));
    }
    if (!destination.equals(before.destination)) {
      quoted = quoted.withDestination(Bits.of(destination).bytes(width));
    }
    return (hasPorts() ? quoted.withPorts(sourcePort, destinationPort) : quoted).error();
  }

  private static Optional<PacketEndpoints> ends(
      Packet packet, int sourcePort, int destinationPort) {
    var family = packet.headers().etherType() == HeaderOffsets.IPV6 ? Family.IPV6 : Family.IPV4;
    return packet
        .get(family.source())
        .flatMap(
            source ->
                packet
                    .get(family.destination())
                    .map(
                        destination ->
                            new PacketEndpoints(
                                packet.headers().ipProto(),
                                family.address(source),
                                family.address(destination),
                                sourcePort,
                                destinationPort)));
  }

  /** The fields by which later packets of a connection show this conversation, its first. */
  Map<Field, Bits> original() {
    boolean ipv4 = source.isIpv4();
    boolean icmp = protocol == (ipv4 ? HeaderOffsets.ICMP : HeaderOffsets.ICMPV6);
    return Map.of(
        Field.CT_PROTO,
        Bits.of(protocol),
        ipv4 ? Field.CT_IPV4_SRC : Field.CT_IPV6_SRC,
        Bits.of(source),
        ipv4 ? Field.CT_IPV4_DST : Field.CT_IPV6_DST,
        Bits.of(destination),
        Field.CT_PORT_SRC,
        Bits.of(icmp ? destinationPort : sourcePort),
        Field.CT_PORT_DST,
        Bits.of(icmp ? 0 : destinationPort));
  }

  /** Returns the packet with this conversation's addresses and ports. */
  Packet rewrite(Packet packet) {
    var family = Family.of(source);
    var rewritten =
        packet
            .with(family.source(), Bits.of(source))
            .with(family.destination(), Bits.of(destination));
    return switch (protocol) {
      case HeaderOffsets.TCP -> ported(rewritten, Field.TCP_SRC, Field.TCP_DST);
      case HeaderOffsets.UDP -> ported(rewritten, Field.UDP_SRC, Field.UDP_DST);
      case HeaderOffsets.SCTP -> ported(rewritten, Field.SCTP_SRC, Field.SCTP_DST);
      default -> rewritten;
    };
  }

  private Packet ported(Packet packet, Field from, Field to) {
    return packet.with(from, Bits.of(sourcePort)).with(to, Bits.of(destinationPort));
  }
}
