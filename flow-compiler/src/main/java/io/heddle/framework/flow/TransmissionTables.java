package io.heddle.framework.flow;

import static io.heddle.framework.flow.Field.CHASSIS;
import static io.heddle.framework.flow.Field.CONJUNCTION;
import static io.heddle.framework.flow.Field.DATAPATH;
import static io.heddle.framework.flow.Field.ETH_DST;
import static io.heddle.framework.flow.Field.ETH_SRC;
import static io.heddle.framework.flow.Field.ETH_TYPE;
import static io.heddle.framework.flow.Field.FLAGS;
import static io.heddle.framework.flow.Field.INPORT;
import static io.heddle.framework.flow.Field.IPV4_DST;
import static io.heddle.framework.flow.Field.IPV4_SRC;
import static io.heddle.framework.flow.Field.IPV6_DST;
import static io.heddle.framework.flow.Field.IPV6_SRC;
import static io.heddle.framework.flow.Field.OUTPORT;

/** Tables that send frames to the chassis of their output port. */
public sealed interface TransmissionTables permits Table {
  /** Finds the chassis that have the output port or group. */
  Table LOCATE =
      Table.at(Stage.AFTER_LOOKUP, 0)
          .matching(FieldSets.LEAVING, INPORT, FLAGS, Field.FUNCTION, ETH_DST, IPV4_DST, IPV6_DST)
          .banded(LocateBands.class)
          .dropping(DropCause.PORT_DOWN);

  /** The priorities of {@link Table#LOCATE}, from the highest. */
  interface LocateBands {
    /** Frames that go to a network function first; above all ports that a frame can be for. */
    Band TO_FUNCTIONS = Band.of(330, 331);

    /** Frames of a floating address on this chassis; above the choice of a gateway that speaks. */
    Band FLOATING_ADDRESSES = Band.at(320);

    /**
     * Replies to the whole physical network, which only one gateway may send; above the port of
     * that network.
     */
    Band GATEWAY_REPLIES = Band.of(310, 311);

    /**
     * Frames for a router whose services this chassis balances; above the flow that sends them to
     * the gateway.
     */
    Band LOCAL_SERVICES = Band.at(305);

    /**
     * Frames for routers, links and physical networks; above frames from tunnels, because those
     * cross too.
     */
    Band CROSSING = Band.at(300);

    /** Frames from tunnels; above all ways to other chassis, so that no frame circles. */
    Band FROM_TUNNELS = Band.at(200);

    /** Multicast that a router has forwarded; above the copies for a switch's own groups. */
    Band RELAYED = Band.at(110);

    /**
     * Frames for several ports, or for a port on a known chassis. A multicast group comes before
     * the flow for all groups.
     */
    Band GROUPS = Band.of(100, 101);

    /** Frames for the ports of network functions; above the flow that locates each port. */
    Band FUNCTION_PORTS = Band.of(60, 61);

    /** Frames for one port. A port with interfaces on several chassis comes first. */
    Band PORTS = Band.of(50, 51);
  }

  /** Makes frames that show a physical network where the addresses of its routers are. */
  Table ANNOUNCE =
      Table.at(Stage.ANNOUNCEMENTS, 0)
          .matching(CHASSIS, ETH_TYPE)
          .recirculating()
          .dropping(DropCause.NONE);

  /** Makes these frames for one batch of ports. Its number is in place of the datapath. */
  Table ANNOUNCE_BATCH =
      Table.at(Stage.ANNOUNCEMENTS, 1).matching(DATAPATH).dropping(DropCause.NONE);

  /** Finds out whether another gateway speaks for a router in the physical network. */
  Table SPEAKER =
      Table.at(Stage.SPEECH, 0)
          .matching(FLAGS, Field.GATEWAY_LIST, CHASSIS, ETH_DST)
          .otherwise(Stage.EGRESS)
          .dropping(DropCause.NONE);

  /** Finds out whether the gateway that answers is no reason for this one to be silent. */
  Table LENDER =
      Table.at(Stage.SPEECH, 1).matching(Field.GATEWAY_LIST, CHASSIS).dropping(DropCause.NONE);

  /** Lets frames pass if no other gateway speaks. */
  Table SPEAK =
      Table.at(Stage.SPEECH, 2)
          .matching(DATAPATH, ETH_SRC, ETH_DST, CHASSIS, FLAGS)
          .dropping(DropCause.NONE);

  /**
   * Has a flow while another gateway answers although its session is still down. The switch learns
   * it by itself; the controller writes none here.
   */
  Table ANSWERED = Table.at(Stage.ANSWERED, 0).filledBySwitch();

