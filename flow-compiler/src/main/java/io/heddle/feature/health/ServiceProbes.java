package io.heddle.feature.health;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.IpPackets;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.packet.QuotedPacket;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.framework.topology.Addressing;
import io.heddle.model.net.Address;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;

/**
 * The packets that check services. Their source ports are few and never those of clients or of
 * address translation, so answers are recognised even if the source address is that of a router.
 */
final class ServiceProbes {
  /** The first of the source ports. */
  static final int FIRST = 24;

  /** The number of source ports, a power of two. */
  static final int PORTS = 8;

  /** The destination MAC address of probes that network functions forward. */
  static final long BEYOND = Addressing.CONTROLLER_MAC + 1;

  private static final String TCP = "tcp";
  private static final String UDP = "udp";
  private static final String ICMP = "icmp";

  private static final int SYN = 2;
  private static final int RST = 4;
  private static final int ACK = 16;
  private static final int WINDOW = 65_160;
  private static final int DATA = 8;

  private static final int ECHO_REQUEST = 8;
  private static final int ECHO_REPLY = 0;
  private static final int ECHO_REQUEST_V6 = 128;
  private static final int ECHO_REPLY_V6 = 129;
  private static final int ECHO_LENGTH = 8;

  private static final int PORT_UNREACHABLE = 3;
  private static final int PORT_UNREACHABLE_V6 = 4;

  private ServiceProbes() {}

  /**
   * The sender of an answer.
   *
   * @param datapath the key of its switch
   * @param inport the key of its port
   * @param protocol "tcp", "udp" or "icmp"
   * @param port its TCP or UDP port; 0 for ICMP
   */
  record Sender(long datapath, long inport, Address ip, String protocol, int port) {
    boolean tcp() {
      return protocol.equals(TCP);
    }

    /** The number of the protocol in IP headers. */
    private int number() {
      return switch (protocol) {
        case TCP -> HeaderOffsets.TCP;
        case ICMP -> ip.isIpv4() ? HeaderOffsets.ICMP : HeaderOffsets.ICMPV6;
        default -> HeaderOffsets.UDP;
      };
    }
  }

  /** The content of an answer. */
  enum Reply {
    /** A process has the port, or the VM has answered a ping. */
    ACCEPTED,
    /** No process has the port. */
    REFUSED,
    /** This is an {@link #echo}, which the switch has returned. */
    ECHO
  }

  /**
   * An answer to a probe.
   *
   * @param number the number of the probe; empty for UDP
   */
  record Answer(Sender sender, Reply reply, Optional<Integer> number) {}

  /**
   * The probe of a service: a SYN, a datagram or a ping.
   *
   * @param number a random number, by which the answer is recognised
   */
  static Injection probe(Place place, int number) {
    var to = place.sender();
    return out(
        place,
        switch (to.protocol()) {
          case TCP -> segment(source(number), to.port(), number, 0, SYN);
          case ICMP -> ping(v4(to) ? ECHO_REQUEST : ECHO_REQUEST_V6, 0, number);
          default -> datagram(source(number), to.port());
        });
  }

  private static boolean v4(Sender sender) {
    return sender.ip().isIpv4();
  }

  /** Ends the connection that a service has accepted. */
  static Injection reset(Place place, int number) {
    int port = place.sender().port();
    return out(place, segment(source(number), port, number + 1, 0, RST));
  }

  /**
   * A packet that takes the way of an answer from the VM's port. If the controller gets it, a
   * missing answer is not the fault of the switch, its flows or the connection to it.
   */
  static Injection echo(Place place, int number) {
    var sender = place.sender();
    var packet =
        place.forwards()
            ? packet(place, ping(v4(sender) ? ECHO_REQUEST : ECHO_REQUEST_V6, 1, number))
            : reply(place, number);
    var registers =
        Map.of(Field.DATAPATH, Bits.of(sender.datapath()), Field.INPORT, Bits.of(sender.inport()));
    return new Injection(packet, registers, Stage.SWITCH_ADMISSION);
  }

  private static Packet reply(Place place, int number) {
    var sender = place.sender();
    var message =
        switch (sender.protocol()) {
          case TCP -> segment(sender.port(), source(number), 0, number + 1, ACK);
          // VMs send no replies with another code than 0.
          case ICMP -> ping(v4(sender) ? ECHO_REPLY : ECHO_REPLY_V6, 1, number);
          default -> datagram(sender.port(), source(number));
        };
    return IpPackets.of(
        place.mac(),
        Addressing.CONTROLLER_MAC,
        sender.ip(),
        place.source(),
        sender.number(),
        message);
  }

  private static int source(int number) {
    return FIRST + Math.floorMod(number, PORTS);
  }

  private static ByteBuffer datagram(int from, int to) {
    var datagram = ByteBuffer.allocate(HeaderOffsets.UDP_HEADER + DATA);
    datagram.putShort((short) from).putShort((short) to);
    // Any checksum but 0, which would mean that the packet has none. It is corrected later.
    return datagram.putShort((short) datagram.capacity()).putShort((short) 1).rewind();
  }

