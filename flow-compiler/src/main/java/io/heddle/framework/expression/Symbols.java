package io.heddle.framework.expression;

import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Field;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** All symbols, each defined by earlier ones. */
final class Symbols {
  private static final Map<String, Symbol> ALL = new LinkedHashMap<>();

  /** Names that OVN defines for its own flows. */
  private static final Set<String> INTERNAL = new HashSet<>();

  private static final int TRACKED = Integer.numberOfTrailingZeros(ConnectionState.TRACKED.bit());

  static {
    port("inport", Field.INPORT);
    port("outport", Field.OUTPORT);
    ethernet();
    ip();
    transport();
    icmp();
    arp();
    neighbours();
    connections();
    registers();
  }

  private Symbols() {}

  static Optional<Symbol> find(String name) {
    return Optional.ofNullable(ALL.get(name));
  }

  /** Names fields of the same protocol as one that does not exist, as advice for users. */
  static String alternatives(String name) {
    var protocol = name.substring(0, name.indexOf('.') + 1);
    var fields =
        ALL.keySet().stream().filter(n -> !protocol.isEmpty() && n.startsWith(protocol)).toList();
    return fields.isEmpty()
        ? "use one such as ip4.src or tcp.dst"
        : "use one of " + String.join(", ", fields);
  }

  /** Whether OVN has a field with this name that has no meaning here. */
  static boolean internal(String name) {
    return INTERNAL.contains(name);
  }

  private static void ethernet() {
    number("eth.src", Field.ETH_SRC, "1");
    number("eth.dst", Field.ETH_DST, "1");
    kind("eth.type", Field.ETH_TYPE, "1");
    predicate("eth.bcast", "eth.dst == ff:ff:ff:ff:ff:ff");
    predicate("eth.mcast", "eth.dst[40]");
    predicate("eth.mcastv6", "eth.dst[32..47] == 0x3333");
    number("vlan.tci", Field.VLAN_TCI, "1");
    predicate("vlan.present", "vlan.tci[12]");
    bits("vlan.pcp", Field.VLAN_TCI, 13, 3, "vlan.present");
    bits("vlan.vid", Field.VLAN_TCI, 0, 12, "vlan.present");
  }

  private static void ip() {
    predicate("ip4", "eth.type == 0x800");
    predicate("ip6", "eth.type == 0x86dd");
    predicate("ip", "eth.type == {0x800, 0x86dd}");
    kind("ip.proto", Field.IP_PROTO, "ip");
    number("ip.dscp", Field.IP_DSCP, "ip");
    number("ip.ecn", Field.IP_ECN, "ip");
    number("ip.ttl", Field.IP_TTL, "ip");
    number("ip.frag", Field.IP_FRAG, "ip");
    predicate("ip.is_frag", "ip.frag[0]");
    predicate("ip.later_frag", "ip.frag[1]");
    predicate("ip.first_frag", "ip.is_frag && !ip.later_frag");
    number("ip4.src", Field.IPV4_SRC, "ip4");
    number("ip4.dst", Field.IPV4_DST, "ip4");
    predicate("ip4.src_mcast", "ip4.src[28..31] == 0xe");
    predicate("ip4.mcast", "eth.mcast && ip4.dst[28..31] == 0xe");
    number("ip6.src", Field.IPV6_SRC, "ip6");
    number("ip6.dst", Field.IPV6_DST, "ip6");
    number("ip6.label", Field.IPV6_LABEL, "ip6");
    // RFC 4291 section 2.7.1.
    predicate("ip6.mcast_rsvd", "ip6.dst[116..127] == 0xff0 && ip6.dst[0..111] == 0");
    predicate("ip6.mcast_all_nodes", "ip6.dst == {ff01::1, ff02::1}");
    predicate("ip6.mcast_all_rtrs", "ip6.dst == {ff01::2, ff02::2, ff05::2}");
    predicate("ip6.mcast_sol_node", "ip6.dst == ff02::1:ff00:0/104");
    predicate(
        "ip6.mcast_flood",
        "eth.mcastv6 && (ip6.mcast_rsvd || ip6.mcast_all_nodes || ip6.mcast_all_rtrs"
            + " || ip6.mcast_sol_node)");
    predicate("ip6.mcast", "eth.mcastv6 && ip6.dst[120..127] == 0xff");
  }

  private static void transport() {
    predicate("tcp", "ip.proto == 6");
    number("tcp.src", Field.TCP_SRC, "tcp");
    number("tcp.dst", Field.TCP_DST, "tcp");
    number("tcp.flags", Field.TCP_FLAGS, "tcp");
    predicate("udp", "ip.proto == 17");
    number("udp.src", Field.UDP_SRC, "udp");
    number("udp.dst", Field.UDP_DST, "udp");
    predicate("sctp", "ip.proto == 132");
    number("sctp.src", Field.SCTP_SRC, "sctp");
    number("sctp.dst", Field.SCTP_DST, "sctp");
  }

  private static void icmp() {
    predicate("icmp4", "ip4 && ip.proto == 1");
    kind("icmp4.type", Field.ICMPV4_TYPE, "icmp4");
    kind("icmp4.code", Field.ICMPV4_CODE, "icmp4");
    predicate("igmp", "ip4.mcast && ip.proto == 2");
    predicate("icmp6", "ip6 && ip.proto == 58");
    kind("icmp6.type", Field.ICMPV6_TYPE, "icmp6");
    kind("icmp6.code", Field.ICMPV6_CODE, "icmp6");
    predicate("icmp", "icmp4 || icmp6");
    // RFC 2710 and RFC 3810.
    predicate("mldv1", "eth.mcastv6 && ip6.src == fe80::/10 && icmp6.type == {130, 131, 132}");
    predicate("mldv2", "eth.mcastv6 && ip6.dst == ff02::16 && icmp6.type == 143");
  }

