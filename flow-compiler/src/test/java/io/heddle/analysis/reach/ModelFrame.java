package io.heddle.analysis.reach;

import io.heddle.framework.packet.Packet;

/**
 * A packet in the model.
 *
 * @param protocol the IP version, or none
 * @param from an IP address; empty without IP
 * @param to an IP address; empty without IP
 * @param ttl the TTL or hop limit of IP
 * @param payload the text of what follows the IP header, or the Ethernet header without IP
 */
record ModelFrame(
    String fromMac,
    String toMac,
    Protocol protocol,
    String from,
    String to,
    int ttl,
    String payload) {

  /** With an ID, because Open vSwitch gives a reply of zeros the checksum 0. */
  static final String ECHO = "icmp echo id 1";

  static final String REPLY = "icmp reply id 1";

  enum Protocol {
    NONE,
    IPV4,
    IPV6
  }

  static Protocol protocol(String ip) {
    return ip.contains(":") ? Protocol.IPV6 : Protocol.IPV4;
  }

  ModelFrame between(String source, String destination) {
    return new ModelFrame(source, destination, protocol, from, to, ttl, payload);
  }

  ModelFrame withTtl(int other) {
    return new ModelFrame(fromMac, toMac, protocol, from, to, other, payload);
  }

  /** The reply to an echo request, with that TTL. */
  ModelFrame replied(int with) {
    return new ModelFrame(fromMac, toMac, protocol, to, from, with, REPLY);
  }

  String text() {
    return "eth " + fromMac + " > " + toMac + " " + body();
  }

  private String body() {
    return switch (protocol) {
      case NONE -> payload;
      case IPV4 -> "ip " + from + " > " + to + " ttl " + ttl + " " + payload;
      case IPV6 -> "ip6 " + from + " > " + to + " hops " + ttl + " " + payload;
    };
  }

  Packet packet() {
    return Packet.parse(text());
  }
}
