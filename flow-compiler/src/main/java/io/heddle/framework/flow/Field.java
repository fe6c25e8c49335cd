package io.heddle.framework.flow;

import com.google.common.collect.Sets;
import java.util.EnumSet;
import java.util.Set;

/**
 * Fields that flows match and write: headers, metadata and registers. Each has its OXM or NXM class
 * and number in OpenFlow (OpenFlow 1.3 section 7.2.3.7; OVS ovs-fields(7)).
 */
public enum Field {
  IN_PORT("in_port", 0x8000, 0, 32),
  /** The ingress port as a register, which flows may {@link Action#mayReturn clear}. */
  IN_PORT_REGISTER("in_port_register", 0x0000, 0, 16),

  /** The logical switch or router that a packet is in: its tunnel_key. */
  DATAPATH("metadata", 0x8000, 2, 64),
  /** The logical port that a packet came in by: its tunnel_key; 0 if it is unknown. */
  INPORT("reg14", 0x0001, 14, 32),
  /** The gateway that has sent an announcement or a claim: its chassis_key. */
  ANNOUNCER(INPORT),
  /** The list of gateways of such a frame's source address; 0 for a claim. */
  ANNOUNCED_LIST(INPORT),
  /**
   * The logical port that a packet goes to: its tunnel_key, or the number of a {@link ReservedPorts
   * group}; 0 if it is not known yet.
   */
  OUTPORT("reg15", 0x0001, 15, 32),
  /** The chosen port of a forwarding group, counted from 0. */
  FORWARDING_MEMBER(OUTPORT),
  /** A hash of the IP address of a next hop. */
  NEIGHBOUR_KEY(OUTPORT),
  /**
   * What a gateway does while another one replaces it: waiting, or claiming its ports. The flow
   * that looks it up sets the output port again if it needs one.
   */
  GATEWAY_STATE(OUTPORT),
  /** The chassis that a packet goes to or, right after a tunnel, came from: its chassis_key. */
  CHASSIS("reg13", 0x0001, 13, 32),
  /** The rule that accepted a frame when it left the switch: a hash of the rule. */
  RULE_OUT("reg13", 0x0001, 13, 32),
  /** The port of a patch by which a gateway watches another one; see {@link Action.FirstLive}. */
  LINK("reg13", 0x0001, 13, 32),
  /** The mirror that gets a copy of the packet: its mirror_key. */
  MIRROR("reg13", 0x0001, 13, 32),
  /** The first 16 {@link Flag flags}, each with its own lifetime, and {@link Register#ZONE}. */
  FLAGS("reg10", 0x0001, 10, 32),

