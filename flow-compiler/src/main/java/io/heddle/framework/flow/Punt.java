package io.heddle.framework.flow;

import com.google.common.base.Enums;
import com.google.common.collect.Sets;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reasons why a switch sends a packet to the controller: tasks that it cannot do by itself.
 * Packet-ins contain the name of the reason, so that controllers of different versions understand
 * each other's flows. Flows contain the number, so a reason keeps its number forever, and a new
 * reason gets the next one.
 *
 * <p>Packet-ins also contain registers. Unless a reason describes others, these are:
 *
 * <ul>
 *   <li>{@link Field#DATAPATH}, {@link Field#INPORT} and {@link Field#ROUTE_TABLE}: the router, the
 *       port by which the packet entered it, and the route table for this port.
 *   <li>For ICMP errors, the next hop register of the packet's IP version: the source address of
 *       the error. {@link Field#MTU} is the length of the largest packet that would have fitted. If
 *       a tunnel is too narrow, the datapath is the switch that the packet is in, and the error
 *       comes from the packet's destination, because there may be no router on the way.
 *   <li>For next hops with an unknown MAC address, the next hop register: this next hop. The
 *       datapath is the switch in which the controller looks for it, and the port is the switch
 *       port that leads to the router, or 0 if it is unknown. The source MAC address of the packet
 *       is that of the router's port.
 *   <li>For router solicitations and announcements, the datapath and port: the switch, and the port
 *       by which the packet entered it.
 * </ul>
 */
public enum Punt {
  /** The TTL expires at this router (ICMP type 11 code 0, RFC 792). */
  ICMPV4_TIME_EXCEEDED(1, Meter.ICMPV4_ERRORS, Field.NEXTHOP_IPV4),
  /** The router has no route to the destination (ICMP type 3 code 0). */
  ICMPV4_UNREACHABLE_NET(2, Meter.ICMPV4_ERRORS, Field.NEXTHOP_IPV4),
  /** The next hop did not answer ARP requests, or a service refuses a ping (ICMP type 3 code 1). */
  ICMPV4_UNREACHABLE_HOST(3, Meter.ICMPV4_ERRORS, Field.NEXTHOP_IPV4),
  /** The router does not support the protocol of a packet to itself (ICMP type 3 code 2). */
  ICMPV4_UNREACHABLE_PROTOCOL(4, Meter.ICMPV4_ERRORS, Field.NEXTHOP_IPV4),
  /** The router has no service at the UDP port of a packet to itself (ICMP type 3 code 3). */
  ICMPV4_UNREACHABLE_PORT(5, Meter.ICMPV4_ERRORS, Field.NEXTHOP_IPV4),
  /**
   * The packet is longer than the MTU ahead and must not be fragmented (ICMP type 3 code 4, RFC
   * 1191).
   */
  ICMPV4_FRAGMENTATION_NEEDED(6, Meter.ICMPV4_ERRORS, Field.NEXTHOP_IPV4, Field.MTU),

  /** The hop limit expires at this router (ICMPv6 type 3 code 0, RFC 4443). */
  ICMPV6_TIME_EXCEEDED(7, Meter.ICMPV6_ERRORS, Field.NEXTHOP_IPV6),
  /** The router has no route to the destination (ICMPv6 type 1 code 0). */
  ICMPV6_UNREACHABLE_NET(8, Meter.ICMPV6_ERRORS, Field.NEXTHOP_IPV6),
  /** The next hop did not answer neighbour solicitations (ICMPv6 type 1 code 3). */
  ICMPV6_UNREACHABLE_HOST(9, Meter.ICMPV6_ERRORS, Field.NEXTHOP_IPV6),
  /** The router does not support the protocol of a packet to itself (ICMPv6 type 4 code 1). */
  ICMPV6_UNREACHABLE_PROTOCOL(10, Meter.ICMPV6_ERRORS, Field.NEXTHOP_IPV6),
  /** The router has no service at the UDP port of a packet to itself (ICMPv6 type 1 code 4). */
  ICMPV6_UNREACHABLE_PORT(11, Meter.ICMPV6_ERRORS, Field.NEXTHOP_IPV6),
  /** The packet is longer than the MTU ahead (ICMPv6 type 2 code 0). */
  ICMPV6_PACKET_TOO_BIG(12, Meter.ICMPV6_ERRORS, Field.NEXTHOP_IPV6, Field.MTU),

  /** The IPv4 packet does not fit through the tunnel to its destination's chassis. */
  ICMPV4_TUNNEL_TOO_NARROW(13, Meter.ICMPV4_ERRORS, Field.MTU),
  /** The IPv6 packet does not fit through the tunnel to its destination's chassis. */
  ICMPV6_TUNNEL_TOO_NARROW(14, Meter.ICMPV6_ERRORS, Field.MTU),

  /**
   * The router has no service at the TCP port of a segment to itself (RFC 9293 section 3.10.7.1),
   * or no back end for a service to which an SCTP packet is sent (RFC 9260 section 8.4).
   */
  TCP_RESET(15, Meter.TCP_RESETS),

  /** The MAC address of an IPv4 next hop is unknown. */
  RESOLVE_IPV4(16, Meter.RESOLVE_IPV4, Field.NEXTHOP_IPV4),
  /** The MAC address of an IPv6 next hop is unknown. */
  RESOLVE_IPV6(17, Meter.RESOLVE_IPV6, Field.NEXTHOP_IPV6),

  /** A router receives an ARP packet with the MAC address of a neighbour. */
  NEIGHBOUR_HEARD_ARP(18, Meter.HEARD_ARP),
  /** A router receives a neighbour discovery packet with the MAC address of a neighbour. */
  NEIGHBOUR_HEARD_ND(19, Meter.HEARD_ND),
  /** A host asks for routers (RFC 4861 section 4.1). */
  ROUTER_SOLICITATION(20, Meter.ROUTER_SOLICITATIONS, Set.of(Field.DATAPATH, Field.INPORT)),
  /** A BFD packet comes from a next hop that a router port watches (RFC 5881). */
  BFD(21, Meter.BFD, Set.of(Field.DATAPATH, Field.INPORT)),
  /**
   * A solicitation became an advertisement, but has no room for the link-layer address (RFC 4861
   * section 4.4). {@link Field#INPORT} is the switch port that it came by.
   */
  NEIGHBOUR_ADVERTISEMENT(
      22, Meter.NEIGHBOUR_ADVERTISEMENTS, Set.of(Field.DATAPATH, Field.INPORT, Field.OWNER)),
  /** A switch port announces, by ARP, another MAC address for an IP address that a router knows. */
  NEIGHBOUR_ANNOUNCED_ARP(23, Meter.HEARD_ARP, Set.of(Field.DATAPATH, Field.INPORT)),
  /**
   * A switch port announces, by neighbour discovery, another MAC address for an IP address that a
   * router knows.
   */
  NEIGHBOUR_ANNOUNCED_ND(24, Meter.HEARD_ND, Set.of(Field.DATAPATH, Field.INPORT)),
  /** A probe has come back through the tunnel from the chassis in {@link Field#CHASSIS}. */
  TUNNEL_PROBE(25, Meter.TUNNEL_PROBES, Set.of(Field.CHASSIS)),
  /**
   * A copy of a frame whose source is none of the MAC addresses of its port. {@link Field#INPORT}
   * is that switch port.
   */
  OTHER_SENDER(26, Meter.OTHER_SENDERS, Set.of(Field.DATAPATH, Field.INPORT)),
  /**
   * A copy of a packet that an access rule rejects. {@link Field#INPORT} is the switch port that it
   * came by, 0 if a tunnel did not carry it. {@link Field#OUTPORT} is the port that it would leave
   * by, 0 if that is not known yet. {@link Flag#EXEMPT} is set if the switch has rules for frames
   * that leave.
   */
  REJECTED(27, Meter.REJECTIONS, Set.of(Field.DATAPATH, Field.INPORT, Field.OUTPORT)),
  /**
   * A copy of a packet that an access rule logs when it enters a switch. The subject is the rule's
   * acl_key.
   */
  LOGGED_ENTERING(28, Meter.LOGS, Set.of(Field.DATAPATH)),
  /** The same for a packet that leaves a switch by {@link Field#OUTPORT}. */
  LOGGED_LEAVING(29, Meter.LOGS, Set.of(Field.DATAPATH, Field.INPORT, Field.OUTPORT)),
  /** An ICMP error quotes an address that a router translates without connections. */
  QUOTED_ADDRESS(30, Meter.QUOTED_ADDRESSES),
  /**
   * A VM asks for its address or network settings. {@link Field#INPORT} is its switch port. A
   * machine in a physical network has {@link Field#OUTPORT} instead. A server's answer to a relay
   * comes from the port that leads to the relaying router.
   */
  DHCP(31, Meter.DHCP, Set.of(Field.DATAPATH, Field.INPORT, Field.OUTPORT)),
  /** A VM asks for the address of a name. {@link Field#INPORT} is its switch port. */
  DNS(32, Meter.DNS, Set.of(Field.DATAPATH, Field.INPORT, Field.PUNT)),
  /** The port {@link Field#INPORT} of a switch answers a probe of a health check. */
  SERVICE_CHECK(33, Meter.SERVICE_CHECKS, Set.of(Field.DATAPATH, Field.INPORT)),
  /**
   * A VM opens a connection to a service that has no back end. The subject identifies the load
   * balancer.
   */
  EMPTY_SERVICE(34, Meter.EMPTY_SERVICES, Set.of(Field.DATAPATH)),
  /**
   * A VM joins or leaves multicast groups, or asks others for their groups (IGMP, MLD). {@link
   * Field#INPORT} is its switch port, or that of the physical network.
   */
  MULTICAST_GROUPS(35, Meter.MULTICAST_GROUPS, Set.of(Field.DATAPATH, Field.INPORT)),
  /**
   * A VM announces that it has moved to this chassis. The subject is the OpenFlow port of its
   * interface.
   */
  ARRIVED(36, Meter.ARRIVALS, Set.of()),
  /**
   * A copy of the message by which a VM announces an address that it shares with others. {@link
   * Field#INPORT} is its port. The subject is the key of the port that stands for the address.
   */
  SHARED_ADDRESS(37, Meter.SHARED_ADDRESSES, Set.of(Field.DATAPATH, Field.INPORT)),
  /** A DHCPv6 server answers a router that requests prefixes (RFC 8415). */
  PREFIX_DELEGATION(38, Meter.DHCP, Set.of(Field.DATAPATH, Field.INPORT)),
  /** A DNS server of a domain set answers a client. {@link Field#INPORT} is the client's port. */
  DNS_ANSWER(39, Meter.DNS, Set.of(Field.DATAPATH, Field.INPORT)),
  /**
   * The remote chassis {@link Field#CHASSIS} asks for a next hop behind the port {@link
   * Field#OUTPORT} of a transit router. The destination MAC address of the request is the answer.
   */
  TRANSIT_QUESTION(
      40, Meter.NEIGHBOUR_ADVERTISEMENTS, Set.of(Field.DATAPATH, Field.OUTPORT, Field.CHASSIS)),
  /** A service without back ends refuses a ping (ICMPv6 type 1 code 1). */
  ICMPV6_PROHIBITED(41, Meter.ICMPV6_ERRORS, Field.NEXTHOP_IPV6),
  /** A copy of a busy client's DNS query, which goes straight to the DNS server. */
  DNS_BYPASS(42, Meter.DNS_BYPASS, Set.of(Field.DATAPATH, Field.INPORT, Field.PUNT));

  private final int number;
  private final Meter meter;
  private final Set<Field> registers;

  Punt(int number, Meter meter, Field... more) {
    this(number, meter, with(Set.of(Field.DATAPATH, Field.INPORT, Field.ROUTE_TABLE), more));
  }

  Punt(int number, Meter meter, Set<Field> registers) {
    this.number = number;
    this.meter = meter;
    this.registers = registers;
  }

  private static Set<Field> with(Set<Field> registers, Field... more) {
    var all = EnumSet.copyOf(registers);
    all.addAll(List.of(more));
    return Sets.immutableEnumSet(all);
  }

  /** The value of {@link Field#PUNT} for this reason; 0 stands for no reason. */
  public int number() {
    return number;
  }

  public Meter meter() {
    return meter;
  }

  /** Whether the controller answers the packet's sender with an ICMP error or a TCP reset. */
  public boolean error() {
    return switch (meter) {
      case ICMPV4_ERRORS, ICMPV6_ERRORS, TCP_RESETS -> true;
      default -> false;
    };
  }

  /** Whether the controller gets a copy and the switch itself decides about the packet. */
  public boolean copy() {
    return switch (this) {
      case OTHER_SENDER,
          REJECTED,
          LOGGED_ENTERING,
          LOGGED_LEAVING,
          EMPTY_SERVICE,
          MULTICAST_GROUPS,
          SHARED_ADDRESS ->
          true;
      default -> false;
    };
  }

  /** The registers that the controller reads besides the packet. */
  public Set<Field> registers() {
    return registers;
  }

  /** The flags that it reads. */
  public Set<Flag> flags() {
    return switch (this) {
      case ICMPV4_TUNNEL_TOO_NARROW, ICMPV6_TUNNEL_TOO_NARROW, REJECTED -> Set.of(Flag.EXEMPT);
      case LOGGED_ENTERING, LOGGED_LEAVING -> Set.of(Flag.REVERSED);
      default -> error() && this != TCP_RESET ? Set.of(Flag.TRANSLATES) : Set.of();
    };
  }

  public static Optional<Punt> named(String name) {
    return Enums.getIfPresent(Punt.class, name).toJavaUtil();
  }
}
