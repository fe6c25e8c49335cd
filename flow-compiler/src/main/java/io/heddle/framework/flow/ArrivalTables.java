package io.heddle.framework.flow;

import static io.heddle.framework.flow.Field.ARP_OP;
import static io.heddle.framework.flow.Field.ARP_SPA;
import static io.heddle.framework.flow.Field.ARP_TPA;
import static io.heddle.framework.flow.Field.CHASSIS;
import static io.heddle.framework.flow.Field.CONJUNCTION;
import static io.heddle.framework.flow.Field.DATAPATH;
import static io.heddle.framework.flow.Field.ETH_DST;
import static io.heddle.framework.flow.Field.ETH_SRC;
import static io.heddle.framework.flow.Field.ETH_TYPE;
import static io.heddle.framework.flow.Field.FLAGS;
import static io.heddle.framework.flow.Field.ICMPV6_CODE;
import static io.heddle.framework.flow.Field.ICMPV6_TYPE;
import static io.heddle.framework.flow.Field.INPORT;
import static io.heddle.framework.flow.Field.IN_PORT;
import static io.heddle.framework.flow.Field.IPV4_DST;
import static io.heddle.framework.flow.Field.IPV6_DST;
import static io.heddle.framework.flow.Field.IP_PROTO;
import static io.heddle.framework.flow.Field.IP_TTL;
import static io.heddle.framework.flow.Field.OUTPORT;
import static io.heddle.framework.flow.Field.TUNNEL_SRC_IPV4;
import static io.heddle.framework.flow.Field.TUNNEL_SRC_IPV6;
import static io.heddle.framework.flow.Field.VLAN_TCI;

/** Tables for packets that arrive from OpenFlow ports and tunnels. */
public sealed interface ArrivalTables permits Table {
  /** Finds the logical port and datapath of packets from OpenFlow ports. */
  Table PHYSICAL_IN =
      Table.at(Stage.ARRIVAL, 0)
          .matching(
              IN_PORT,
              TUNNEL_SRC_IPV4,
              TUNNEL_SRC_IPV6,
              ETH_DST,
              ETH_SRC,
              ETH_TYPE,
              VLAN_TCI,
              ARP_SPA,
              ARP_TPA,
              IP_PROTO,
              ICMPV6_TYPE,
              CONJUNCTION,
              Field.AWAITED)
          .banded(PhysicalInBands.class)
          .droppingUnmatched(DropCause.NO_PORT);

  /** The priorities of {@link Table#PHYSICAL_IN} and {@link Table#WAITING_IN}, from the highest. */
  interface PhysicalInBands {
    /**
     * The controller's questions about a migrating VM, and frames of a blocked interface; above all
     * ways into a switch.
     */
    Band AWAITED = Band.at(150);

    /**
     * Packets that another chassis has routed and sent without a tunnel; above all other frames
     * from physical networks.
     */
    Band DIRECT = Band.at(145);

    /**
     * Frames from the MAC address that another host uses for its routers; above the other frames
     * from physical networks.
     */
    Band ROUTED_BY_HOSTS = Band.at(140);

    /**
     * Tagged frames of containers, and heartbeats of gateways over physical networks; above the
     * other frames of their interface.
     */
    Band TAGS_AND_LINKS = Band.at(130);

    /** Heartbeats at which a gateway also announces its ports; above its other heartbeats. */
    Band TICKS = Band.at(120);

    /**
     * Announcements of a VM at another of its hosts, and then its other ARP packets; above the
     * other frames of its interface.
     */
    Band ARRIVALS = Band.of(114, 115);

    /** Frames from a port's own MAC addresses; above its other frames, which are reported. */
    Band KNOWN_SENDERS = Band.at(110);

    /** All other packets of an interface or tunnel. Each flow names its OpenFlow port. */
    Band INTERFACES = Band.at(100);

    /** Packets from the VTEPs of EVPN; below those of other hosts, which may use the same port. */
    Band VTEPS = Band.at(90);
  }

  /** Finds the switch of frames from a VTEP of EVPN. */
  Table VTEP_IN =
      Table.at(Stage.ARRIVAL, 1)
          .matching(Field.TUNNEL_ID, TUNNEL_SRC_IPV4, TUNNEL_SRC_IPV6)
          .dropping(DropCause.UNKNOWN_VTEP);

  /** Finds the network of packets that another chassis has routed and sent without a tunnel. */
  Table DIRECT_IN =
      Table.at(Stage.ARRIVAL, 2)
          .matching(DATAPATH, ETH_TYPE, IPV4_DST, IPV6_DST)
          .dropping(DropCause.NONE);