  /**
   * The IPv4 address that a routed packet goes to next: its destination or another router. If the
   * packet is answered with an ICMP error, the source address of the error.
   */
  NEXTHOP_IPV4("reg4", 0x0001, 4, 32),
  /** An IPv4 address while a flow swaps two of them. */
  SWAP_IPV4(NEXTHOP_IPV4),
  /** The port that a reply came in by, while access rules judge the reply as a request. */
  SAVED_INPORT(NEXTHOP_IPV4),
  /** The key of the switch, router or load balancer group whose services are searched. */
  SERVICE_SOURCE(NEXTHOP_IPV4),
  /**
   * The back end to which a client is bound: a hash of its address; 0 for none. Before that, the
   * number of the back end that a hash of the packet has chosen.
   */
  BACKEND(NEXTHOP_IPV4),
  /**
   * The IPv6 address that a routed packet goes to next, or the source address of an ICMPv6 error.
   */
  NEXTHOP_IPV6("xxreg0", 0x0001, 111, 128),
  /** A header while a flow swaps two of them. */
  SWAP(NEXTHOP_IPV6),
  /**
   * The source address for a packet that returns to its sender as a back end: that of the service,
   * or hairpin_snat_ip. For a reply to such a packet, its destination.
   */
  HAIRPIN_ADDRESS(NEXTHOP_IPV6),
  /** The destination of a request while connection tracking replaces it by that of a back end. */
  SERVICE_ADDRESS(NEXTHOP_IPV6),
  /** Its port. */
  SERVICE_PORT(NEXTHOP_IPV4),
  /** {@link Register#ROUTE_TABLE} and the {@link Flag flags} from 16 on. */
  ROUTE_TABLE("reg5", 0x0001, 5, 32),
  /**
   * The group of ECMP routes that a packet takes: the route_key of one of them. After routing, the
   * policy_key of a policy with several next hops.
   */
  ECMP_GROUP("reg6", 0x0001, 6, 32),
  /** The chain of policies that a packet has jumped to: the least policy_key in it. */
  POLICY_CHAIN(ECMP_GROUP),
  /** The chosen route or next hop of the group, counted from 0. */
  ECMP_MEMBER("reg7", 0x0001, 7, 32),
  /**
   * The conntrack zone of the router that a packet is in, if load balancers have services there.
   */
  ROUTER_ZONE("reg6", 0x0001, 6, 32),
  /** The length in bytes of the largest IP packet that fits through the link or tunnel ahead. */
  MTU("reg8", 0x0001, 8, 32),
  /** The ID of the group of network functions that access rules send a frame to; 0 for none. */
  FUNCTION("reg8", 0x0001, 8, 32),
  /** The {@link Mark marks} of the packet. */
  MARKS("reg8", 0x0001, 8, 32),
  /** The number of the {@link Punt reason} why the controller gets the packet. */
  PUNT("reg9", 0x0001, 9, 32),
  /** The kind of a heartbeat from the controller; 0 for a regular one. */
  HEARTBEAT(PUNT),
  /** An interface of a migrating VM; 0 if the VM has announced itself there. */
  AWAITED(PUNT),
  /**
   * The port that has the address that a neighbour solicitation asks for: the lower 32 bits of its
   * MAC address.
   */
  OWNER_MAC("reg11", 0x0001, 11, 32),
  /** The rule that accepted a frame when it entered the switch: a hash of the rule. */
  RULE("reg11", 0x0001, 11, 32),
  /** The number of the list of gateways that a router's port has; 0 unless it has several. */
  GATEWAY_LIST("reg11", 0x0001, 11, 32),
  /** The gateway for hosts that cannot watch any yet: its chassis_key. */
  FIRST_GATEWAY(GATEWAY_LIST),
  /**
   * The conntrack zone of a router's translations in bits 0 to 15. Bit 16 is set if an ICMP error
   * must not leave untranslated.
   */
  NAT_ZONE("reg12", 0x0001, 12, 32),
  /**
   * The same port: the upper 16 bits of its MAC address in bits 0 to 15, its tunnel_key in bits 16
   * to 30, and bit 31 set if it leads to a router.
   */
  OWNER("reg12", 0x0001, 12, 32),

  /**
   * The service that a packet is for; 0 if it is for none. Bits 0 to 11: the number of its back
   * ends, then the chosen one, from 0. Bits 12 to 31: the group_key of the load balancer group that
   * has it; 0 if the switch or router has it itself.
   */
  SERVICE("reg12", 0x0001, 12, 32),

  /**
   * The groups of the port that a frame is filtered for, as one number for each set of groups; 0 if
   * it is in none.
   */
  CLASS("xreg3", 0x8001, 3, 64),

  /** The VNI of a tunnelled packet: the tunnel_key of its logical switch. */
  TUNNEL_ID("tun_id", 0x8000, 38, 64),
  /**
   * The Geneve option of class 0x0102, type 0x80: the ingress port in bits 16 to 30, the egress
   * port in bits 0 to 15, and {@link Mark#REPLY} in bit 31. Other marks replace the ingress port.
   */
  TUNNEL_PORTS("tun_metadata0", 0x0001, 40, 32),
  /** The address of the host that a tunnelled packet came from; 0 if it is an IPv6 address. */
  TUNNEL_SRC_IPV4("tun_src", 0x0001, 31, 32),
  /** The same for IPv6. */
  TUNNEL_SRC_IPV6("tun_ipv6_src", 0x0001, 109, 128),
  /**
   * The address that a tunnel port for several hosts sends a packet to; 0 if it is an IPv6 address.
   */
  TUNNEL_DST_IPV4("tun_dst", 0x0001, 32, 32),
  /** The same for IPv6. */
  TUNNEL_DST_IPV6("tun_ipv6_dst", 0x0001, 110, 128),

