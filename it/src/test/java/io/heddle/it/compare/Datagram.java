package io.heddle.it.compare;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.packet.ReceivedPacket;
import io.heddle.model.net.Address;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What applications see of a packet.
 *
 * @param sourcePort for pings their identifier
 * @param destinationPort 0 for pings
 */
record Datagram(
    Protocol protocol,
    boolean reply,
    String source,
    int sourcePort,
    String destination,
    int destinationPort) {
  enum Protocol {
    TCP,
    UDP,
    ICMP
  }

  private static final String REPLY = "\"reply\"";
  private static final Pattern PING = Pattern.compile(" icmp (echo|reply) id (\\d+)");

  /** Empty for all packets that {@link #text} does not make, such as errors and resets. */
  static Optional<Datagram> in(Packet packet) {
    var text = packet.toString();
    var ping = PING.matcher(text);
    if (ping.find()) {
      boolean reply = ping.group(1).equals("reply");
      return Optional.of(of(packet, Protocol.ICMP, reply, Integer.parseInt(ping.group(2)), 0));
    }
    if (text.endsWith("\"request\"") || text.endsWith(REPLY)) {
      int from = number(packet, Field.UDP_SRC);
      int to = number(packet, Field.UDP_DST);
      return Optional.of(of(packet, Protocol.UDP, text.endsWith(REPLY), from, to));
    }
    if (text.matches(".* tcp \\d+ > \\d+( flags 0x12)?")) {
      int from = number(packet, Field.TCP_SRC);
      int to = number(packet, Field.TCP_DST);
      return Optional.of(of(packet, Protocol.TCP, text.endsWith("0x12"), from, to));
    }
    return Optional.empty();
  }

  private static int number(Packet packet, Field field) {
    return (int) packet.get(field).orElse(Bits.ZERO).low();
  }

  private static Datagram of(Packet packet, Protocol protocol, boolean reply, int from, int to) {
    var ends = new ReceivedPacket(packet);
    var source = Address.ip(ends.source()).toString();
    return new Datagram(
        protocol, reply, source, from, Address.ip(ends.destination()).toString(), to);
  }

  Datagram answer() {
    boolean ping = protocol == Protocol.ICMP;
    int from = ping ? sourcePort : destinationPort;
    int to = ping ? 0 : sourcePort;
    return new Datagram(
        protocol, true, /* source= */ destination, from, /* destination= */ source, to);
  }

  Datagram from(int port) {
    return new Datagram(protocol, reply, source, port, destination, destinationPort);
  }

  /** In the notation of packet files. */
  String text() {
    var ports = sourcePort + " > " + destinationPort;
    return (Subnet.family(source) == Family.IPV4 ? "ip " : "ip6 ")
        + (source + " > " + destination + " ")
        + switch (protocol) {
          case TCP -> "tcp " + ports + (reply ? " flags 0x12" : "");
          case UDP -> "udp " + ports + " " + (reply ? REPLY : "\"request\"");
          case ICMP -> "icmp " + (reply ? "reply" : "echo") + " id " + sourcePort;
        };
  }
}