  private static void arp() {
    predicate("arp", "eth.type == 0x806");
    predicate("rarp", "eth.type == 0x8035");
    for (var protocol : new String[] {"arp", "rarp"}) {
      kind(protocol + ".op", Field.ARP_OP, protocol);
      number(protocol + ".spa", Field.ARP_SPA, protocol);
      number(protocol + ".sha", Field.ARP_SHA, protocol);
      number(protocol + ".tpa", Field.ARP_TPA, protocol);
      number(protocol + ".tha", Field.ARP_THA, protocol);
    }
  }

  private static void neighbours() {
    var whole = " && icmp6.code == 0 && ip.ttl == 255";
    predicate("nd", "icmp6.type == {135, 136}" + whole);
    predicate("nd_ns", "icmp6.type == 135" + whole);
    predicate("nd_ns_mcast", "ip6.mcast && icmp6.type == 135" + whole);
    predicate("nd_na", "icmp6.type == 136" + whole);
    predicate("nd_rs", "icmp6.type == 133" + whole);
    predicate("nd_ra", "icmp6.type == 134" + whole);
    number("nd.target", Field.ND_TARGET, "nd");
    number("nd.sll", Field.ND_SLL, "nd_ns");
    number("nd.tll", Field.ND_TLL, "nd_na");
  }

  /** Packets that were not tracked have the value 0 in all of these. */
  private static void connections() {
    // Open vSwitch refuses to match bits without a meaning.
    bits("ct_state", Field.CT_STATE, 0, ConnectionState.values().length, "1");
    bits("ct.trk", Field.CT_STATE, TRACKED, 1, "1");
    for (var state : ConnectionState.values()) {
      int bit = Integer.numberOfTrailingZeros(state.bit());
      if (bit != TRACKED) {
        bits("ct." + state, Field.CT_STATE, bit, 1, "ct.trk");
      }
    }
    for (var name : new String[] {"ct_mark", "ct.mark"}) {
      number(name, Field.CT_MARK, "1");
    }
    for (var name : new String[] {"ct_label", "ct.label"}) {
      number(name, Field.CT_LABEL, "1");
    }
    bits("ct_label.label", Field.CT_LABEL, 96, 32, "1");
    for (var name : new String[] {"ct_mark", "ct_label"}) {
      // Only the number that refused connections have in place of a rule's begins with these bits.
      // It is in one of two places.
      predicate(name + ".blocked", "ct_label[30..31] == 3 || ct_label[62..63] == 3");
    }
    internal("ct_mark.", "natted", "skip_snat", "force_snat", "ecmp_reply_port", "obs_stage");
    internal("ct_mark.", "allow_established", "obs_collector_id");
    internal("ct_label.", "natted", "skip_snat", "force_snat", "ecmp_reply_port");
    internal("ct_label.", "ecmp_reply_eth", "obs_point_id", "obs_unused", "acl_id");
    internal("ct_label.", "nf", "nf_id", "tun_if", "tun_if_id");
  }

  /**
   * Registers in which OVN's own flows keep intermediate results, and fields that only its actions
   * write.
   */
  private static void registers() {
    internal("reg", "0", "1", "2", "3", "4", "5", "6", "7", "8", "9");
    internal("xreg", "0", "1", "2", "3", "4");
    internal("xxreg", "0", "1");
    internal("", "flags", "remote_outport", "__inport", "__outport");
    internal("", "from_evpn_vtep", "to_evpn_vtep");
    internal("flags.", "loopback", "force_snat_for_dnat", "force_snat_for_lb");
    internal("flags.", "skip_snat_for_lb", "use_snat_zone", "localnet", "icmp_snat");
    internal("flags.", "tunnel_rx", "unsnat_new", "unsnat_not_tracked", "network_id");
    internal("flags.", "from_ctrl", "igmp_loopback", "pkt_sampled");
    internal("", "icmp4.frag_mtu", "icmp6.frag_mtu", "icmp4.inner_ip4.src");
    number("pkt.mark", Field.PACKET_MARK, "1");
  }

  private static void port(String name, Field field) {
    ALL.put(name, new Symbol.Port(name, field));
  }

  private static void number(String name, Field field, String prerequisite) {
    bits(name, field, 0, field.width(), prerequisite);
  }

  private static void bits(String name, Field field, int low, int width, String prerequisite) {
    ALL.put(
        name, new Symbol.Numeric(name, field, low, width, true, Expression.builtIn(prerequisite)));
  }

  /** A number that identifies something, such as a type, so that its order has no meaning. */
  private static void kind(String name, Field field, String prerequisite) {
    var needs = Expression.builtIn(prerequisite);
    ALL.put(name, new Symbol.Numeric(name, field, 0, field.width(), false, needs));
  }

  private static void predicate(String name, String meaning) {
    ALL.put(name, new Symbol.Predicate(name, Expression.builtIn(meaning)));
  }

  private static void internal(String prefix, String... names) {
    for (var name : names) {
      INTERNAL.add(prefix + name);
    }
  }
}