  private static ByteBuffer ping(int type, int code, int number) {
    // The checksum follows; it is corrected later.
    return ByteBuffer.allocate(ECHO_LENGTH)
        .put((byte) type)
        .put((byte) code)
        .putShort((short) 0)
        .putInt(number)
        .rewind();
  }

  private static ByteBuffer segment(int from, int to, int sequence, int acknowledged, int flags) {
    return ByteBuffer.allocate(HeaderOffsets.TCP_HEADER)
        .putShort((short) from)
        .putShort((short) to)
        .putInt(sequence)
        .putInt(acknowledged)
        .put((byte) (HeaderOffsets.TCP_HEADER << 2))
        .put((byte) flags)
        .putShort((short) WINDOW)
        .rewind();
  }

  /** Sends a packet to the VM's port. Access rules do not apply to it. */
  private static Injection out(Place place, ByteBuffer message) {
    var registers =
        Map.of(
            Field.DATAPATH,
            Bits.of(place.sender().datapath()),
            Field.OUTPORT,
            Bits.of(place.entrance()),
            Field.FLAGS,
            Flag.EXEMPT.bit());
    return new Injection(packet(place, message), registers, Stage.AFTER_LOOKUP);
  }

  private static Packet packet(Place place, ByteBuffer message) {
    var to = place.sender();
    return IpPackets.of(
        Addressing.CONTROLLER_MAC, place.mac(), place.source(), to.ip(), to.number(), message);
  }

  /** Reads an answer; empty if the packet is none. */
  static Optional<Answer> answer(PuntedPacket punted) {
    var packet = punted.packet();
    var headers = packet.headers();
    if (headers.fragment() != 0 || !headers.l3Whole()) {
      return Optional.empty();
    }
    return switch (headers.ipProto()) {
      case HeaderOffsets.TCP -> segment(punted, ByteBuffer.wrap(packet.bytes()), headers);
      case HeaderOffsets.UDP ->
          packet
              .get(Field.UDP_SRC)
              .map(from -> new Answer(sender(punted, UDP, from), Reply.ACCEPTED, Optional.empty()));
      case HeaderOffsets.ICMP, HeaderOffsets.ICMPV6 ->
          pinged(punted, ByteBuffer.wrap(packet.bytes()), headers).or(() -> error(punted));
      default -> Optional.empty();
    };
  }

  private static Optional<Answer> segment(
      PuntedPacket punted, ByteBuffer frame, HeaderOffsets headers) {
    int at = headers.l4();
    if (headers.length() < at + HeaderOffsets.TCP_HEADER) {
      return Optional.empty();
    }
    var reply =
        switch (frame.get(at + 13) & (SYN | ACK | RST)) {
          case SYN | ACK -> Reply.ACCEPTED;
          case RST | ACK -> Reply.REFUSED;
          default -> Reply.ECHO;
        };
    var sender = sender(punted, TCP, Bits.of(frame.getShort(at) & 0xffff));
    return Optional.of(new Answer(sender, reply, Optional.of(frame.getInt(at + 8) - 1)));
  }

  private static Optional<Answer> pinged(
      PuntedPacket punted, ByteBuffer frame, HeaderOffsets headers) {
    int at = headers.l4();
    boolean v4 = headers.etherType() == HeaderOffsets.IPV4;
    int request = v4 ? ECHO_REQUEST : ECHO_REQUEST_V6;
    int reply = v4 ? ECHO_REPLY : ECHO_REPLY_V6;
    int expected = isForwarded(punted.packet()) ? request : reply;
    if (headers.length() < at + ECHO_LENGTH || (frame.get(at) & 0xff) != expected) {
      return Optional.empty();
    }
    return Optional.of(
        new Answer(
            sender(punted, ICMP, Bits.ZERO),
            frame.get(at + 1) == 0 ? Reply.ACCEPTED : Reply.ECHO,
            Optional.of(frame.getInt(at + 4))));
  }

  /** Whether the packet is a probe itself, which has passed a network function. */
  private static boolean isForwarded(Packet packet) {
    return packet.get(Field.ETH_DST).equals(Optional.of(Bits.of(BEYOND)));
  }

  private static Optional<Answer> error(PuntedPacket punted) {
    var packet = punted.packet();
    boolean v6 = packet.headers().etherType() == HeaderOffsets.IPV6;
    var code = packet.get(v6 ? Field.ICMPV6_CODE : Field.ICMPV4_CODE);
    return code.filter(Bits.of(v6 ? PORT_UNREACHABLE_V6 : PORT_UNREACHABLE)::equals).isEmpty()
        ? Optional.empty()
        : QuotedPacket.in(packet)
            .map(QuotedPacket::destinationPort)
            .map(port -> sender(punted, UDP, Bits.of(port)))
            .map(sender -> new Answer(sender, Reply.REFUSED, Optional.empty()));
  }

  private static Sender sender(PuntedPacket punted, String protocol, Bits port) {
    Packet packet = punted.packet();
    var family = packet.headers().etherType() == HeaderOffsets.IPV4 ? Family.IPV4 : Family.IPV6;
    return new Sender(
        punted.register(Field.DATAPATH).low(),
        punted.register(Field.INPORT).low(),
        family.address(
            packet.get(isForwarded(packet) ? family.destination() : family.source()).orElseThrow()),
        protocol,
        (int) port.low());
  }
}