  /** Chooses the gateway on which a frame enters a router. */
  Table GATEWAY_ENTRANCE =
      Table.at(Stage.GATEWAY_ENTRANCES, 0)
          .matching(
              Field.GATEWAY_LIST,
              FLAGS,
              Field.IN_PORT,
              INPORT,
              Field.OUTPORT,
              Field.CHASSIS,
              Field.TUNNEL_ID)
          .dropping(DropCause.PORT_DOWN);

  /** Sends frames out of a link's port, into the switch at its other end. */
  Table SWITCH_LINK =
      Table.at(Stage.LINKS, 0).matching(DATAPATH, INPORT, OUTPORT).dropping(DropCause.NONE);

  /** Learns that a gateway speaks for a router again, or that another one speaks in its place. */
  Table RETURN =
      Table.at(Stage.RETURN, 0)
          .matching(DATAPATH, ETH_DST, CHASSIS, Field.GATEWAY_LIST)
          .dropping(DropCause.NONE);

  /**
   * Finds the gateway that speaks for a router again, or replaces one whose tunnels are cut off.
   * Each switch learns these flows by itself; the controller writes none here.
   */
  Table RETURNED =
      Table.at(Stage.RETURNED, 0).matching(DATAPATH, ETH_SRC, CHASSIS).filledBySwitch();

  /** Replaces a further session with a gateway by the one that has the gateway's key. */
  Table LINK_PEER = Table.at(Stage.LINK_PEERS, 0).matching(CHASSIS).dropping(DropCause.NONE);

  /** Sends frames for other chassis into the physical network of their switch, if it has one. */
  Table UPLINK =
      Table.at(Stage.TRANSMISSION, 0)
          .matching(DATAPATH, INPORT, OUTPORT, CHASSIS, FLAGS, ETH_SRC)
          .otherwiseNext()
          .banded(UplinkBands.class)
          .dropping(DropCause.NONE);

  /** The priorities of {@link Table#UPLINK}, from the highest. */
  interface UplinkBands {
    /**
     * Frames for a gateway on a host that cannot watch several yet; first, because they have no
     * chassis so far.
     */
    Band FIRST_GATEWAY = Band.at(130);

    /** Frames for a router that another gateway has taken over; above those that take a tunnel. */
    Band REPLACED_GATEWAY = Band.at(129);

    /**
     * Frames from a gateway to an earlier one, which may lose their mark as replies; above all
     * flows that would leave their flag set.
     */
    Band FROM_STANDBYS = Band.of(127, 128);

    /**
     * Multicast that a router forwards into a physical network, by its gateway; above other frames
     * for this chassis.
     */
    Band RELAYED = Band.of(125, 126);

    /**
     * Frames for routers and next hops on another chassis; above the physical network, which they
     * may have come from.
     */
    Band ROUTED = Band.at(120);

    /** Frames for this chassis; above the flows into the physical network. */
    Band THIS_CHASSIS = Band.at(110);

    /**
     * Frames for a port with interfaces on several chassis, which take tunnels; below those for
     * this chassis.
     */
    Band SEVERAL_INTERFACES = Band.of(106, 108);

    /** Frames for several chassis; above the exceptions for single frames. */
    Band FLOODS = Band.at(105);

    /**
     * Frames for a network function, which take a tunnel; between floods and other frames to the
     * physical network.
     */
    Band TO_FUNCTIONS = Band.at(104);

    /**
     * The controller's rejections, which take a tunnel; above other frames to the physical network.
     */
    Band REJECTIONS = Band.at(102);

    /** All other frames of a switch with a physical network. */
    Band PHYSICAL_NETWORK = Band.at(100);

    /**
     * Frames whose mark as a reply the receiver needs; below the physical network, which cannot
     * carry it.
     */
    Band MARKED_REPLIES = Band.at(50);

    /** All other frames, which lose that mark. */
    Band OTHERS = Band.at(1);
  }

  /**
   * Chooses the number that VXLAN and GRE carry: that of the network, or that of the port if rules
   * of the receiver need it.
   */
  Table TUNNEL_KEY =
      Table.at(Stage.TRANSMISSION, 3)
          .matching(DATAPATH, INPORT)
          .otherwiseNext()
          .dropping(DropCause.NONE);

  /** Marks real MAC addresses that another chassis would take for those of next hops. */
  Table TUNNEL_ESCAPE =
      Table.at(Stage.TRANSMISSION, 4)
          .matching(OUTPORT, CHASSIS, ETH_DST)
          .otherwiseNext()
          .dropping(DropCause.NONE);

