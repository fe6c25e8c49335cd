package io.heddle.firewall;

import io.heddle.framework.packet.Packet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A frame that a VM sends.
 *
 * @param conversation empty for frames that belong to none
 * @param byClient whether the conversation's client sends it
 * @param fields the values of its fields, by their names in matches; it has no other fields
 * @param payload what follows the addresses, in the notation of packet tests
 */
record Frame(
    Optional<Conversation> conversation,
    boolean byClient,
    Kind kind,
    Map<String, String> fields,
    String payload) {
  static final String BROADCAST = "ff:ff:ff:ff:ff:ff";

  /** What connection tracking and rules do with a frame. */
  enum Kind {
    /** May begin a connection. */
    OPENING,
    /** Belongs to a connection or is invalid. */
    ANSWER,
    /** An ICMP error about a packet of the conversation. */
    ERROR,
    /** Belongs to no connection. */
    UNTRACKED,
    /** Neighbour discovery, which all rules let pass. */
    NEIGHBOUR
  }

  String text() {
    return "eth " + fields.get("eth.src") + " > " + fields.get("eth.dst") + payload;
  }

  boolean broadcast() {
    return fields.get("eth.dst").equals(BROADCAST);
  }

  /** The frame after the router has forwarded it. */
  Frame routed(String from, String to) {
    var changed = new LinkedHashMap<>(fields);
    changed.put("eth.src", from);
    changed.put("eth.dst", to);
    changed.computeIfPresent("ip.ttl", (name, ttl) -> "" + (Integer.parseInt(ttl) - 1));
    return new Frame(conversation, byClient, kind, changed, payload);
  }

  /** The same frame with swapped addresses and ports. */
  Frame reversed() {
    var swapped = new LinkedHashMap<>(fields);
    fields.forEach(
        (name, value) -> {
          if (name.endsWith(".src")) {
            var other = name.replace(".src", ".dst");
            swapped.put(name, fields.get(other));
            swapped.put(other, value);
          }
        });
    return new Frame(conversation, !byClient, kind, swapped, payload);
  }

  /** A TCP segment with these flags, a datagram, or an echo request or reply. */
  static Frame of(Conversation in, boolean byClient, int flags, int ttl, int dscp) {
    var fields = addressed(in, byClient, ttl, dscp);
    int from = byClient ? in.clientPort() : in.serverPort();
    int to = byClient ? in.serverPort() : in.clientPort();
    if (in.protocol().equals("icmp")) {
      icmp(fields, in.ipv6(), in.ipv6() ? (byClient ? 128 : 129) : (byClient ? 8 : 0), 0);
      var message = (byClient ? " icmp echo" : " icmp reply") + " id " + in.clientPort();
      return frame(in, byClient, byClient ? Kind.OPENING : Kind.ANSWER, fields, message);
    }
    boolean tcp = in.protocol().equals("tcp");
    fields.put("ip.proto", tcp ? "6" : in.protocol().equals("udp") ? "17" : "132");
    fields.put(in.protocol() + ".src", "" + from);
    fields.put(in.protocol() + ".dst", "" + to);
    var transport = " " + in.protocol() + " " + from + " > " + to;
    if (!tcp) {
      return frame(in, byClient, Kind.OPENING, fields, transport);
    }
    fields.put("tcp.flags", "" + flags);
    var kind = flags == 0x12 ? Kind.ANSWER : Kind.OPENING;
    return frame(in, byClient, kind, fields, transport + " flags " + flags);
  }

  /** An ICMP error by which the receiver of a packet reports an unreachable port. */
  static Frame unreachable(Frame about) {
    var in = about.conversation().orElseThrow();
    var fields = addressed(in, !about.byClient(), 64, 0);
    icmp(fields, in.ipv6(), in.ipv6() ? 1 : 3, in.ipv6() ? 4 : 3);
    var quoted = Packet.parse(about.text()).hex().substring(2 * 14);
    var type = in.ipv6() ? " icmp type 1 code 4" : " icmp type 3 code 3";
    return frame(in, !about.byClient(), Kind.ERROR, fields, type + " data 00000000" + quoted);
  }

  private static Map<String, String> addressed(
      Conversation in, boolean byClient, int ttl, int dscp) {
    var from = byClient ? in.client() : in.server();
    var to = byClient ? in.server() : in.client();
    boolean near = from.network().equals(to.network());
    var fields = ethernet(from, near ? to : End.linkOf(from.network()), in.ipv6() ? 34525 : 2048);
    fields.put(in.ipv6() ? "ip6.src" : "ip4.src", in.ipv6() ? from.ip6() : from.ip4());
    fields.put(in.ipv6() ? "ip6.dst" : "ip4.dst", in.ipv6() ? to.ip6() : to.ip4());
    fields.put("ip.ttl", "" + ttl);
    fields.put("ip.dscp", "" + dscp);
    fields.put("ip.frag", "0");
    return fields;
  }

  private static Map<String, String> ethernet(End from, End to, int type) {
    var fields = new LinkedHashMap<String, String>();
    fields.put("eth.src", from.mac());
    fields.put("eth.dst", to.mac());
    fields.put("eth.type", "" + type);
    return fields;
  }

  private static void icmp(Map<String, String> fields, boolean ipv6, int type, int code) {
    fields.put("ip.proto", ipv6 ? "58" : "1");
    fields.put(ipv6 ? "icmp6.type" : "icmp4.type", "" + type);
    fields.put(ipv6 ? "icmp6.code" : "icmp4.code", "" + code);
  }

  private static Frame frame(
      Conversation in, boolean byClient, Kind kind, Map<String, String> fields, String transport) {
    var payload =
        (in.ipv6()
                ? " ip6 " + fields.get("ip6.src") + " > " + fields.get("ip6.dst") + " hops "
                : "")
            + (in.ipv6()
                ? ""
                : " ip " + fields.get("ip4.src") + " > " + fields.get("ip4.dst") + " ttl ")
            + fields.get("ip.ttl")
            + " dscp "
            + fields.get("ip.dscp")
            + transport;
    return new Frame(Optional.of(in), byClient, kind, fields, payload);
  }

  private static Frame other(Kind kind, Map<String, String> fields, String payload) {
    return new Frame(Optional.empty(), true, kind, fields, payload);
  }

  /** A request for an address by DHCP, which all VMs of the network receive. */
  static Frame dhcp(End from) {
    var fields = ethernet(from, from, 2048);
    fields.put("eth.dst", BROADCAST);
    fields.put("ip4.src", from.ip4());
    fields.put("ip4.dst", "255.255.255.255");
    fields.put("ip.proto", "17");
    fields.put("ip.ttl", "64");
    fields.put("ip.dscp", "0");
    fields.put("ip.frag", "0");
    fields.put("udp.src", "68");
    fields.put("udp.dst", "67");
    return other(
        Kind.UNTRACKED, fields, " ip " + from.ip4() + " > 255.255.255.255 ttl 64 udp 68 > 67");
  }

  /** A frame of another protocol. */
  static Frame experimental(End from, End to) {
    return other(Kind.UNTRACKED, ethernet(from, to, 0x88b5), " \"neither IP nor ARP\"");
  }

  static Frame arpReply(End from, End to) {
    var fields = ethernet(from, to, 0x806);
    fields.put("arp.op", "2");
    fields.put("arp.spa", from.ip4());
    fields.put("arp.tpa", to.ip4());
    return other(
        Kind.UNTRACKED,
        fields,
        " arp reply " + from.ip4() + " is-at " + from.mac() + " to " + to.ip4());
  }

  static Frame advertisement(End from, End to) {
    var fields = ethernet(from, to, 34525);
    return other(
        Kind.NEIGHBOUR,
        fields,
        " ip6 " + from.ip6() + " > " + to.ip6() + " icmp advertise " + from.ip6());
  }
}
