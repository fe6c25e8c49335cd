package io.heddle.analysis.explain;

import io.heddle.analysis.explain.Question.Protocol;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import io.heddle.model.net.Address;

/** Makes the first packet of a connection, and the reply to it. */
final class Probe {
  /** An ephemeral port (RFC 6335). */
  private static final int CLIENT = 50_000;

  private static final int PING = 1;
  private static final int ACK = 0x10;
  private static final int REPLY = 0;
  private static final int REPLY_IPV6 = 129;

  private Probe() {}

  /**
   * @param tag the VLAN of a container, or 0
   */
  static Packet request(
      Question question, long mac, long hop, int tag, Address source, Address destination) {
    return packet(
        question,
        mac,
        hop,
        tag,
        source,
        destination,
        question.protocol() == Protocol.ICMP
            ? "icmp echo id " + PING
            : "%s %d > %d".formatted(question.protocol().word(), CLIENT, question.port()));
  }

  /** The first packet of an IP protocol that questions do not have, such as GRE. */
  static Packet other(
      int protocol, long mac, long hop, int tag, Address source, Address destination) {
    return packet(Question.ANY, mac, hop, tag, source, destination, "proto " + protocol);
  }

  /** The client's next packet, after it has got the reply to this one. */
  static Packet later(Question question, Packet first) {
    return first.get(Field.TCP_FLAGS).isEmpty()
        ? first
        : packet(
            question,
            first.get(Field.ETH_SRC).orElseThrow().low(),
            first.get(Field.ETH_DST).orElseThrow().low(),
            tag(first),
            source(first),
            destination(first),
            "tcp %d > %d flags %d".formatted(CLIENT, question.port(), ACK));
  }

  /** The beginning of a packet's text. */
  static String ethernet(long from, String to, int tag) {
    return "eth %s > %s %s".formatted(Address.mac(from), to, tag == 0 ? "" : "vlan " + tag + " ");
  }

  /**
   * The reply of the VM that has received the packet, with the addresses that it saw.
   *
   * @param hop the MAC address to which the VM sends it
   */
  static Packet reply(Question question, Packet received, long hop) {
    var bytes = received.bytes();
    int l4 = received.headers().l4();
    int first = HeaderOffsets.word(bytes, l4);
    int second = HeaderOffsets.word(bytes, l4 + 2);
    var transport =
        switch (question.protocol()) {
          case ICMP -> "icmp reply id " + HeaderOffsets.word(bytes, l4 + 4);
          case TCP ->
              "tcp %d > %d flags %d"
                  .formatted(
                      second, first, received.get(Field.TCP_FLAGS).orElseThrow().low() | ACK);
          case UDP, SCTP -> "%s %d > %d".formatted(question.protocol().word(), second, first);
        };
    return packet(
        question,
        received.get(Field.ETH_DST).orElseThrow().low(),
        hop,
        tag(received),
        /* source= */ destination(received),
        /* destination= */ source(received),
        transport);
  }

  /** Whether a packet is the reply to a ping. */
  static boolean isReply(Packet packet) {
    return packet.get(Field.ICMPV4_TYPE).map(Bits::low).filter(type -> type == REPLY).isPresent()
        || packet.get(Field.ICMPV6_TYPE).filter(type -> type.low() == REPLY_IPV6).isPresent();
  }

  static Address source(Packet packet) {
    return packet.address(Family::source).orElseThrow();
  }

  static Address destination(Packet packet) {
    return packet.address(Family::destination).orElseThrow();
  }

  private static int tag(Packet packet) {
    return (int) packet.get(Field.VLAN_TCI).orElseThrow().low() & 0xfff;
  }

  private static Packet packet(
      Question question,
      long from,
      long to,
      int tag,
      Address source,
      Address destination,
      String rest) {
    var text =
        "%s%s %s > %s %s"
            .formatted(
                ethernet(from, Address.mac(to).toString(), tag),
                source.isIpv4() ? "ip" : "ip6",
                source.toString(),
                destination.toString(),
                rest);
    var packet = Packet.parse(text);
    int missing = question.size() - (packet.length() - packet.headers().l3());
    return missing > 0 ? Packet.parse(text + " zeros " + missing) : packet;
  }
}