  /** Measures the length of packets for other chassis; packets for this chassis go on. */
  Table TRANSMIT =
      Table.at(Stage.TRANSMISSION, 6)
          .matching(CHASSIS, FLAGS)
          .banded(TransmitBands.class)
          .dropping(DropCause.NONE);

  /** The priorities of {@link Table#TRANSMIT}, from the highest. */
  interface TransmitBands {
    /** Packets for this chassis; first, because they need no tunnel. */
    Band THIS_CHASSIS = Band.at(120);

    /**
     * The controller's rejections, which get their tag; between packets for this chassis and all
     * others.
     */
    Band REJECTIONS = Band.of(105, 110);

    /** Frames for several chassis, which are measured once. */
    Band SEVERAL_CHASSIS = Band.at(100);

    /** Packets for a chassis with a smaller MTU; above the MTU of this chassis. */
    Band NARROWER_CHASSIS = Band.at(50);

    /** All other packets. */
    Band OTHERS = Band.at(0);
  }

  /** Copies packets for several chassis. */
  Table REPLICATE =
      Table.at(Stage.TRANSMISSION, 8)
          .matching(DATAPATH, OUTPORT, FLAGS, ETH_TYPE, IPV4_DST, IPV6_DST)
          .banded(ReplicateBands.class)
          .dropping(DropCause.NONE);

  /** The priorities of {@link Table#REPLICATE}, from the highest. */
  interface ReplicateBands {
    /** Frames that fit through no tunnel; first, so that they are not copied. */
    Band TOO_LARGE = Band.at(200);

    /** Floods, and packets for one multicast group. */
    Band GROUPS = EgressTables.DeliverBands.GROUPS;

    /** Packets for the chassis that want all multicast groups; below single groups. */
    Band ALL_GROUPS = EgressTables.DeliverBands.ALL_GROUPS;
  }

  /** Makes one batch of the copies of a large flood; the upper half of the port is its number. */
  Table REPLICATE_BATCH =
      Table.at(Stage.TRANSMISSION, 9).matching(DATAPATH, OUTPORT).dropping(DropCause.NONE);

  /** Sends packets to other chassis, by the tunnel that leads there. */
  Table TUNNEL_OUT =
      Table.at(Stage.TUNNELS, 0)
          .matching(
              DATAPATH,
              OUTPORT,
              Field.IP_FRAG,
              CHASSIS,
              FLAGS,
              Field.MARKS,
              CONJUNCTION,
              ETH_DST,
              ETH_SRC,
              Field.VLAN_TCI,
              ETH_TYPE,
              IPV4_DST,
              IPV6_DST)
          .recirculating()
          .banded(TunnelOutBands.class)
          .droppingUnmatched(DropCause.NO_TUNNEL);

  /** The priorities of {@link Table#TUNNEL_OUT}, from the highest. */
  interface TunnelOutBands {
    /**
     * Errors of the kernel's tunnels, and the copies that ask for them; above all ways to a
     * chassis.
     */
    Band KERNEL_ERRORS = Band.of(330, 333);

    /** Long packets in their own pass. */
    Band OWN_PASS = Band.at(320);

    /** Long copies for an interface that waits for a migrating VM; above the errors. */
    Band TOO_LARGE_COPIES = Band.at(315);

    /** Long packets to an escaped address, which only looks like a group address. */
    Band TOO_LARGE_ESCAPED = Band.at(310);

    /** Long frames to group addresses; above the errors, because each chassis would cause one. */
    Band TOO_LARGE_GROUPS = Band.at(300);

    /** Long IP packets, which get an error; whole ones in a pass of their own. */
    Band TOO_LARGE_IP = Band.of(200, 201);

    /** Other long frames; above all ways to a chassis. */
    Band TOO_LARGE = Band.at(150);

    /** Probes that name their tunnel; above the tunnel that is in use. */
    Band TRIALS = Band.of(131, 133);

    /** Such probes if their tunnel is missing; above all ways to a chassis. */
    Band NO_SUCH_TUNNEL = Band.at(130);

    /** The copy for this chassis, which has its frame already. */
    Band THIS_CHASSIS = Band.at(120);

    /** Packets with marks that replace their ingress port; above all ways to a chassis. */
    Band MARKS = Band.at(118);

    /** Packets for a chassis that speaks OVN's dialect; above all ways with Heddle's. */
    Band OVN_DIALECT = Band.at(115);

