package io.heddle.flow;

import static io.heddle.flow.Field.ARP_OP;
import static io.heddle.flow.Field.ARP_SHA;
import static io.heddle.flow.Field.ARP_SPA;
import static io.heddle.flow.Field.ARP_TPA;
import static io.heddle.flow.Field.CHASSIS;
import static io.heddle.flow.Field.CLASS;
import static io.heddle.flow.Field.CT_IPV4_DST;
import static io.heddle.flow.Field.CT_IPV4_SRC;
import static io.heddle.flow.Field.CT_IPV6_DST;
import static io.heddle.flow.Field.CT_IPV6_SRC;
import static io.heddle.flow.Field.CT_LABEL;
import static io.heddle.flow.Field.CT_MARK;
import static io.heddle.flow.Field.CT_PORT_DST;
import static io.heddle.flow.Field.CT_PORT_SRC;
import static io.heddle.flow.Field.CT_PROTO;
import static io.heddle.flow.Field.CT_STATE;
import static io.heddle.flow.Field.CT_ZONE;
import static io.heddle.flow.Field.DATAPATH;
import static io.heddle.flow.Field.ECMP_GROUP;
import static io.heddle.flow.Field.ECMP_MEMBER;
import static io.heddle.flow.Field.ETH_DST;
import static io.heddle.flow.Field.ETH_SRC;
import static io.heddle.flow.Field.ETH_TYPE;
import static io.heddle.flow.Field.FLAGS;
import static io.heddle.flow.Field.ICMPV4_TYPE;
import static io.heddle.flow.Field.ICMPV6_CODE;
import static io.heddle.flow.Field.ICMPV6_TYPE;
import static io.heddle.flow.Field.INPORT;
import static io.heddle.flow.Field.IN_PORT;
import static io.heddle.flow.Field.IPV4_DST;
import static io.heddle.flow.Field.IPV4_SRC;
import static io.heddle.flow.Field.IPV6_DST;
import static io.heddle.flow.Field.IPV6_SRC;
import static io.heddle.flow.Field.IP_FRAG;
import static io.heddle.flow.Field.IP_PROTO;
import static io.heddle.flow.Field.IP_TTL;
import static io.heddle.flow.Field.LINK;
import static io.heddle.flow.Field.MIRROR;
import static io.heddle.flow.Field.ND_SLL;
import static io.heddle.flow.Field.ND_TARGET;
import static io.heddle.flow.Field.ND_TLL;
import static io.heddle.flow.Field.NEXTHOP_IPV4;
import static io.heddle.flow.Field.NEXTHOP_IPV6;
import static io.heddle.flow.Field.OUTPORT;
import static io.heddle.flow.Field.OWNER;
import static io.heddle.flow.Field.PUNT;
import static io.heddle.flow.Field.ROUTE_TABLE;
import static io.heddle.flow.Field.RULE;
import static io.heddle.flow.Field.RULE_OUT;
import static io.heddle.flow.Field.SCTP_DST;
import static io.heddle.flow.Field.SCTP_SRC;
import static io.heddle.flow.Field.SERVICE;
import static io.heddle.flow.Field.TCP_DST;
import static io.heddle.flow.Field.TCP_SRC;
import static io.heddle.flow.Field.UDP_DST;
import static io.heddle.flow.Field.UDP_SRC;
import static io.heddle.flow.Field.VLAN_TCI;

