package io.heddle.flow;

import static io.heddle.flow.Field.ARP_OP;
import static io.heddle.flow.Field.ARP_SPA;
import static io.heddle.flow.Field.ARP_TPA;
import static io.heddle.flow.Field.DATAPATH;
import static io.heddle.flow.Field.ETH_DST;
import static io.heddle.flow.Field.ETH_SRC;
import static io.heddle.flow.Field.ETH_TYPE;
import static io.heddle.flow.Field.FLAGS;
import static io.heddle.flow.Field.FORWARDING_MEMBER;
import static io.heddle.flow.Field.HEARTBEAT;
import static io.heddle.flow.Field.ICMPV6_CODE;
import static io.heddle.flow.Field.ICMPV6_TYPE;
import static io.heddle.flow.Field.INPORT;
import static io.heddle.flow.Field.IPV4_DST;
import static io.heddle.flow.Field.IPV6_DST;
import static io.heddle.flow.Field.IPV6_SRC;
import static io.heddle.flow.Field.IP_PROTO;
import static io.heddle.flow.Field.IP_TTL;
import static io.heddle.flow.Field.ND_SLL;
import static io.heddle.flow.Field.ND_TARGET;
import static io.heddle.flow.Field.OUTPORT;
import static io.heddle.flow.Field.OWNER;
import static io.heddle.flow.Field.PUNT;
import static io.heddle.flow.Field.UDP_DST;
import static io.heddle.flow.Field.UDP_SRC;
import static io.heddle.flow.Field.VLAN_TCI;

/** Tables in which a switch answers a frame or finds its output port. */
public sealed interface LookupTables permits Table {
  /** Answers ARP requests for known addresses, and finds solicitations for them. */
  Table SWITCH_IN_NEIGHBOURS =
      Table.at(Stage.SERVICES, 0)
          .matching(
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
              ND_TARGET)
          .otherwise(Stage.QUESTIONS);

  /**
   * Turns a solicitation for a known address into an advertisement, as far as the chassis' datapath
   * can. Announcements that ports make for their own known addresses go to no router.
   */
  Table SWITCH_IN_ANSWER =
      Table.at(Stage.SERVICES, 2)
          .matching(
              DATAPATH,
              OWNER,
              ETH_DST,
              ETH_TYPE,
              IP_PROTO,
              IPV6_SRC,
              IPV6_DST,
              ICMPV6_TYPE,
              ICMPV6_CODE,
              ND_SLL);

  /** Finds questions that the controller answers, such as those for an address. */
  Table SWITCH_IN_QUESTIONS =
      Table.at(Stage.QUESTIONS, 0)
          .matching(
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
              ICMPV6_CODE)
          .otherwise(Stage.LOOKUP);

  /**
   * Has a flow while the controller is there, and one for each port whose queries it does not want.
   * The controller writes none here.
   */
  Table PRESENT = Table.at(Stage.QUESTIONS, 4).matching(DATAPATH, INPORT).filledBySwitch();

  /** Sends questions to the controller if it is there. */
  Table SWITCH_IN_ASK =
      Table.at(Stage.QUESTIONS, 5)
          .matching(DATAPATH, INPORT, ETH_SRC, PUNT)
          .otherwise(Stage.LOOKUP);

  /** Learns that the controller is there. */
  Table PRESENCE = Table.at(Stage.PRESENCE, 0).matching(HEARTBEAT);

  /**
   * Finds the output port or group, by destination MAC address. Neighbour advertisements from the
   * table before have their output port already; here they get their remaining headers.
   */
  Table SWITCH_IN_LOOKUP =
      Table.at(Stage.LOOKUP, 0)
          .matching(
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
              ICMPV6_CODE);

  /**
   * Delivers to one of the ports that share the frames for an address: the one with this number.
   */
  Table FORWARDING = Table.at(Stage.LOOKUP, 2).matching(DATAPATH, ETH_DST, FORWARDING_MEMBER);

  /** Flows that each switch learns by itself; the controller writes none here. */
  Table LEARNED = Table.at(Stage.LOOKUP, 4).matching(DATAPATH, ETH_DST, VLAN_TCI).filledBySwitch();

  /** Handles frames to an unknown address. */
  Table SWITCH_IN_UNKNOWN =
      Table.at(Stage.LOOKUP, 6).matching(DATAPATH, INPORT, OUTPORT).otherwise(Stage.AFTER_LOOKUP);

  /**
   * Finds the host that sent a frame to a network function, and there the port that it was for.
   * Each host learns these flows by itself; the controller writes none here.
   */
  Table ORIGINS = Table.at(Stage.ORIGINS, 0).matching(DATAPATH, ETH_SRC, ETH_DST).filledBySwitch();

  /** Copies multicast for the routers that forward it. */
  Table MULTICAST =
      Table.at(Stage.MULTICAST, 1).matching(DATAPATH, FLAGS).otherwise(Stage.AFTER_LOOKUP);

  /** Finds the ports of a router that lead to members of a multicast group. */
  Table MULTICAST_RELAY =
      Table.at(Stage.MULTICAST_RELAY, 0)
          .matching(DATAPATH, ETH_TYPE, IPV4_DST, IPV6_DST, IP_PROTO, IP_TTL, ICMPV6_TYPE);

  /** Sends multicast out of a port of a router, to the members in the switch there. */
  Table MULTICAST_RELAY_OUT =
      Table.at(Stage.MULTICAST_RELAY, 2)
          .matching(DATAPATH, INPORT, OUTPORT, ETH_TYPE, IP_PROTO, ICMPV6_TYPE);
}
