package io.heddle.framework.flow;

import static com.google.common.base.Preconditions.checkElementIndex;

import java.util.BitSet;

/**
 * Single bits that flows leave for later flows. Flags 0 to 15 are these bits of {@link
 * Field#FLAGS}, and flags 16 to 31 those of {@link Field#ROUTE_TABLE}.
 *
 * <p>Flags with disjoint lifetimes may share a bit. Flows must clear such a flag before a packet
 * can reach the lifetime of another one, also by a loop. A released flag keeps its number if it
 * outlives a pass, because the flows or the controller of another release may read it then.
 */
public enum Flag {
  /** The packet came by a tunnel: it may be delivered here but not sent on to another chassis. */
  FROM_TUNNEL(0, Table.PHYSICAL_IN, Table.GATEWAY_ENTRANCE),
  /**
   * The packet came by VXLAN or GRE, which carry the network but not the ports: its MAC address is
   * looked up again. The same holds for a packet that has returned from a network function.
   */
  LOOK_UP_AGAIN(1, Table.PHYSICAL_IN, Table.SWITCH_IN_LOOKUP),
  /** The packet is longer than {@link Field#MTU}. */
  TOO_LARGE(2, Table.ROUTER_IN_LENGTH, Table.TUNNEL_OUT),
  /** The packet is a neighbour advertisement that still lacks its link-layer address. */
  INCOMPLETE(28, Table.SWITCH_IN_ANSWER, Table.SWITCH_IN_LOOKUP),
  /** The neighbour advertisement has room for its link-layer address. */
  HAS_OPTION(15, Table.SWITCH_IN_ANSWER, Table.SWITCH_IN_LOOKUP),
  /**
   * Access rules let the packet pass, because the controller made it, or it is a copy for a network
   * function.
   */
  EXEMPT(5, Table.TUNNEL_EXEMPT, Table.CONTROL),
  /** The packet leaves a router by a gateway port. */
  BY_GATEWAY(6, Table.ACTIVE_GATEWAY, Table.TRANSLATED),
  /** The source of the packet has to be translated, or the packet that a router's error quotes. */
  TRANSLATES(7, Table.TO_GATEWAY, Table.CONTROL),
  /** The destination of the packet was translated, so that its source has to be as well. */
  FORCED(8, Table.ROUTER_IN_TRANSLATED, Table.GATEWAY),
  /** The packet replies to a question that the whole physical network got. */
  ASKED_ALL(9, Table.SWITCH_IN_NEIGHBOURS, Table.LOCATE),
  /** No more access rules apply to the frame in this switch. */
  PASSED(10, Table.SWITCH_IN_REPLIES, Table.SWITCH_OUT_SESSION),
  /** The router has sent the packet to a back end, and may have to translate its source. */
  BALANCED(11, Table.ROUTER_IN_SERVICES, Table.GATEWAY),
  /** Rows of the router leave the source of the packet as it is. */
  KEEPS_SOURCE(12, Table.ROUTER_IN_SERVICES, Table.GATEWAY),
  /** The packet's connection was stored or found when the packet entered the router. */
  STORED(13, Table.ROUTER_IN_SERVICES, Table.GATEWAY),
  /**
   * The port that the packet leaves the switch by need not apply access rules: the packet is a
   * reply or an ICMP error about a connection that the sender's port knows, or the chassis of the
   * receiver applies them.
   */
  ANSWER(14, Table.TUNNEL_EXEMPT, Table.SWITCH_OUT_FILTER),
  /** The packet is a reply with swapped addresses, which access rules judge as a request. */
  REVERSED(
      15,
      Lifetime.of(Table.SWITCH_IN_ADMISSION, Table.OBSERVE)
          .without(Table.SWITCH_IN_ANSWER, Table.DELIVER_BATCH)
          .without(Table.SWITCH_OUT_QOS, Table.GATEWAY_LIST)),
  /** The switch filters in the usual way, whose flows all such switches share. */
  USUAL_FILTER(16, Table.SWITCH_IN_CLASSIFY, Table.SWITCH_OUT_PICKUP),
  /** The port that the frame is filtered for is in the group of all pods. */
  POD(22, Table.SWITCH_IN_CLASSIFY, Table.SWITCH_OUT_QOS),
  /** That port is in the group of the pods that policies isolate for ingress. */
  ISOLATED_INGRESS(23, Table.SWITCH_IN_CLASSIFY, Table.SWITCH_OUT_QOS),
  /** The same for egress. */
  ISOLATED_EGRESS(27, Table.SWITCH_IN_CLASSIFY, Table.SWITCH_OUT_QOS),
  /**
   * The packet goes to a gateway that speaks OVN's dialect, with the MAC address of its next hop.
   */
  REDIRECTED(17, Table.TO_GATEWAY, Table.REMOTE_OUT),
  /** The packet got the translated destination of its connection when it left a router. */
  TRANSLATED_EARLY(18, Table.PHYSICAL_IN, Table.MIRROR_OUT),
  /** The packet may be a reply of a back end beyond the gateway port by which it has entered. */
  FROM_BACK_END(20, Table.ROUTER_IN_SERVICE_TRACK, Table.ROUTER_OUT),
  /** The frame enters a physical network with load balancers on its way to another chassis. */
  BETWEEN_HOSTS(21, Table.UPLINK, Table.SWITCH_OUT_REPLIES),
  /** A standby gateway passes the frame to the active one, which may be itself. */
  FROM_STANDBY(
      28,
      Lifetime.of(Table.GATEWAY_ENTRANCE, Table.UPLINK)
          .without(Table.SWITCH_LINK, Table.LINK_PEER)),
  /** The announcement is followed by one of the port's second MAC address. */
  SECOND_MAC(28, Table.ANNOUNCE_BATCH, Table.SPEAK),
  /** The packet is in a router with a gateway, which does not answer for closed ports. */
  SILENT_ROUTER(24, Table.PHYSICAL_IN, Table.PORT_OUT),
  /** A faulty NAT rule selects the packet, so an established connection needs a translation too. */
  FAULTY_NAT(25, Table.GATEWAY, Table.TRANSLATED),
  /**
   * The request has the destination of its service again, and that of its back end is on the stack.
   */
  BACKEND_STACKED(26, Table.SWITCH_IN_TRANSLATE, Table.SWITCH_IN_SESSION),
  /** A switch searches for the packet's service, not a router. */
  SWITCH_SEARCHES(28, Table.SWITCH_IN_TRACK, Table.SERVICE_OF),
  /** The packet is too long for its tunnel, and has left the megaflow of shorter ones. */
  OWN_PASS(28, Table.TUNNEL_OUT, Table.TUNNEL_OUT),
  /** The packet is the ICMP error with which Linux has answered such a packet. */
  KERNEL_ERROR(
      15,
      Lifetime.of(Table.TUNNEL_EXEMPT, Table.ROUTER_ERROR)
          .without(Table.TUNNEL_REQUESTS, Table.REPLICATE_BATCH)
          .without(Table.TUNNEL_SESSION, Table.DNS_READER)),
  /** The frame that a capture copies is a long one. */
  LONG_COPY(15, Table.MIRROR_FILTER, Table.MIRROR_OUT),
  /** The ICMP packet has passed a meter on a host with the kernel's datapath. */
  METERED(30, Table.PHYSICAL_IN, Table.METERED),
  /** The packet was addressed to a service on this host; set only with ecmp_dp_hash. */
  FOR_SERVICE(31, Table.PHYSICAL_IN, Table.MIRROR_OUT);

  /** The bits that have several flags. */
  private static final BitSet SHARED = new BitSet();

  static {
    var taken = new BitSet();
    for (var flag : values()) {
      SHARED.set(flag.number, taken.get(flag.number));
      taken.set(flag.number);
    }
  }

  private final int number;
  private final Lifetime lifetime;

  /** In all tables of its lifetime a flag is clear unless a flow has set it. */
  Flag(int number, Table first, Table last) {
    this(number, Lifetime.of(first, last));
  }

  Flag(int number, Lifetime lifetime) {
    checkElementIndex(number, Integer.SIZE, "flag");
    this.number = number;
    this.lifetime = lifetime;
  }

  Lifetime lifetime() {
    return lifetime;
  }

  public boolean isAliveIn(Table table) {
    return lifetime.includes(table);
  }

  /** Whether other flags have the same bit. */
  public boolean isShared() {
    return SHARED.get(number);
  }

  /** The field that contains it. */
  public Field field() {
    return number < Short.SIZE ? Field.FLAGS : Field.ROUTE_TABLE;
  }

  /** Its position in that field. */
  public int number() {
    return number;
  }

  public Bits bit() {
    return Bits.of(1L << number);
  }
}