import com.google.common.collect.Sets;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The tables of the pipeline, in the order of execution. A flow sends packets to a later table, or
 * to a table that is the {@link #entrance} of a datapath.
 *
 * <p>Numbers are part of flows, so a table keeps its number for good. New tables take one of the
 * free numbers between their neighbours. Open vSwitch has tables 0 to 253.
 */
public enum Table {
  /** Finds the logical port and datapath of packets from OpenFlow ports. */
  PHYSICAL_IN(
      0,
      Stage.ARRIVAL,
      Set.of(
          IN_PORT,
          Field.TUNNEL_SRC_IPV4,
          Field.TUNNEL_SRC_IPV6,
          ETH_DST,
          ETH_SRC,
          ETH_TYPE,
          VLAN_TCI,
          IP_PROTO,
          ICMPV6_TYPE,
          Field.CONJUNCTION)),
  /** Finds the network of packets that another chassis has routed and sent without a tunnel. */
  DIRECT_IN(1, Stage.ARRIVAL, Set.of(DATAPATH, ETH_TYPE, IPV4_DST, IPV6_DST)),
  /**
   * Finds the network of frames from VXLAN or GRE that have the number of the port they are from.
   */
  TUNNEL_SENDER(2, Stage.ARRIVAL, Stage.ARRIVAL, Set.of(DATAPATH)),
  /** Finds packets from tunnels that access rules must let pass. */
  TUNNEL_EXEMPT(3, Stage.ARRIVAL, Stage.ARRIVAL, Set.of(ETH_SRC, VLAN_TCI)),
  /** Separates MAC addresses that stand for next hops from real ones of the same form. */
  TUNNEL_UNESCAPE(4, Stage.ARRIVAL, Stage.TUNNEL_ARRIVAL, Set.of(FLAGS, ETH_DST)),
  /** Delivers packets from tunnels, and learns where unknown senders are. */
  TUNNEL_IN(
      5,
      Stage.TUNNEL_ARRIVAL,
      Stage.DELIVERY,
      Set.of(DATAPATH, INPORT, OUTPORT, CHASSIS, FLAGS, ETH_SRC, ETH_DST, ETH_TYPE)),
  /** Finds the VLAN of frames from a port that has only some of its switch's VLANs. */
  VLAN_IN(6, Stage.VLAN_ARRIVAL, Set.of(DATAPATH, INPORT, VLAN_TCI)),
  /** Sends heartbeats and frames of other gateways into the physical network. */
  LINK_HEARTBEAT(7, Stage.HEARTBEATS, Set.of(DATAPATH, ETH_SRC, ETH_DST, CHASSIS)),
  /** Measures packets that enter a router by a port with an MTU. */
  ROUTER_IN_LENGTH(
      8,
      Stage.ROUTER_LENGTH,
      Stage.ROUTER_ADMISSION,
      Sets.union(Field.HEADERS, Set.of(DATAPATH, INPORT)).immutableCopy()),
  /** Separates those that exceed the MTU. */
  ROUTER_IN_FIT(9, Stage.ROUTER_LENGTH, Stage.ROUTER_ADMISSION, Set.of(FLAGS, ETH_TYPE)),
  /** Accepts frames from the MAC addresses of a port with port security. */
  PORT_SECURITY(10, Stage.PORT_SECURITY, Set.of(DATAPATH, INPORT, ETH_SRC, ETH_TYPE)),
  /** Accepts frames from the IP addresses of the port, and from a VM that has no address yet. */
  PORT_SECURITY_IP(
      11,
      Stage.PORT_SECURITY,
      Set.of(
          DATAPATH,
          INPORT,
          ETH_SRC,
          ETH_TYPE,
          IPV4_SRC,
          IPV4_DST,
          IPV6_SRC,
          IPV6_DST,
          IP_PROTO,
          UDP_SRC,
          UDP_DST,
          ICMPV6_TYPE)),
  /** Drops ARP and neighbour messages about addresses that the port does not have. */
  PORT_SECURITY_ND(
      12,
      Stage.PORT_SECURITY,
      Stage.SWITCH_ADMISSION,
      Set.of(
          DATAPATH,
          INPORT,
          ETH_SRC,
          ETH_TYPE,
          ARP_SPA,
          ARP_SHA,
          IP_PROTO,
          ICMPV6_TYPE,
          ICMPV6_CODE,
          ND_TARGET,
          ND_SLL,
          ND_TLL)),
  /** Finds the service that a packet is for, in the load balancers of the router. */
  ROUTER_IN_SERVICES(13, Stage.ROUTER_ADMISSION, Set.of(DATAPATH, INPORT, ETH_TYPE)),
  /** Finds the connections of packets to services, and of ICMP errors. */
  ROUTER_IN_SERVICE_TRACK(
      14,
      Stage.ROUTER_ADMISSION,
      Sets.union(ends(), Set.of(SERVICE, ICMPV4_TYPE, ICMPV6_TYPE)).immutableCopy()),
  /** Chooses a back end for new connections. */
  ROUTER_IN_CHOOSE(
      15,
      Stage.ROUTER_ADMISSION,
      Sets.union(ends(), Set.of(SERVICE, CT_STATE, IP_FRAG)).immutableCopy()),
  /** Names the back end that was chosen for a client that is bound to none yet. */
  ROUTER_IN_MEMBER(
      16,
      Stage.ROUTER_ADMISSION,
      Stage.ROUTER_ADMISSION,
      Sets.union(ends(), Set.of(SERVICE, NEXTHOP_IPV4)).immutableCopy()),
  /** Sends new connections to the chosen back end. */
  ROUTER_IN_BACKEND(
      17,
      Stage.ROUTER_ADMISSION,
      Sets.union(ends(), Set.of(SERVICE, NEXTHOP_IPV4, IP_FRAG)).immutableCopy()),
  /** Translates the destination of packets that enter a router by a gateway port. */
  ROUTER_IN_NAT(
      18,
      Stage.ROUTER_ADMISSION,
      Stage.ROUTER_ADMISSION,
      Sets.union(Field.HEADERS, Set.of(DATAPATH, INPORT)).immutableCopy()),
  /**
   * Finds packets whose source has to be translated because their destination was, and replies that
   * have to be translated back twice.
   */
  ROUTER_IN_TRANSLATED(
      19,
      Stage.ROUTER_ADMISSION,
      Stage.ROUTER_ADMISSION,
      Set.of(DATAPATH, INPORT, ETH_TYPE, IPV4_DST, IPV6_DST, CT_STATE, CT_MARK)),
  /** Separates packets to the router itself, and drops those that no router may forward. */
  ROUTER_IN_LOCAL(
      20,
      Stage.ROUTER_ADMISSION,
      Stage.ROUTER_ADMISSION,
      Set.of(
          DATAPATH,
          INPORT,
          ETH_TYPE,
          VLAN_TCI,
          IPV4_SRC,
          IPV4_DST,
          IPV6_SRC,
          IPV6_DST,
          IP_PROTO,
          ICMPV4_TYPE,
          ICMPV6_TYPE,
          ICMPV6_CODE,
          ARP_SPA,
          ND_TARGET)),
  /**
   * Refuses packets whose TTL has expired, and finds the connections of packets whose replies have
   * to return the way they came.
   */
  ROUTER_IN_TTL(
      25,
      Stage.ROUTER_ADMISSION,
      Stage.ROUTING,
      Set.of(DATAPATH, INPORT, ETH_TYPE, IP_TTL, IPV4_SRC, IPV4_DST, IPV6_SRC, IPV6_DST)),
  /** Answers packets to the router itself, such as pings. */
  ROUTER_IN_OWN(
      30,
      Stage.ROUTER_ADMISSION,
      Set.of(
          DATAPATH,
          INPORT,
          ETH_TYPE,
          IPV4_SRC,
          IPV4_DST,
          IPV6_SRC,
          IP_PROTO,
          IP_TTL,
          ICMPV4_TYPE,
          ICMPV6_TYPE,
          UDP_DST)),
  /** Finds the next hop and the output port, by destination or source address. */
  ROUTER_IN_ROUTING(
      45,
      Stage.ROUTING,
      Set.of(
          DATAPATH,
          INPORT,
          ROUTE_TABLE,
          CT_MARK,
          CT_LABEL,
          ETH_TYPE,
          IPV4_SRC,
          IPV4_DST,
          IPV6_SRC,
          IPV6_DST)),
  /** Takes one of several routes that share a prefix's traffic. */
  ROUTER_IN_ECMP(50, Stage.ROUTING, Set.of(DATAPATH, ETH_TYPE, ECMP_GROUP, ECMP_MEMBER)),
  /** Keeps the next hop of connections whose replies have to return the way they came. */
  ROUTER_IN_KEEP(52, Stage.ROUTING, Stage.AFTER_ROUTING, Set.of(DATAPATH, OUTPORT, ETH_TYPE)),
  /** Applies policies to packets that have a route. */
  ROUTER_IN_POLICY(
      55,
      Stage.AFTER_ROUTING,
      Stage.ROUTER_EGRESS,
      Sets.union(
              Field.HEADERS,
              Set.of(DATAPATH, INPORT, OUTPORT, Field.CONJUNCTION, Field.PACKET_MARK))
          .immutableCopy()),
  /** Applies the policies of chains that packets reach by one jump. */
  ROUTER_IN_CHAIN(56, Stage.AFTER_ROUTING, Stage.ROUTER_EGRESS, chained()),
  /** Applies those of chains that packets reach by two jumps. */
  ROUTER_IN_CHAIN_2(57, Stage.AFTER_ROUTING, Stage.ROUTER_EGRESS, chained()),
  /** Applies those of chains that packets reach by three jumps. */
  ROUTER_IN_CHAIN_3(58, Stage.AFTER_ROUTING, Stage.ROUTER_EGRESS, chained()),
  /** Applies those of chains that packets reach by four jumps. */
  ROUTER_IN_CHAIN_4(59, Stage.AFTER_ROUTING, Stage.ROUTER_EGRESS, chained()),
  /** Takes one of several next hops that share a policy's traffic. */
  ROUTER_IN_POLICY_ECMP(
      60, Stage.AFTER_ROUTING, Set.of(DATAPATH, ETH_TYPE, ECMP_GROUP, ECMP_MEMBER)),
  /** Sends packets out of a router port, into a switch or the next router. */
  ROUTER_OUT(
      75,
      Stage.ROUTER_EGRESS,
      Sets.union(Field.HEADERS, Set.of(DATAPATH, INPORT, OUTPORT)).immutableCopy()),
  /** Separates packets that exceed the MTU of their output port. */
  ROUTER_OUT_FIT(80, Stage.ROUTER_EGRESS, Set.of(DATAPATH, OUTPORT, FLAGS, ETH_TYPE)),
  /** Finds the active gateway of packets that leave a router by a gateway port. */
  ACTIVE_GATEWAY(81, Stage.NEXT_HOP, Stage.NEXT_HOP, Set.of(DATAPATH, ETH_SRC)),
  /** Sends these packets to the gateway. */
  TO_GATEWAY(
      82,
      Stage.NEXT_HOP,
      Stage.NEXT_HOP,
      Sets.union(Field.HEADERS, Set.of(DATAPATH, FLAGS, CHASSIS, NEXTHOP_IPV6)).immutableCopy()),
  /** Translates the addresses of packets that the gateway sends on. */
  GATEWAY(
      83,
      Stage.NEXT_HOP,
      Stage.NEXT_HOP,
      Sets.union(Field.HEADERS, Set.of(DATAPATH, FLAGS)).immutableCopy()),
  /** Drops packets that a gateway should have translated but could not. */
  TRANSLATED(84, Stage.NEXT_HOP, Stage.NEXT_HOP, Set.of(FLAGS, CT_STATE)),
  /** Finds the MAC address of the next hop, if this chassis knows it. */
  NEIGHBOUR(
      85, Stage.NEXT_HOP, Set.of(DATAPATH, INPORT, ETH_SRC, ETH_TYPE, NEXTHOP_IPV4, NEXTHOP_IPV6)),
  /** Sends packets to the chassis that knows the addresses of a switch. */
  LOCATE_NETWORK(90, Stage.NEXT_HOP, Set.of(DATAPATH, FLAGS, ETH_TYPE, NEXTHOP_IPV4, NEXTHOP_IPV6)),
  /** Copies packets that a router sends into a switch by a port with mirrors. */
  FROM_ROUTER(95, Stage.FROM_ROUTERS, Set.of(DATAPATH, ETH_SRC)),
  /** Sends frames to a port of a network function, and finds the origin of frames from one. */
  FUNCTION(97, Stage.FUNCTIONS, Set.of(DATAPATH, ETH_SRC)),
  /** Returns frames from a network function to the host that sent them there. */
  FUNCTION_RETURN(98, Stage.FUNCTIONS, Set.of(DATAPATH, CHASSIS)),
  /**
   * Drops frames that no port may send, and reports new neighbours of routers and the answers to
   * health checks.
   */
  SWITCH_IN_ADMISSION(
      100,
      Stage.SWITCH_ADMISSION,
      Stage.LEARNING,
      Set.of(
          DATAPATH,
          INPORT,
          FLAGS,
          ETH_SRC,
          ETH_DST,
          ETH_TYPE,
          VLAN_TCI,
          ARP_SPA,
          ARP_SHA,
          IP_PROTO,
          IPV4_DST,
          IPV6_SRC,
          IPV6_DST,
          TCP_DST,
          UDP_DST,
          ICMPV4_TYPE,
          ICMPV6_TYPE,
          ICMPV6_CODE,
          ND_TARGET,
          ND_SLL,
          ND_TLL)),
  /** Learns the ports of unknown senders. */
  SWITCH_IN_LEARN(110, Stage.LEARNING, Stage.FILTER, Set.of(DATAPATH, INPORT)),
  /** Finds the port groups and the conntrack zone of ports whose frames are filtered. */
  SWITCH_IN_CLASSIFY(111, Stage.FILTER, Stage.SERVICES, Set.of(DATAPATH, INPORT, ETH_SRC)),
  /** Finds frames that stateless rules accept, which are not tracked. */
  SWITCH_IN_STATELESS(112, Stage.FILTER, Stage.FILTER, filtered(INPORT, FLAGS)),
  /** Finds the connections of packets that stateful rules are about. */
  SWITCH_IN_TRACK(
      113,
      Stage.FILTER,
      Stage.FILTER,
      Set.of(DATAPATH, FLAGS, ETH_DST, ETH_TYPE, IP_PROTO, ICMPV6_TYPE)),
  /** Finds the rule that accepted the connection of a reply. */
  SWITCH_IN_REPLIES(
      114, Stage.FILTER, Set.of(DATAPATH, CLASS, ETH_TYPE, IP_FRAG, CT_STATE, CT_LABEL)),
  /**
   * Finds it for connections whose last datagram had fragments. Each switch learns these flows by
   * itself; the controller writes none here.
   */
  SWITCH_IN_FRAGMENTED(115, Stage.FILTER, connections()),
  /** Applies the rules of tier 0 to frames that enter the switch. */
  SWITCH_IN_FILTER(116, Stage.FILTER, Stage.FILTER, filtered(INPORT, FLAGS, RULE)),
  /** Applies the rules of tier 1. */
  SWITCH_IN_FILTER_1(117, Stage.FILTER, Stage.FILTER, filtered(INPORT, FLAGS, RULE)),
  /** Applies the rules of tier 2. */
  SWITCH_IN_FILTER_2(118, Stage.FILTER, Stage.FILTER, filtered(INPORT)),
  /** Applies the rules of tier 3. */
  SWITCH_IN_FILTER_3(119, Stage.FILTER, Stage.QOS, filtered(INPORT)),
  /** Marks and limits packets that enter the switch. */
  SWITCH_IN_QOS(120, Stage.QOS, Stage.BALANCING, filtered(INPORT, FLAGS)),
  /** Finds the service that a packet is for, in the load balancers of the switch. */
  SWITCH_IN_SERVICES(
      121,
      Stage.BALANCING,
      Stage.FILTER_AFTER_LB,
      Set.of(DATAPATH, INPORT, FLAGS, ETH_DST, ETH_TYPE, CT_STATE)),
  /** Finds the connections of packets to services, and replies of a back end to itself. */
  SWITCH_IN_SERVICE_TRACK(
      122,
      Stage.BALANCING,
      Stage.FILTER_AFTER_LB,
      Sets.union(ends(), Set.of(SERVICE, CT_STATE)).immutableCopy()),
  /** Returns such replies to the port that they came by. */
  SWITCH_IN_OWN_REPLY(123, Stage.BALANCING, Set.of(ETH_TYPE, CT_STATE)),
  /** Chooses a back end for new connections. */
  SWITCH_IN_CHOOSE(
      124,
      Stage.BALANCING,
      Stage.FILTER_AFTER_LB,
      Sets.union(ends(), Set.of(SERVICE, CT_STATE, IP_FRAG)).immutableCopy()),
  /** Names the back end that was chosen for a client that is bound to none yet. */
  SWITCH_IN_MEMBER(
      125,
      Stage.BALANCING,
      Stage.BALANCING,
      Sets.union(ends(), Set.of(SERVICE, NEXTHOP_IPV4)).immutableCopy()),
  /** Sends new connections to the chosen back end. */
  SWITCH_IN_BACKEND(
      126,
      Stage.BALANCING,
      Sets.union(ends(), Set.of(SERVICE, NEXTHOP_IPV4, IP_FRAG)).immutableCopy()),
  /** Finds out whether a packet is for a service of a set of load balancers. */
  SERVICE_OF(
      127,
      Stage.SERVICE_LOOKUP,
      Sets.union(ends(), Set.of(SERVICE, NEXTHOP_IPV4, IP_FRAG, CT_STATE)).immutableCopy()),
  /**
   * Finds the back end to which a client stays bound, for switches and routers. Each host learns
   * these flows by itself; the controller writes none here.
   */
  AFFINITY(128, Stage.AFFINITY, Sets.immutableEnumSet(ends())),
  /** Applies the rules that are evaluated after load balancers, of tier 0. */
  SWITCH_IN_AFTER_LB(129, Stage.FILTER_AFTER_LB, Stage.FILTER_AFTER_LB, filtered(INPORT, FLAGS)),
  /** Applies those of tier 1. */
  SWITCH_IN_AFTER_LB_1(130, Stage.FILTER_AFTER_LB, Stage.FILTER_AFTER_LB, filtered(INPORT)),
  /** Applies those of tier 2. */
  SWITCH_IN_AFTER_LB_2(131, Stage.FILTER_AFTER_LB, Stage.FILTER_AFTER_LB, filtered(INPORT)),
  /** Applies those of tier 3. */
  SWITCH_IN_AFTER_LB_3(132, Stage.FILTER_AFTER_LB, Stage.SESSIONS, filtered(INPORT)),
  /**
   * Drops refused packets, and stores the connections of others with the rule that accepted them.
   */
  SWITCH_IN_SESSION(133, Stage.SESSIONS, Stage.HAIRPINS, stored(RULE)),
  /** Returns packets of a back end to its own service, and sends others to network functions. */
  SWITCH_IN_HAIRPIN(
      134,
      Stage.HAIRPINS,
      Stage.SERVICES,
      Sets.union(ends(), Set.of(SERVICE, FLAGS, Field.FUNCTION, ETH_DST, NEXTHOP_IPV6))
          .immutableCopy()),
  /** Answers ARP requests for known addresses, and finds solicitations for them. */
  SWITCH_IN_NEIGHBOURS(
      135,
      Stage.SERVICES,
      Stage.QUESTIONS,
      Set.of(
          DATAPATH,
          INPORT,
          FLAGS,
          ETH_DST,
          ETH_TYPE,
          VLAN_TCI,
          ARP_OP,
          ARP_SPA,
          ARP_TPA,
          IP_PROTO,
          IP_TTL,
          IPV6_SRC,
          IPV6_DST,
          ICMPV6_TYPE,
          ICMPV6_CODE,
          ND_TARGET)),
  /**
   * Turns a solicitation for a known address into an advertisement, as far as the chassis' datapath
   * can. Announcements that ports make for their own known addresses go to no router.
   */
  SWITCH_IN_ANSWER(
      140,
      Stage.SERVICES,
      Set.of(
          DATAPATH,
          OWNER,
          ETH_DST,
          ETH_TYPE,
          IP_PROTO,
          IPV6_SRC,
          IPV6_DST,
          ICMPV6_TYPE,
          ICMPV6_CODE,
          ND_SLL)),
  /** Finds questions that the controller answers, such as those for an address. */
  SWITCH_IN_QUESTIONS(
      145,
      Stage.QUESTIONS,
      Stage.LOOKUP,
      Set.of(
          DATAPATH,
          INPORT,
          ETH_SRC,
          ETH_TYPE,
          IP_PROTO,
          IP_TTL,
          IPV4_DST,
          IPV6_DST,
          UDP_SRC,
          UDP_DST,
          ICMPV6_TYPE,
          ICMPV6_CODE)),
  /**
   * Has a flow while the controller is there, and one for each port whose queries it does not want.
   * The controller writes none here.
   */
  PRESENT(146, Stage.QUESTIONS, Set.of(DATAPATH, INPORT)),
  /** Sends questions to the controller if it is there. */
  SWITCH_IN_ASK(147, Stage.QUESTIONS, Stage.LOOKUP, Set.of(DATAPATH, INPORT, ETH_SRC, PUNT)),
  /** Learns that the controller is there. */
  PRESENCE(148, Stage.PRESENCE, Set.of(PUNT)),
  /**
   * Finds the output port or group, by destination MAC address. Neighbour advertisements from the
   * table before have their output port already; here they get their remaining headers.
   */
  SWITCH_IN_LOOKUP(
      155,
      Stage.LOOKUP,
      Set.of(
          DATAPATH,
          INPORT,
          FLAGS,
          ETH_DST,
          ETH_TYPE,
          IP_PROTO,
          IPV4_DST,
          IPV6_DST,
          IP_TTL,
          ARP_OP,
          ARP_TPA,
          ND_TARGET,
          ICMPV6_TYPE,
          ICMPV6_CODE)),
  /**
   * Delivers to one of the ports that share the frames for an address: the one with this number.
   */
  FORWARDING(157, Stage.LOOKUP, Set.of(DATAPATH, ETH_DST, OUTPORT)),
  /** Flows that each switch learns by itself; the controller writes none here. */
  LEARNED(160, Stage.LOOKUP, Set.of(DATAPATH, ETH_DST, VLAN_TCI)),
  /** Handles frames to an unknown address. */
  SWITCH_IN_UNKNOWN(165, Stage.LOOKUP, Stage.AFTER_LOOKUP, Set.of(DATAPATH, INPORT, OUTPORT)),
  /**
   * Finds the host that sent a frame to a network function, and there the port that it was for.
   * Each host learns these flows by itself; the controller writes none here.
   */
  ORIGINS(167, Stage.ORIGINS, Set.of(DATAPATH, ETH_SRC, ETH_DST)),
  /** Copies multicast for the routers that forward it. */
  MULTICAST(170, Stage.MULTICAST, Stage.AFTER_LOOKUP, Set.of(DATAPATH, FLAGS)),
  /** Finds the ports of a router that lead to members of a multicast group. */
  MULTICAST_RELAY(
      172,
      Stage.MULTICAST_RELAY,
      Set.of(DATAPATH, ETH_TYPE, IPV4_DST, IPV6_DST, IP_PROTO, IP_TTL, ICMPV6_TYPE)),
  /** Sends multicast out of a port of a router, to the members in the switch there. */
  MULTICAST_RELAY_OUT(
      174,
      Stage.MULTICAST_RELAY,
      Set.of(DATAPATH, INPORT, OUTPORT, ETH_TYPE, IP_PROTO, ICMPV6_TYPE)),
  /** Finds the chassis that have the output port or group. */
  LOCATE(
      180, Stage.AFTER_LOOKUP, leaving(INPORT, FLAGS, Field.FUNCTION, ETH_DST, IPV4_DST, IPV6_DST)),
  /** Makes frames that show a physical network where the addresses of its routers are. */
  ANNOUNCE(181, Stage.ANNOUNCEMENTS, Set.of(DATAPATH, CHASSIS)),
  /** Finds out whether another gateway speaks for a router in the physical network. */
  SPEAKER(182, Stage.SPEECH, Set.of(DATAPATH, ETH_SRC, CHASSIS)),
  /** Lets frames pass if none does. */
  SPEAK(183, Stage.SPEECH, Set.of(DATAPATH, ETH_DST, CHASSIS)),
  /**
   * Has a flow while another gateway answers although its session is still down. The switch learns
   * it by itself; the controller writes none here.
   */
  ANSWERED(184, Stage.ANSWERED, Set.of()),
  /** Sends frames out of a link's port, into the switch at its other end. */
  SWITCH_LINK(185, Stage.LINKS, Set.of(DATAPATH, INPORT, OUTPORT)),
  /** Learns that a gateway speaks for a router again, or that another one speaks in its place. */
  RETURN(186, Stage.RETURN, Set.of(DATAPATH, ETH_DST, CHASSIS)),
  /**
   * Finds the gateway that speaks for a router again, or replaces one whose tunnels are cut off.
   * Each switch learns these flows by itself; the controller writes none here.
   */
  RETURNED(187, Stage.RETURNED, Set.of(DATAPATH, ETH_SRC, CHASSIS)),
  /** Sends frames for other chassis into the physical network of their switch, if it has one. */
  UPLINK(
      188,
      Stage.TRANSMISSION,
      Stage.TRANSMISSION,
      Set.of(DATAPATH, INPORT, OUTPORT, CHASSIS, FLAGS, ETH_SRC)),
  /**
   * Chooses the number that VXLAN and GRE carry: that of the network, or that of the port if rules
   * of the receiver need it.
   */
  TUNNEL_KEY(189, Stage.TRANSMISSION, Stage.TRANSMISSION, Set.of(DATAPATH, INPORT)),
  /** Marks real MAC addresses that another chassis would take for those of next hops. */
  TUNNEL_ESCAPE(190, Stage.TRANSMISSION, Stage.TRANSMISSION, Set.of(OUTPORT, CHASSIS, ETH_DST)),
  /** Measures the length of packets for other chassis; packets for this chassis go on. */
  TRANSMIT(191, Stage.TRANSMISSION, Set.of(CHASSIS, FLAGS)),
  /** Copies packets for several chassis. */
  REPLICATE(
      195, Stage.TRANSMISSION, Set.of(DATAPATH, OUTPORT, FLAGS, ETH_TYPE, IPV4_DST, IPV6_DST)),
  /** Sends packets to other chassis, by the tunnel that leads there. */
  TUNNEL_OUT(
      200,
      Stage.TUNNELS,
      Set.of(
          DATAPATH,
          CHASSIS,
          FLAGS,
          Field.CONJUNCTION,
          ETH_DST,
          ETH_SRC,
          ETH_TYPE,
          IPV4_DST,
          IPV6_DST)),
  /** Addresses packets to another chassis in the physical network that carries them. */
  DIRECT_OUT(202, Stage.TUNNELS, Set.of(DATAPATH, CHASSIS)),
  /** Sends them there. */
  DIRECT_LINK(203, Stage.TUNNELS, Set.of(DATAPATH)),
  /** Finds the router that answers for packets that fit through no tunnel. */
  TUNNEL_ERROR(205, Stage.TUNNELS, Set.of(DATAPATH, INPORT, ETH_TYPE, IPV4_SRC, IPV6_SRC)),
  /**
   * Has a flow while another gateway speaks in the place of this one. The switch learns it by
   * itself; the controller writes none here.
   */
  REPLACED(206, Stage.REPLACED, Set.of()),
  /** Copies packets for a group to its ports on this chassis. */
  DELIVER(
      210, Stage.DELIVERY, Stage.EGRESS, Set.of(DATAPATH, OUTPORT, ETH_TYPE, IPV4_DST, IPV6_DST)),
  /**
   * Sends packets out of the OpenFlow port of their logical port. Packets to filtered ports go on
   * with the port's groups and conntrack zone. Ports with port security receive only frames for
   * their own MAC addresses and for groups.
   */
  PHYSICAL_OUT(212, Stage.EGRESS, leaving(IN_PORT, INPORT, FLAGS, ETH_DST)),
  /** Finds the port that a frame from VXLAN or GRE came from. */
  SWITCH_OUT_SENDER(
      213, Stage.EGRESS, Stage.EGRESS, Set.of(DATAPATH, INPORT, Field.TUNNEL_ID, ETH_SRC)),
  /** Finds frames that stateless rules accept, which are not tracked. */
  SWITCH_OUT_STATELESS(214, Stage.EGRESS, Stage.EGRESS, filtered(INPORT, OUTPORT, FLAGS)),
  /** Finds the connections of packets that stateful rules are about. */
  SWITCH_OUT_TRACK(
      215,
      Stage.EGRESS,
      Stage.EGRESS,
      Set.of(DATAPATH, FLAGS, ETH_DST, ETH_TYPE, IP_PROTO, ICMPV6_TYPE)),
  /** Finds the rule that accepted the connection of a reply. */
  SWITCH_OUT_REPLIES(
      216, Stage.EGRESS, Set.of(DATAPATH, CLASS, ETH_TYPE, IP_FRAG, CT_STATE, CT_LABEL)),
  /** Finds it for connections whose last datagram had fragments, as SWITCH_IN_FRAGMENTED does. */
  SWITCH_OUT_FRAGMENTED(217, Stage.EGRESS, connections()),
  /** Applies the rules of tier 0 to frames that leave the switch by a port. */
  SWITCH_OUT_FILTER(218, Stage.EGRESS, Stage.EGRESS, filtered(INPORT, OUTPORT, FLAGS, RULE_OUT)),
  /** Applies the rules of tier 1. */
  SWITCH_OUT_FILTER_1(219, Stage.EGRESS, Stage.EGRESS, filtered(INPORT, OUTPORT, FLAGS, RULE_OUT)),
  /** Applies the rules of tier 2. */
  SWITCH_OUT_FILTER_2(220, Stage.EGRESS, Stage.EGRESS, filtered(INPORT, OUTPORT)),
  /** Applies the rules of tier 3. */
  SWITCH_OUT_FILTER_3(221, Stage.EGRESS, Stage.EGRESS, filtered(INPORT, OUTPORT)),
  /**
   * Drops refused packets, and stores the connections of others with the rule that accepted them.
   */
  SWITCH_OUT_SESSION(222, Stage.EGRESS, Stage.EGRESS, stored(RULE_OUT, INPORT)),
  /** Sends frames to the network function that their rule names. */
  SWITCH_OUT_FUNCTION(
      223,
      Stage.EGRESS,
      Stage.EGRESS,
      Set.of(DATAPATH, INPORT, OUTPORT, FLAGS, Field.FUNCTION, ETH_DST)),
  /** Marks and limits packets that leave the switch by a port. */
  SWITCH_OUT_QOS(224, Stage.EGRESS, Stage.EGRESS, filtered(INPORT, OUTPORT)),
  /** Drops packets for IP addresses that a port with port security does not have. */
  SWITCH_OUT_SECURITY(
      225,
      Stage.EGRESS,
      Stage.EGRESS,
      Set.of(DATAPATH, OUTPORT, ETH_DST, ETH_TYPE, IPV4_DST, IPV6_DST)),
  /** Sends packets that the tables before accepted out of their port. */
  PORT_OUT(235, Stage.EGRESS, leaving(ETH_DST)),
  /** Finds another gateway for frames whose own link to the physical network may be broken. */
  OTHER_LINK(236, Stage.OTHER_LINKS, Set.of(DATAPATH, ETH_SRC)),
  /** Finds the next gateway if none answers over the physical network. */
  NO_LINK(237, Stage.OTHER_LINKS, Set.of(DATAPATH, ETH_SRC, LINK)),
  /** Sends a copy there. */
  TO_OTHER_LINK(238, Stage.OTHER_LINKS, Set.of(LINK)),
  /** Sends frames out of a port that has only some VLANs. */
  VLAN_OUT(239, Stage.VLAN_DEPARTURE, Set.of(DATAPATH, OUTPORT, VLAN_TCI)),
  /** Chooses the source address of a router's ICMP error. */
  ROUTER_ERROR(240, Stage.ROUTER_ERRORS, Sets.union(ends(), Set.of(PUNT)).immutableCopy()),
  /** Sends packets to the controller. */
  CONTROL(245, Stage.CONTROL, Set.of(DATAPATH, INPORT, FLAGS, PUNT, ETH_SRC, ETH_DST, VLAN_TCI)),
  /** Finds the mirrors of the port that sends a packet. */
  MIRROR_SENT(246, Stage.SENT_COPIES, copied(INPORT)),
  /** Finds the mirrors of the port that receives a packet. */
  MIRROR_RECEIVED(247, Stage.RECEIVED_COPIES, copied(INPORT, OUTPORT, IN_PORT)),
  /** Drops copies that the rules of their mirror exclude, and those of other copies. */
  MIRROR_FILTER(
      248,
      Stage.MIRRORS,
      Stage.MIRRORS,
      Sets.union(Field.HEADERS, Set.of(DATAPATH, INPORT, OUTPORT, MIRROR)).immutableCopy()),
  /** Sends copies to the interface, tunnel or port of their mirror. */
  MIRROR_OUT(249, Stage.MIRRORS, Set.of(MIRROR));

  private static final Map<Stage, Table> FIRST = new EnumMap<>(Stage.class);
  private static final Map<Integer, Table> BY_NUMBER = new HashMap<>();

  static {
    for (var table : values()) {
      FIRST.putIfAbsent(table.stage, table);
      BY_NUMBER.put(table.number, table);
    }
  }

  private final int number;
  private final Stage stage;
  private final Optional<Stage> miss;
  private final Set<Field> matches;

  /** The fields that policies in a chain may match, and the number of their chain. */
  private static Set<Field> chained() {
    var fields =
        Set.of(DATAPATH, INPORT, OUTPORT, ECMP_GROUP, Field.CONJUNCTION, Field.PACKET_MARK);
    return Sets.union(Field.HEADERS, fields).immutableCopy();
  }

  /** The fields that rules may match: all headers, connections, port groups and some registers. */
  private static Set<Field> filtered(Field... ports) {
    var fields = EnumSet.of(DATAPATH, CLASS, CT_STATE, CT_MARK, CT_LABEL);
    fields.addAll(List.of(Field.CONJUNCTION, Field.PACKET_MARK));
    fields.addAll(List.of(ports));
    return Sets.union(Field.HEADERS, fields).immutableCopy();
  }

  /** The fields that decide how the connection of a judged packet is stored. */
  private static Set<Field> stored(Field... own) {
    var fields = EnumSet.of(DATAPATH, CLASS, FLAGS, Field.FUNCTION);
    fields.addAll(List.of(own));
    fields.addAll(List.of(ETH_TYPE, IP_PROTO, IP_FRAG, CT_STATE, CT_LABEL));
    return Sets.immutableEnumSet(fields);
  }

  /** The fields that identify connections that are tracked. */
  private static Set<Field> connections() {
    var fields = EnumSet.of(ETH_TYPE, CT_STATE, CT_ZONE, CT_PROTO, CT_IPV4_SRC, CT_IPV4_DST);
    fields.addAll(List.of(CT_IPV6_SRC, CT_IPV6_DST, CT_PORT_SRC, CT_PORT_DST));
    return fields;
  }

  /** The fields that identify connections, within a datapath. */
  private static Set<Field> ends() {
    var fields = EnumSet.of(DATAPATH, INPORT, ETH_TYPE, IP_PROTO, IPV4_SRC, IPV4_DST, IPV6_SRC);
    fields.addAll(List.of(IPV6_DST, TCP_SRC, TCP_DST, UDP_SRC, UDP_DST, SCTP_SRC, SCTP_DST));
    return fields;
  }

  /** The fields of packets that are copied for the mirrors of one port. */
  private static Set<Field> copied(Field... port) {
    var fields = EnumSet.of(DATAPATH, ETH_TYPE, IP_PROTO, UDP_DST);
    fields.addAll(List.of(port));
    return Sets.immutableEnumSet(fields);
  }

  /** The fields of frames that leave by one port. */
  private static Set<Field> leaving(Field... more) {
    var fields = EnumSet.of(DATAPATH, OUTPORT, ETH_SRC, ETH_TYPE, ARP_OP, ARP_SPA, ARP_TPA);
    fields.addAll(List.of(IPV4_SRC, IPV6_SRC, IP_PROTO, ICMPV4_TYPE, ICMPV6_TYPE, ICMPV6_CODE));
    fields.addAll(List.of(more));
    return Sets.immutableEnumSet(fields);
  }

  /** Drops packets that no flow matches. */
  Table(int number, Stage stage, Set<Field> matches) {
    this(number, stage, Optional.empty(), matches);
  }

  /**
   * @param miss the stage to which packets go that no flow matches; if it is the table's own stage,
   *     they go to the next table
   */
  Table(int number, Stage stage, Stage miss, Set<Field> matches) {
    this(number, stage, Optional.of(miss), matches);
  }

  Table(int number, Stage stage, Optional<Stage> miss, Set<Field> matches) {
    this.number = number;
    this.stage = stage;
    this.miss = miss;
    this.matches = matches;
  }

  /** The table's number in OpenFlow. */
  public int number() {
    return number;
  }

  public Stage stage() {
    return stage;
  }

  /** The fields its flows may match. */
  public Set<Field> matches() {
    return matches;
  }

  /** The table to which packets go that no flow matches; empty if they are dropped. */
  public Optional<Table> miss() {
    return miss.map(to -> to == stage ? values()[ordinal() + 1] : first(to));
  }

  /**
   * Whether earlier datapaths lead here: the first table of a router, of a switch or of the way to
   * a network function. Each time a packet enters counts towards {@link Bounds#DEPTH}.
   */
  public boolean entrance() {
    return switch (stage) {
      case ROUTER_LENGTH, ROUTER_ADMISSION, FUNCTIONS, SWITCH_ADMISSION -> this == first(stage);
      default -> false;
    };
  }

  /**
   * Whether packets may return from connection tracking to a later table. Only frames from and to
   * ports of VMs and gateways pass such flows, so a packet that passes one gateway stays within
   * {@link Bounds#RECIRCULATIONS}.
   */
  public boolean recirculates() {
    return switch (this) {
      case SWITCH_IN_TRACK,
          SWITCH_IN_SERVICE_TRACK,
          SWITCH_IN_OWN_REPLY,
          SWITCH_IN_BACKEND,
          GATEWAY,
          ROUTER_IN_SERVICE_TRACK,
          ROUTER_IN_BACKEND,
          ROUTER_IN_NAT,
          ROUTER_IN_TRANSLATED,
          ROUTER_IN_TTL,
          SWITCH_OUT_TRACK ->
          true;
      default -> false;
    };
  }

  /** Whether the switch fills this table, so that the controller ignores its contents. */
  public boolean learned() {
    return switch (this) {
      case SWITCH_IN_FRAGMENTED, SWITCH_OUT_FRAGMENTED -> true;
      case LEARNED, PRESENT, AFFINITY, ANSWERED, RETURNED, REPLACED, ORIGINS -> true;
      default -> false;
    };
  }

  /** The table with which a stage begins. */
  public static Table first(Stage stage) {
    return FIRST.get(stage);
  }

  /** The table with an OpenFlow number, if there is one. */
  public static Optional<Table> of(int number) {
    return Optional.ofNullable(BY_NUMBER.get(number));
  }
}
