package io.heddle.framework.flow;

import static io.heddle.framework.flow.Field.ARP_OP;
import static io.heddle.framework.flow.Field.ARP_SPA;
import static io.heddle.framework.flow.Field.ARP_TPA;
import static io.heddle.framework.flow.Field.CHASSIS;
import static io.heddle.framework.flow.Field.DATAPATH;
import static io.heddle.framework.flow.Field.ETH_DST;
import static io.heddle.framework.flow.Field.ETH_SRC;
import static io.heddle.framework.flow.Field.ETH_TYPE;
import static io.heddle.framework.flow.Field.FLAGS;
import static io.heddle.framework.flow.Field.FORWARDING_MEMBER;
import static io.heddle.framework.flow.Field.HEARTBEAT;
import static io.heddle.framework.flow.Field.ICMPV6_CODE;
import static io.heddle.framework.flow.Field.ICMPV6_TYPE;
import static io.heddle.framework.flow.Field.INPORT;
import static io.heddle.framework.flow.Field.IPV4_DST;
import static io.heddle.framework.flow.Field.IPV4_SRC;
import static io.heddle.framework.flow.Field.IPV6_DST;
import static io.heddle.framework.flow.Field.IPV6_SRC;
import static io.heddle.framework.flow.Field.IP_PROTO;
import static io.heddle.framework.flow.Field.IP_TTL;
import static io.heddle.framework.flow.Field.ND_SLL;
import static io.heddle.framework.flow.Field.ND_TARGET;
import static io.heddle.framework.flow.Field.OUTPORT;
import static io.heddle.framework.flow.Field.OWNER;
import static io.heddle.framework.flow.Field.PUNT;
import static io.heddle.framework.flow.Field.UDP_DST;
import static io.heddle.framework.flow.Field.UDP_SRC;
import static io.heddle.framework.flow.Field.VLAN_TCI;

/** Tables in which a switch answers a frame or finds its output port. */
public sealed interface LookupTables permits Table {
  /** Answers ARP requests for known addresses, and finds solicitations for them. */
  Table SWITCH_IN_NEIGHBOURS =
      Table.at(Stage.SERVICES, 0)
          .matching(
              DATAPATH,
              INPORT,
              FLAGS,
              ETH_SRC,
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
          .otherwise(Stage.QUESTIONS)
          .banded(ReplyBands.class)
          .dropping(DropCause.NONE);

  /** The priorities of {@link Table#SWITCH_IN_NEIGHBOURS}, from the highest. */
  interface ReplyBands {
    /**
     * Replies that access rules judge as requests; first, because they must not leave the rules.
     */
    Band REVERSED = SwitchInTables.AdmissionBands.REVERSED;

    /** Tagged frames, which belong to a network within the VM; above all replies. */
    Band TAGGED = Band.at(750);

    /**
     * Requests from a physical network that this chassis replies to; above the others from there.
     */
    Band FROM_PHYSICAL_NETWORK = Band.of(736, 740);

    /**
     * Requests from a physical network for a port's address; above the networks of an ARP proxy.
     */
    Band NOT_PROXIED = Band.at(700);

    /**
     * Requests from a physical network for the networks of an ARP proxy, where the longest prefix
     * wins; below single addresses.
     */
    Band PROXIED = Band.of(300, 686);

    /** Other requests from a physical network; above the replies that all chassis would give. */
    Band UNANSWERED = Band.at(230);

    /** Announcements of an address that VMs share; above replies, so that each is reported. */
    Band SHARED_ADDRESSES = Band.at(220);

    /** Answers from a linked switch, which still look like solicitations; above replies. */
    Band LINKED_ANSWERS = Band.at(210);

    /** Advertisements for a routing daemon; above the flows that keep known ones from routers. */
    Band FOR_DAEMONS = Band.at(205);

    /**
     * Requests of a port for its own address, which get no reply; above the reply for that address.
     */
    Band OWN_ADDRESSES = Band.at(200);

    /**
     * Requests to one MAC address, which the port answers itself; above the reply for that address.
     */
    Band PROBES = Band.at(160);

    /** Single addresses of ports; above all other holders of an address. */
    Band PORT_ADDRESSES = Band.at(150);

    /**
     * Addresses that no port has; above networks. Translated addresses come first, then sources of
     * health checks, then forwarding groups.
     */
    Band HELD_ADDRESSES = Band.of(146, 149);

    /**
     * Networks of an ARP proxy, where the longest prefix wins. Router solicitations are here too;
     * they match none of these.
     */
    Band NETWORKS_AND_ROUTERS = Band.of(10, 138);
  }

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
              ND_SLL)
          .dropping(DropCause.NONE);