  /**
   * Bits of {@link ConnectionState}; 0 if the packet was not tracked. Read only, as the zone is.
   */
  CT_STATE("ct_state", 0x0001, 105, 32),
  CT_ZONE("ct_zone", 0x0001, 106, 16),
  /** Kept with the connection; written only by {@link Action.Ct}, like the label. */
  CT_MARK("ct_mark", 0x0001, 107, 32),
  CT_LABEL("ct_label", 0x0001, 108, 128),
  /**
   * The headers of the packet that began the connection, before translation. These fields are read
   * only, and 0 if the packet is untracked or invalid.
   */
  CT_PROTO("ct_nw_proto", 0x0001, 119, 8),
  CT_IPV4_SRC("ct_nw_src", 0x0001, 120, 32),
  CT_IPV4_DST("ct_nw_dst", 0x0001, 121, 32),
  CT_IPV6_SRC("ct_ipv6_src", 0x0001, 122, 128),
  CT_IPV6_DST("ct_ipv6_dst", 0x0001, 123, 128),
  /** For ICMP its type. */
  CT_PORT_SRC("ct_tp_src", 0x0001, 124, 16),
  /** For ICMP its code. */
  CT_PORT_DST("ct_tp_dst", 0x0001, 125, 16),
  /** The conjunction whose clauses all match ({@link Action.Conjunction}). Read only. */
  CONJUNCTION("conj_id", 0x0001, 37, 32),

  /** The mark that the host's Linux kernel gave the packet; 0 if it has none. */
  PACKET_MARK("pkt_mark", 0x0001, 33, 32),

  ETH_DST("eth_dst", 0x8000, 3, 48),
  ETH_SRC("eth_src", 0x8000, 4, 48),
  ETH_TYPE("eth_type", 0x8000, 5, 16),
  /** The VLAN tag; bit 12 is set if there is one. Writing 0 removes the tag. */
  VLAN_TCI("vlan_tci", 0x0000, 4, 16),
  /**
   * The six bits of RFC 2474, right-aligned. This field and those up to IP_FRAG are for IPv4 and
   * IPv6.
   */
  IP_DSCP("nw_tos_shifted", 0x8000, 8, 6),
  IP_ECN("nw_ecn", 0x8000, 9, 2),
  IP_PROTO("nw_proto", 0x8000, 10, 8),
  /** The hop limit in IPv6. */
  IP_TTL("nw_ttl", 0x0001, 29, 8),
  /** Bit 0: it is a fragment; bit 1: not the first one. Read only. */
  IP_FRAG("ip_frag", 0x0001, 26, 2),
  IPV4_SRC("nw_src", 0x8000, 11, 32),
  IPV4_DST("nw_dst", 0x8000, 12, 32),
  TCP_SRC("tcp_src", 0x8000, 13, 16),
  TCP_DST("tcp_dst", 0x8000, 14, 16),
  /** Read only. */
  TCP_FLAGS("tcp_flags", 0x0001, 34, 12),
  UDP_SRC("udp_src", 0x8000, 15, 16),
  UDP_DST("udp_dst", 0x8000, 16, 16),
  SCTP_SRC("sctp_src", 0x8000, 17, 16),
  SCTP_DST("sctp_dst", 0x8000, 18, 16),
  ICMPV4_TYPE("icmp_type", 0x8000, 19, 8),
  ICMPV4_CODE("icmp_code", 0x8000, 20, 8),
  ARP_OP("arp_op", 0x8000, 21, 16),
  ARP_SPA("arp_spa", 0x8000, 22, 32),
  ARP_TPA("arp_tpa", 0x8000, 23, 32),
  ARP_SHA("arp_sha", 0x8000, 24, 48),
  ARP_THA("arp_tha", 0x8000, 25, 48),
  IPV6_SRC("ipv6_src", 0x8000, 26, 128),
  IPV6_DST("ipv6_dst", 0x8000, 27, 128),
  IPV6_LABEL("ipv6_label", 0x8000, 28, 20),
  ICMPV6_TYPE("icmpv6_type", 0x8000, 29, 8),
  ICMPV6_CODE("icmpv6_code", 0x8000, 30, 8),
  /** The address that a neighbour discovery message is about (RFC 4861 section 4.3). */
  ND_TARGET("nd_target", 0x8000, 31, 128),
  /** The link-layer address option of a solicitation; 0 if it has none. */
  ND_SLL("nd_sll", 0x8000, 32, 48),
  /** The link-layer address option of an advertisement; 0 if it has none. */
  ND_TLL("nd_tll", 0x8000, 33, 48),
  /** The flags in the highest bits, and the reserved bits after them (RFC 4861 section 4.4). */
  ND_RESERVED("nd_reserved", 0x1000, 1, 32),
  /**
   * The type of the first link-layer address option; 0 if there is none. If a flow writes this
   * field or the flags, Open vSwitch writes this type to the message's first option.
   */
  ND_OPTIONS_TYPE("nd_options_type", 0x1000, 2, 8);