  /** Restores the MAC address of the router in frames that another host or a VTEP has routed. */
  Table ROUTED_IN =
      Table.at(Stage.ARRIVAL, 3)
          .matching(DATAPATH, ETH_SRC, ETH_DST)
          .otherwise(Stage.SWITCH_ADMISSION)
          .banded(RoutedInBands.class)
          .dropping(DropCause.NONE);

  /** The priorities of {@link Table#ROUTED_IN}, from the highest. */
  interface RoutedInBands {
    /** Frames that another host has routed into a VLAN. Their switch has no VTEPs. */
    Band VLANS = Band.at(100);

    /** Frames to the MAC address that this host has as a VTEP. */
    Band VTEPS = Band.at(50);
  }

  /**
   * Finds the network of frames from VXLAN or GRE that have the number of the port they are from.
   */
  Table TUNNEL_SENDER =
      Table.at(Stage.ARRIVAL, 4).matching(DATAPATH).otherwiseNext().dropping(DropCause.NONE);

  /** Does the work of PHYSICAL_IN for interfaces that wait for a migrating VM, or blocks them. */
  Table WAITING_IN =
      Table.at(Stage.ARRIVAL, 5)
          .matching(IN_PORT, OUTPORT, ETH_SRC, VLAN_TCI, Field.AWAITED)
          .branch()
          .banded(PhysicalInBands.class)
          .dropping(DropCause.NONE);

  /**
   * Has a flow for each interface at which a migrating VM has announced itself. Each host learns
   * these flows by itself; the controller writes none here.
   */
  Table ARRIVED = Table.at(Stage.ARRIVED, 0).matching(Field.AWAITED).filledBySwitch();

  /** Finds packets from tunnels that access rules must let pass. */
  Table TUNNEL_EXEMPT =
      Table.at(Stage.ARRIVAL, 6)
          .matching(
              ETH_SRC,
              Field.ETH_DST,
              VLAN_TCI,
              Field.ETH_TYPE,
              Field.IP_PROTO,
              Field.ICMPV4_TYPE,
              Field.ICMPV6_TYPE)
          .otherwiseNext()
          .banded(TunnelExemptBands.class)
          .dropping(DropCause.NONE);

  /** The priorities of {@link Table#TUNNEL_EXEMPT}, from the highest. */
  interface TunnelExemptBands {
    /** The controller's rejections, which a tag marks; first, because no rule applies to them. */
    Band REJECTIONS = Band.at(100);

    /**
     * Copies of long packets, and the kernel's errors about them; above replies, which have this
     * address bit too.
     */
    Band KERNEL_ERRORS = Band.of(95, 96);

    /** Replies, which a bit of their source address marks. */
    Band ANSWERS = Band.at(90);
  }

  /** Stores connections whose replies have to return to the gateway that they came by. */
  Table TUNNEL_REQUESTS =
      Table.at(Stage.ARRIVAL, 7)
          .matching(DATAPATH, ETH_TYPE, IPV4_DST, IPV6_DST)
          .otherwiseNext()
          .dropping(DropCause.NONE);

  /**
   * Separates MAC addresses that stand for next hops from real ones of the same form, and marks
   * from ports.
   */
  Table TUNNEL_UNESCAPE =
      Table.at(Stage.ARRIVAL, 8)
          .matching(FLAGS, ETH_DST, CHASSIS, OUTPORT)
          .otherwise(Stage.TUNNEL_ARRIVAL)
          .banded(UnescapeBands.class)
          .dropping(DropCause.NONE);

  /** The priorities of {@link Table#TUNNEL_UNESCAPE}, from the highest. */
  interface UnescapeBands {
    /** Frames with such an address and with marks; above those with only one of them. */
    Band ESCAPED_MARKS = Band.at(15);

    /** Frames with such an address; any chassis may still use Heddle's dialect. */
    Band ADDRESSES = Band.at(10);

    /** The other frames from a chassis that speaks OVN's dialect. */
    Band OVN_DIALECT = Band.at(5);

    /** Frames with marks; below OVN's dialect, in which their output port is a multicast group. */
    Band MARKS = Band.at(3);
  }