  /** Finds questions that the controller answers, such as those for an address. */
  Table SWITCH_IN_QUESTIONS =
      Table.at(Stage.QUESTIONS, 0)
          .matching(
              DATAPATH,
              INPORT,
              ETH_SRC,
              ETH_DST,
              ETH_TYPE,
              VLAN_TCI,
              ARP_SPA,
              Field.ARP_SHA,
              IP_PROTO,
              IP_TTL,
              IPV4_DST,
              IPV6_DST,
              UDP_SRC,
              UDP_DST,
              ICMPV6_TYPE,
              ICMPV6_CODE,
              ND_TARGET,
              Field.ND_TLL)
          .otherwise(Stage.LOOKUP)
          .banded(QuestionBands.class)
          .dropping(DropCause.NONE);

  /** The priorities of {@link Table#SWITCH_IN_QUESTIONS}, from the highest. */
  interface QuestionBands {
    /**
     * DHCP messages. The kinds of question differ in protocol or port, so their order decides
     * nothing.
     */
    Band DHCP = Band.at(100);

    /** IGMP and MLD messages. */
    Band MULTICAST = Band.at(95);

    /** DNS queries. */
    Band DNS = Band.at(90);

    /** Router solicitations from a physical network. Those of VMs come first, and pass. */
    Band ROUTER_SOLICITATIONS = Band.of(80, 81);

    /**
     * ARP and neighbour discovery that routers learn from. Frames to all machines come first, then
     * other frames that confirm a known address.
     */
    Band NEIGHBOURS = Band.of(70, 71);
  }

  /**
   * Has flows while the controller is there, and for each client with too many queries for it. The
   * controller writes none here.
   */
  Table PRESENT =
      Table.at(Stage.QUESTIONS, 4)
          .matching(DATAPATH, INPORT, ETH_TYPE, IPV4_SRC, IPV6_SRC, IP_PROTO, UDP_SRC)
          .filledBySwitch();

  /** Sends questions to the controller if it is there. */
  Table SWITCH_IN_ASK =
      Table.at(Stage.QUESTIONS, 5)
          .matching(DATAPATH, INPORT, ETH_SRC, PUNT)
          .otherwise(Stage.LOOKUP)
          .banded(AskBands.class)
          .dropping(DropCause.NONE);

  /** The priorities of {@link Table#SWITCH_IN_ASK}, from the highest. */
  interface AskBands {
    /** All questions. Each kind has its own reason, so they need no order. */
    Band QUESTIONS = Band.at(100);
  }

  /** Learns that the controller is there. */
  Table PRESENCE =
      Table.at(Stage.PRESENCE, 0)
          .matching(HEARTBEAT, ETH_TYPE, IP_PROTO)
          .banded(PresenceBands.class)
          .dropping(DropCause.NONE);

  /** The priorities of {@link Table#PRESENCE}, from the highest. */
  interface PresenceBands {
    /** Heartbeats with a number that names their purpose; above the plain ones. */
    Band NUMBERED = Band.at(2);

    /** All other heartbeats. */
    Band PLAIN = Band.at(1);
  }