    /**
     * Frames for the VTEPs of EVPN, which are no chassis. Those with an escaped address come first.
     */
    Band VTEPS = Band.of(112, 113);

    /** Routed packets that take a physical network; above all tunnels. */
    Band DIRECT = Band.at(110);

    /** Shared tunnel ports that the receiver prefers; above the tunnels to only one chassis. */
    Band PREFERRED_TUNNELS = Band.of(102, 109);

    /**
     * The Geneve tunnel to one chassis; above VXLAN, because it carries the ports. A port with
     * OVN's number comes first.
     */
    Band GENEVE = Band.of(100, 101);

    /** The VXLAN tunnel to one chassis. */
    Band VXLAN = Band.at(80);

    /** Shared tunnel ports that are used while there is no other tunnel. */
    Band SPARE_TUNNELS = Band.of(70, 79);
  }

  /** Removes Heddle's marks from frames for chassis that speak OVN's dialect. */
  Table REMOTE_MARKS =
      Table.at(Stage.TUNNELS, 1)
          .matching(ETH_DST, Field.VLAN_TCI, Field.MARKS)
          .dropping(DropCause.NONE);

  /** Addresses packets to another chassis in the physical network that carries them. */
  Table DIRECT_OUT =
      Table.at(Stage.TUNNELS, 2).matching(DATAPATH, CHASSIS, ETH_DST).dropping(DropCause.NONE);

  /**
   * Gives packets for chassis that speak OVN's dialect the datapath and the ports that OVN expects.
   */
  Table REMOTE_OUT =
      Table.at(Stage.TUNNELS, 3)
          .matching(DATAPATH, OUTPORT, FLAGS, ETH_SRC)
          .banded(RemoteOutBands.class)
          .dropping(DropCause.NO_NEXT_HOP);

  /** The priorities of {@link Table#REMOTE_OUT}, from the highest. */
  interface RemoteOutBands {
    /**
     * Packets for a gateway; above the flow that drops those without a port. Packets with the MAC
     * address of their next hop come first.
     */
    Band GATEWAYS = Band.of(100, 101);

    /** Packets for ports and groups that only Heddle has. */
    Band RESERVED_PORTS = Band.at(50);

    /** All other packets, which need no translation. */
    Band OTHERS = Band.at(0);
  }

  /** Sends packets that need no tunnel into that physical network. */
  Table DIRECT_LINK = Table.at(Stage.TUNNELS, 4).matching(DATAPATH).dropping(DropCause.NONE);

  /** Sends translated packets through the Geneve tunnel to their chassis. */
  Table REMOTE_TUNNEL =
      Table.at(Stage.TUNNELS, 5).matching(CHASSIS).dropping(DropCause.NO_FOREIGN_TUNNEL);

  /** Finds the router that answers for packets that fit through no tunnel. */
  Table TUNNEL_ERROR =
      Table.at(Stage.TUNNELS, 6)
          .matching(DATAPATH, INPORT, OUTPORT, FLAGS, ETH_SRC, ETH_TYPE, IPV4_SRC, IPV6_SRC)
          .banded(TunnelErrorBands.class)
          .dropping(DropCause.TOO_LARGE);

  /** The priorities of {@link Table#TUNNEL_ERROR}, from the highest. */
  interface TunnelErrorBands {
    /** Packets from an address of the router itself; above the flow that lets the router answer. */
    Band OWN_SOURCES = Band.at(110);

    /** Packets of a router's port or of a network function. */
    Band PORTS = Band.at(100);

    /** Segments on their way to the next gateway; below packets for a peer, which look alike. */
    Band FORMER_GATEWAYS = Band.at(50);

    /** Errors of the kernel's tunnels for a port of the switch; below those for routers. */
    Band KERNEL_ERRORS = Band.at(10);

    /** All other packets, whose error comes from their destination. */
    Band SWITCH = Band.at(0);
  }

  /**
   * Has a flow while another gateway speaks in the place of this one. The switch learns it by
   * itself; the controller writes none here.
   */
  Table REPLACED = Table.at(Stage.REPLACED, 0).filledBySwitch();

  /** Looks at the BFD session with one gateway of several, if some of them speak OVN's dialect. */
  Table TUNNEL_SESSION =
      Table.at(Stage.TUNNEL_SESSIONS, 0).matching(CHASSIS).dropping(DropCause.NONE);

  /** Chooses that gateway if its session is up. */
  Table LIVE_GATEWAY = Table.at(Stage.LIVE_GATEWAYS, 0).matching(CHASSIS).dropping(DropCause.NONE);
}