  /** Translates the output ports of frames from chassis that speak OVN's dialect. */
  Table REMOTE_IN =
      Table.at(Stage.ARRIVAL, 9)
          .matching(
              DATAPATH,
              OUTPORT,
              ETH_DST,
              ETH_TYPE,
              ARP_OP,
              Field.ARP_TPA,
              Field.ND_TARGET,
              IP_PROTO,
              IP_TTL,
              IPV4_DST,
              IPV6_DST,
              ICMPV6_TYPE,
              ICMPV6_CODE)
          .banded(RemoteInBands.class)
          .dropping(DropCause.NONE);

  /** The priorities of {@link Table#REMOTE_IN}, from the highest. */
  interface RemoteInBands {
    /**
     * ARP requests and neighbour solicitations for a router; first, because its switch answers
     * them.
     */
    Band QUESTIONS = Band.at(70);

    /**
     * Multicast from another zone for routers that forward it; above the flows that keep floods
     * from routers.
     */
    Band RELAYED = Band.of(60, 61);

    /** Other frames for routers. Floods come first. */
    Band FOR_ROUTERS = Band.of(50, 51);

    /**
     * Frames for the groups that each switch of OVN has; above the flows for all keys of groups.
     */
    Band GROUPS = Band.of(30, 31);

    /** Packets for the members of a multicast group. */
    Band MEMBERS = Band.of(10, 12);

    /** All other frames, which need no translation. */
    Band OTHERS = Band.at(0);
  }

  /** Delivers packets from tunnels, and learns where unknown senders are. */
  Table TUNNEL_IN =
      Table.at(Stage.TUNNEL_ARRIVAL, 0)
          .matching(DATAPATH, INPORT, OUTPORT, CHASSIS, FLAGS, ETH_SRC, ETH_DST, ETH_TYPE)
          .otherwise(Stage.DELIVERY)
          .banded(TunnelInBands.class)
          .dropping(DropCause.NONE);

  /** The priorities of {@link Table#TUNNEL_IN}, from the highest. */
  interface TunnelInBands {
    /**
     * Frames to and from network functions, and copies for mirrors; first, because their addresses
     * are those of other ports.
     */
    Band FUNCTIONS_AND_MIRRORS = Band.of(300, 301);

    /**
     * Packets whose MAC address names an IPv6 next hop; above those whose next hop is their
     * destination.
     */
    Band NAMED_NEXT_HOPS = Band.at(250);

    /** Heartbeats that show a gateway that its tunnels work again; above the other heartbeats. */
    Band RETURNING_GATEWAYS = Band.at(210);

    /**
     * Heartbeats, probes and packets that search their next hop; above learning, because no port
     * sent them.
     */
    Band FOR_CHASSIS = Band.at(200);

    /**
     * Frames that a gateway passes to a router or its physical network; above those for the ports
     * of routers.
     */
    Band FOR_GATEWAYS = Band.at(170);

    /**
     * Multicast that a router forwards into a physical network; above the flows that would only
     * deliver it.
     */
    Band RELAYED = Band.at(165);

    /** Frames for a router's port on this chassis; above the flows that would only deliver them. */
    Band FOR_ROUTERS = Band.at(160);

    /** Packets that another zone has routed in a transit router; below those for a gateway here. */
    Band TRANSIT = Band.at(158);

    /**
     * Copies of frames whose own port is here too; above learning, which would only deliver them.
     */
    Band CLONED = Band.at(155);

    /**
     * Frames whose sender is learned and whose destination is looked up again; above those that are
     * only learned from.
     */
    Band LEARNING_AND_LOOKUP = Band.at(150);

    /** Frames whose sender is learned; above the flows for all switches. */
    Band LEARNING = Band.at(100);

    /**
     * Frames whose output port the tunnel did not carry; last, because these flows are for all
     * switches.
     */
    Band LOOKUP = Band.of(10, 20);
  }

  /** Finds frames that another gateway could not send into the physical network. */
  Table GATEWAY_COPY =
      Table.at(Stage.TUNNEL_ARRIVAL, 1)
          .matching(Field.GATEWAY_LIST, Field.MARKS)
          .branch()
          .otherwise(Stage.DELIVERY)
          .dropping(DropCause.NONE);

  /** Finds the VLAN of frames from a port that has only some of its switch's VLANs. */
  Table VLAN_IN =
      Table.at(Stage.VLAN_ARRIVAL, 0).matching(DATAPATH, INPORT, VLAN_TCI).dropping(DropCause.VLAN);

  /** Sends heartbeats and frames of other gateways into the physical network. */
  Table LINK_HEARTBEAT =
      Table.at(Stage.HEARTBEATS, 0)
          .matching(Field.GATEWAY_LIST, ETH_SRC, ETH_DST, CHASSIS)
          .dropping(DropCause.NONE);
}