  /** Reports and follows the new MAC address of a neighbour that routers know. */
  Table ANNOUNCED_NEIGHBOUR =
      Table.at(Stage.ANNOUNCED_NEIGHBOURS, 0)
          .matching(
              DATAPATH,
              ETH_TYPE,
              ARP_SPA,
              Field.ARP_SHA,
              IP_PROTO,
              IP_TTL,
              IPV6_SRC,
              ICMPV6_TYPE,
              ICMPV6_CODE,
              ND_TARGET,
              ND_SLL,
              Field.ND_TLL)
          .dropping(DropCause.NONE);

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
              ETH_SRC,
              ETH_DST,
              ETH_TYPE,
              IP_PROTO,
              Field.IPV4_SRC,
              IPV4_DST,
              IPV6_SRC,
              IPV6_DST,
              ARP_SPA,
              IP_TTL,
              Field.TCP_SRC,
              Field.TCP_DST,
              UDP_SRC,
              UDP_DST,
              ARP_OP,
              ARP_TPA,
              ND_TARGET,
              ICMPV6_TYPE,
              ICMPV6_CODE)
          .banded(LookupBands.class)
          .dropping(DropCause.PORT_DOWN);

  /** The priorities of {@link Table#SWITCH_IN_LOOKUP}, from the highest. */
  interface LookupBands {
    /** Frames that return through a network function; above all addresses. */
    Band TO_FUNCTIONS = Band.at(200);

    /** Frames of a router from addresses of older rows; above all destinations. */
    Band REFUSED_SOURCES = Band.of(160, 163);

    /** Frames that leave a transit router by a remote port; above floods, for its ARP requests. */
    Band TRANSIT = Band.at(150);

    /**
     * Multicast in switches that snoop, and neighbour advertisements that lack headers; above the
     * flood to all group addresses.
     */
    Band SPECIAL_GROUPS = Band.of(80, 92);

    /** Packets for a routing daemon, whatever their MAC address; below the switch's own replies. */
    Band ROUTING_DAEMONS = Band.at(75);

    /** All other frames to group addresses. */
    Band FLOOD = Band.at(70);

    /** MAC addresses of floating addresses; above the port that leads to their router. */
    Band FLOATING_ADDRESSES = Band.of(54, 55);

    /** Frames for a port of this chassis that are copied here; above their flow for all chassis. */
    Band CLONED = Band.at(51);

    /** MAC addresses of the switch's ports. */
    Band PORTS = Band.at(50);

    /**
     * Addresses of ports that each host has, reached through the physical network; below those of
     * ports.
     */
    Band LOCAL_PORTS = Band.at(48);

    /** MAC addresses of forwarding groups; below those of ports. */
    Band FORWARDING_GROUPS = Band.at(45);

    /** MAC addresses behind a link or an ARP proxy; below all that the switch has itself. */
    Band BEYOND_PORTS = Band.of(39, 40);

    /** MAC addresses that routes of EVPN have; below all that rows have. */
    Band VTEPS = Band.at(30);

    /** All other frames, which are looked up among the learned addresses. */
    Band UNKNOWN = Band.at(0);
  }

  /**
   * Delivers to one of the ports that share the frames for an address: the one with this number.
   */
  Table FORWARDING =
      Table.at(Stage.LOOKUP, 2)
          .matching(DATAPATH, ETH_DST, FORWARDING_MEMBER)
          .dropping(DropCause.NONE);

  /** Delivers to the next of these ports if the host of the chosen one does not answer. */
  Table FORWARDING_LIVE =
      Table.at(Stage.LOOKUP, 3)
          .matching(DATAPATH, ETH_DST, FORWARDING_MEMBER)
          .dropping(DropCause.NONE);

  /** Flows that each switch learns by itself; the controller writes none here. */
  Table LEARNED = Table.at(Stage.LOOKUP, 4).matching(DATAPATH, ETH_DST, VLAN_TCI).filledBySwitch();

  /** Handles frames to an unknown address. */
  Table SWITCH_IN_UNKNOWN =
      Table.at(Stage.LOOKUP, 6)
          .matching(DATAPATH, INPORT, OUTPORT, FLAGS, ETH_DST)
          .otherwise(Stage.AFTER_LOOKUP)
          .banded(UnknownBands.class)
          .dropping(DropCause.UNKNOWN_MAC);

  /** The priorities of {@link Table#SWITCH_IN_UNKNOWN}, from the highest. */
  interface UnknownBands {
    /**
     * Frames that return from a network function; above the flood, because other ports' rules have
     * not judged them.
     */
    Band FROM_FUNCTIONS = Band.at(60);

    /** MAC addresses that routes of EVPN have, where learned ones go first; above the flood. */
    Band VTEPS = Band.at(55);

    /** Frames of switches with ports for unknown addresses. */
    Band FLOOD = Band.at(50);

    /** Frames of all other switches. */
    Band DROPPED = Band.at(10);
  }

  /**
   * Finds the host that sent a frame to a network function, and there the port that it was for.
   * Each host learns these flows by itself; the controller writes none here.
   */
  Table ORIGINS = Table.at(Stage.ORIGINS, 0).matching(DATAPATH, ETH_SRC, ETH_DST).filledBySwitch();

  /** Copies multicast for the routers that forward it. */
  Table MULTICAST =
      Table.at(Stage.MULTICAST, 1)
          .matching(DATAPATH, FLAGS, ETH_SRC)
          .otherwise(Stage.AFTER_LOOKUP)
          .dropping(DropCause.NONE);

  /** Finds the ports of a router that lead to members of a multicast group. */
  Table MULTICAST_RELAY =
      Table.at(Stage.MULTICAST_RELAY, 0)
          .matching(
              DATAPATH,
              INPORT,
              CHASSIS,
              ETH_TYPE,
              IPV4_DST,
              IPV6_DST,
              IP_PROTO,
              IP_TTL,
              ICMPV6_TYPE)
          .dropping(DropCause.NONE);

  /** Sends multicast out of a port of a router, to the members in the switch there. */
  Table MULTICAST_RELAY_OUT =
      Table.at(Stage.MULTICAST_RELAY, 2)
          .matching(DATAPATH, INPORT, OUTPORT, ETH_TYPE, IP_PROTO, ICMPV6_TYPE)
          .dropping(DropCause.NONE);
}
