package io.heddle.framework.flow;

import static io.heddle.framework.flow.Field.ARP_SHA;
import static io.heddle.framework.flow.Field.ARP_SPA;
import static io.heddle.framework.flow.Field.CHASSIS;
import static io.heddle.framework.flow.Field.DATAPATH;
import static io.heddle.framework.flow.Field.ETH_DST;
import static io.heddle.framework.flow.Field.ETH_SRC;
import static io.heddle.framework.flow.Field.ETH_TYPE;
import static io.heddle.framework.flow.Field.FLAGS;
import static io.heddle.framework.flow.Field.ICMPV4_TYPE;
import static io.heddle.framework.flow.Field.ICMPV6_CODE;
import static io.heddle.framework.flow.Field.ICMPV6_TYPE;
import static io.heddle.framework.flow.Field.INPORT;
import static io.heddle.framework.flow.Field.IPV4_DST;
import static io.heddle.framework.flow.Field.IPV4_SRC;
import static io.heddle.framework.flow.Field.IPV6_DST;
import static io.heddle.framework.flow.Field.IPV6_SRC;
import static io.heddle.framework.flow.Field.IP_PROTO;
import static io.heddle.framework.flow.Field.ND_SLL;
import static io.heddle.framework.flow.Field.ND_TARGET;
import static io.heddle.framework.flow.Field.ND_TLL;
import static io.heddle.framework.flow.Field.TCP_DST;
import static io.heddle.framework.flow.Field.UDP_DST;
import static io.heddle.framework.flow.Field.UDP_SRC;
import static io.heddle.framework.flow.Field.VLAN_TCI;

/** Tables for frames that enter a switch. */
public sealed interface SwitchInTables permits Table {
  /** Accepts frames from the MAC addresses of a port with port security. */
  Table PORT_SECURITY =
      Table.at(Stage.PORT_SECURITY, 0)
          .matching(DATAPATH, INPORT, ETH_SRC, ETH_TYPE)
          .dropping(DropCause.SECURITY_OF_SENDER);

  /** Accepts frames from the IP addresses of the port, and from a VM that has no address yet. */
  Table PORT_SECURITY_IP =
      Table.at(Stage.PORT_SECURITY, 2)
          .matching(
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
              ICMPV6_TYPE)
          .dropping(DropCause.SECURITY_OF_SENDER);

  /** Drops ARP and neighbour messages about addresses that the port does not have. */
  Table PORT_SECURITY_ND =
      Table.at(Stage.PORT_SECURITY, 4)
          .matching(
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
              ND_TLL)
          .otherwise(Stage.SWITCH_ADMISSION)
          .dropping(DropCause.SECURITY_OF_SENDER);

  /**
   * Copies packets that a router sends into a switch by a port with mirrors, and takes out those
   * for a gateway that speaks OVN's dialect.
   */
  Table FROM_ROUTER =
      Table.at(Stage.FROM_ROUTERS, 0)
          .matching(DATAPATH, FLAGS, ETH_SRC)
          .banded(FromRouterBands.class)
          .dropping(DropCause.NONE);

  /** The priorities of {@link Table#FROM_ROUTER}, from the highest. */
  interface FromRouterBands {
    /** Packets for such a gateway; first, because they enter the switch only there. */
    Band REDIRECTED = Band.at(200);

    /** Packets of a port with mirrors. */
    Band MIRRORED = Band.at(100);

    /** All other packets, in a switch with either of these. */
    Band OTHERS = Band.of(9, 10);
  }

  /** Sends frames to a port of a network function, and finds the origin of frames from one. */
  Table FUNCTION =
      Table.at(Stage.FUNCTIONS, 0).matching(DATAPATH, ETH_SRC).dropping(DropCause.NONE);

  /** Returns frames from a network function to the host that sent them there. */
  Table FUNCTION_RETURN =
      Table.at(Stage.FUNCTIONS, 3).matching(DATAPATH, CHASSIS).dropping(DropCause.NONE);

  /** Drops frames that no port may send, and reports the answers to health checks. */
  Table SWITCH_IN_ADMISSION =
      Table.at(Stage.SWITCH_ADMISSION, 0)
          .matching(
              DATAPATH,
              INPORT,
              FLAGS,
              ETH_SRC,
              ETH_DST,
              ETH_TYPE,
              VLAN_TCI,
              Field.ARP_OP,
              ARP_SPA,
              ARP_SHA,
              IP_PROTO,
              Field.IP_TTL,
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
              ND_TLL)
          .otherwise(Stage.LEARNING)
          .banded(AdmissionBands.class)
          .dropping(DropCause.INVALID_FRAME);

  /** The priorities of {@link Table#SWITCH_IN_ADMISSION}, from the highest. */
  interface AdmissionBands {
    /**
     * Replies that access rules judge as requests; above all other flows, because only the rules
     * may see them.
     */
    Band REVERSED = Band.at(65_300);

    /**
     * Frames of a port whose rate limit cannot be realised; above all flows that admit the frames
     * of a VM.
     */
    Band UNLIMITED = Band.at(300);

    /** Frames in which a VM claims the address of an older row; above all flows that admit them. */
    Band REFUSED_ADDRESSES = Band.at(280);

    /** A routing daemon's replies for its router; above the flows that would believe them. */
    Band ROUTING_DAEMONS = Band.at(250);

    /**
     * Frames with the tag that marks rejections in tunnels; above the flows that let tagged frames
     * pass.
     */
    Band FORGED_REJECTIONS = Band.at(200);

    /** Announcements and claims of other gateways; above the flow that drops such frames. */
    Band ANNOUNCEMENTS = Band.at(170);

    /**
     * Answers to health checks, and frames from a physical network for a router whose gateway is
     * elsewhere; above the flows that drop other frames.
     */
    Band FOR_CHASSIS = Band.of(150, 151);

    /** Frames from group addresses, which are dropped with or without a tag. */
    Band GROUP_SOURCES = Band.at(100);

    /**
     * Frames with addresses that gateways and tunnels use, which are dropped with or without a tag.
     */
    Band RESERVED_ADDRESSES = Band.at(90);

    /**
     * Tagged frames whose headers rules cannot see; above the flow that lets tagged frames pass.
     */
    Band HIDDEN_HEADERS = Band.at(87);

    /** Tagged frames in switches that let them pass. */
    Band PASSING_TAGS = Band.at(85);

    /** All other tagged frames, which are dropped. */
    Band TAGGED = Band.at(80);

    /**
     * Packets from a VLAN whose replies have to return to a gateway; low, because they are only
     * stored.
     */
    Band FROM_GATEWAYS = Band.at(10);

    /** Broadcasts that reach a gateway from its physical network; last, because they only pass. */
    Band BROADCASTS = Band.at(5);
  }

  /** Receives the announcements and claims of the other gateways of a port. */
  Table GATEWAY_CLAIM =
      Table.at(Stage.SWITCH_ADMISSION, 1)
          .matching(Field.GATEWAY_LIST, Field.ANNOUNCED_LIST, ETH_DST)
          .branch()
          .dropping(DropCause.INVALID_FRAME);

  /** Learns the ports of unknown senders. */
  Table SWITCH_IN_LEARN =
      Table.at(Stage.LEARNING, 0)
          .matching(DATAPATH, INPORT)
          .otherwise(Stage.FILTER)
          .dropping(DropCause.NONE);
}