  /** The fields that are headers of packets. */
  static final Set<Field> HEADERS = Sets.immutableEnumSet(EnumSet.range(ETH_DST, ND_OPTIONS_TYPE));

  private final String text;
  private final int oxmClass;
  private final int oxmField;
  private final int width;
  private final Field storage;

  Field(String text, int oxmClass, int oxmField, int width) {
    this.text = text;
    this.oxmClass = oxmClass;
    this.oxmField = oxmField;
    this.width = width;
    this.storage = this;
  }

  /** Scratch space: a name for another field's register while that field is not needed. */
  Field(Field lender) {
    this.text = lender.text;
    this.oxmClass = lender.oxmClass;
    this.oxmField = lender.oxmField;
    this.width = lender.width;
    this.storage = lender;
  }

  /** The field whose register scratch space borrows; for all other fields, the field itself. */
  public Field storage() {
    return storage;
  }

  /** Whether it borrows another field's register; see {@link Register#scratch}. */
  public boolean scratch() {
    return storage != this;
  }

  public int oxmClass() {
    return oxmClass;
  }

  public int oxmField() {
    return oxmField;
  }

  /** In bits. */
  public int width() {
    return width;
  }

  /** In bytes, as in OXM, where a field of three bytes has four. */
  public int length() {
    int bytes = (width + 7) / 8;
    return bytes == 3 ? 4 : bytes;
  }

  /** Whether flows can match single bits; otherwise they match the whole field (ovs-fields(7)). */
  public boolean maskable() {
    return switch (this) {
      case IN_PORT,
          IN_PORT_REGISTER,
          CT_ZONE,
          CT_PROTO,
          CONJUNCTION,
          ETH_TYPE,
          IP_DSCP,
          IP_ECN,
          IP_PROTO,
          IP_TTL,
          ICMPV4_TYPE,
          ICMPV4_CODE,
          ICMPV6_TYPE,
          ICMPV6_CODE,
          ARP_OP,
          ND_RESERVED,
          ND_OPTIONS_TYPE ->
          false;
      default -> true;
    };
  }

  /**
   * Whether actions can write the field (ovs-fields(7)), except the mark and label of connections.
   */
  public boolean writable() {
    return switch (this) {
      case ETH_TYPE,
          IP_PROTO,
          IP_FRAG,
          TCP_FLAGS,
          CT_STATE,
          CT_ZONE,
          CT_MARK,
          CT_LABEL,
          CT_PROTO,
          CT_IPV4_SRC,
          CT_IPV4_DST,
          CT_IPV6_SRC,
          CT_IPV6_DST,
          CT_PORT_SRC,
          CT_PORT_DST,
          CONJUNCTION ->
          false;
      default -> true;
    };
  }

  /** Whether connection tracking stores the field, so that {@link Action.Ct} can write it. */
  public boolean kept() {
    return this == CT_MARK || this == CT_LABEL;
  }

  /** The 32-bit OXM header without a mask; a tunnel option's length is that of its mapping. */
  public int header() {
    return oxmClass << 16 | oxmField << 9 | length();
  }

  /** All of the field's bits. */
  public Bits all() {
    return Bits.ones(width);
  }

  /** Its name as ovs-ofctl(8) writes it. */
  @Override
  public String toString() {
    return text;
  }
}
