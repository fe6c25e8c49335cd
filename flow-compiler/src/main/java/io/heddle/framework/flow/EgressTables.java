package io.heddle.framework.flow;

import static io.heddle.framework.flow.Field.CLASS;
import static io.heddle.framework.flow.Field.CT_LABEL;
import static io.heddle.framework.flow.Field.CT_STATE;
import static io.heddle.framework.flow.Field.DATAPATH;
import static io.heddle.framework.flow.Field.ETH_DST;
import static io.heddle.framework.flow.Field.ETH_SRC;
import static io.heddle.framework.flow.Field.ETH_TYPE;
import static io.heddle.framework.flow.Field.FLAGS;
import static io.heddle.framework.flow.Field.ICMPV6_TYPE;
import static io.heddle.framework.flow.Field.INPORT;
import static io.heddle.framework.flow.Field.IN_PORT;
import static io.heddle.framework.flow.Field.IPV4_DST;
import static io.heddle.framework.flow.Field.IPV6_DST;
import static io.heddle.framework.flow.Field.IP_FRAG;
import static io.heddle.framework.flow.Field.IP_PROTO;
import static io.heddle.framework.flow.Field.LINK;
import static io.heddle.framework.flow.Field.OUTPORT;
import static io.heddle.framework.flow.Field.RULE_OUT;
import static io.heddle.framework.flow.Field.TUNNEL_ID;
import static io.heddle.framework.flow.Field.VLAN_TCI;

/** Tables for frames that leave a switch by a port of this chassis. */
public sealed interface EgressTables permits Table {
  /** Copies packets for a group to its ports on this chassis. */
  Table DELIVER =
      Table.at(Stage.DELIVERY, 0)
          .matching(DATAPATH, OUTPORT, ETH_TYPE, IPV4_DST, IPV6_DST)
          .otherwise(Stage.EGRESS)
          .banded(DeliverBands.class)
          .dropping(DropCause.NOT_ON_THIS_HOST);

  /** The priorities of {@link Table#DELIVER}, from the highest. */
  interface DeliverBands {
    /** Packets whose next hop this chassis does not know either; they go to the controller. */
    Band NEXT_HOPS = Band.at(200);

    /** Floods, and packets for one multicast group. */
    Band GROUPS = Band.at(100);

    /** Packets for the ports that want all multicast groups; below single groups. */
    Band ALL_GROUPS = Band.at(90);

    /** Frames for a group without ports on this chassis, which are dropped. */
    Band NO_PORTS = Band.at(10);
  }

  /** Makes one batch of the copies of a large flood; the upper half of the port is its number. */
  Table DELIVER_BATCH =
      Table.at(Stage.DELIVERY, 1).matching(DATAPATH, OUTPORT).dropping(DropCause.NONE);

  /**
   * Sends packets out of the OpenFlow port of their logical port. Packets to filtered ports go on
   * with the port's groups and conntrack zone. Ports with port security receive only frames for
   * their own MAC addresses and for groups.
   */
  Table PHYSICAL_OUT =
      Table.at(Stage.EGRESS, 0)
          .matching(FieldSets.LEAVING, IN_PORT, INPORT, FLAGS, ETH_DST, Field.AWAITED, Field.MARKS)
          .banded(ExitBands.class)
          .dropping(DropCause.NOT_RECEIVED);

  /** The priorities of {@link Table#PHYSICAL_OUT} and {@link Table#PORT_OUT}, from the highest. */
  interface ExitBands {
    /**
     * Replies that access rules judge as requests; first, because they must not leave by a port.
     */
    Band REVERSED = SwitchInTables.AdmissionBands.REVERSED;

    /**
     * Rejections of flooded frames, which must not return to the physical network; above all ports.
     */
    Band RETURNING_REJECTIONS = Band.at(200);

    /** Frames for an interface that waits for a migrating VM; above all flows of its port. */
    Band AWAITED = Band.at(150);

    /** Answers of the DNS servers of a domain set; above the other frames for their port. */
    Band DNS_ANSWERS = Band.at(140);

    /**
     * Frames that would return to the shared interface they came by, or to another interface of
     * their port; above the delivery of groups.
     */
    Band OWN_BROADCASTS = Band.of(130, 131);

    /**
     * Group addresses at a secured port, and IP packets of floating addresses; above the other
     * frames of their port.
     */
    Band GROUPS_AND_FLOATING = Band.at(120);

    /**
     * Frames that get other addresses on their way into a physical network, or that need no check
     * of IP addresses; above the port's other frames.
     */
    Band SPECIAL_FRAMES = Band.of(110, 112);

    /**
     * Frames for a port. Ports of physical networks that have a zone come first, and so do frames
     * for them from a VM with a queue.
     */
    Band PORTS = Band.of(100, 101);

    /** Frames for MAC addresses that a secured port does not have; below its own. */
    Band FOREIGN_ADDRESSES = Band.at(10);

    /** Frames for the other ports of a switch with rules. */
    Band FILTERED_SWITCHES = Band.at(1);
  }

  /** Finds the port that a frame from VXLAN or GRE came from. */
  Table SWITCH_OUT_SENDER =
      Table.at(Stage.EGRESS, 4)
          .matching(DATAPATH, INPORT, TUNNEL_ID, ETH_SRC)
          .otherwiseNext()
          .banded(SenderBands.class)
          .dropping(DropCause.NONE);

  /** The priorities of {@link Table#SWITCH_OUT_SENDER}, from the highest. */
  interface SenderBands {
    /**
     * Frames whose tunnel carried the number of their port; above the search by address, which a VM
     * can forge.
     */
    Band BY_KEY = Band.at(110);

    /** Frames whose port is found by their source address. */
    Band BY_ADDRESS = Band.at(100);
  }

  /** Finds frames that stateless rules accept, which are not tracked. */
  Table SWITCH_OUT_STATELESS =
      Table.at(Stage.EGRESS, 7)
          .matching(FieldSets.FILTERED, INPORT, OUTPORT, FLAGS)
          .otherwiseNext()
          .banded(StatelessBands.class)
          .dropping(DropCause.NONE);

  /**
   * The priorities of {@link Table#SWITCH_IN_STATELESS} and {@link Table#SWITCH_OUT_STATELESS},
   * from the highest.
   */
  interface StatelessBands {
    /** Reversed replies that do not show what the rules ask; above the other reversed replies. */
    Band REFUSED_REVERSED = Band.at(65_301);

    /**
     * Replies that access rules judge as requests; above all other flows, because they are not
     * tracked.
     */
    Band REVERSED = SwitchInTables.AdmissionBands.REVERSED;

    /**
     * Frames back from a network function, which the rules have judged; above all stateless rules.
     */
    Band FROM_FUNCTIONS = Band.at(65_100);

    /**
     * Frames from a function whose first sender is unknown; below those that were judged, and above
     * all stateless rules.
     */
    Band UNKNOWN_SENDERS = Band.at(65_099);

    /** All packets of a switch that tracks everything; above all stateless rules. */
    Band TRACKED = Band.at(65_000);

    /** Stateless rules, by their priority. */
    Band RULES = Band.of(1000, 33_767);
  }

  /** Finds the connections of packets that stateful rules are about. */
  Table SWITCH_OUT_TRACK =
      Table.at(Stage.EGRESS, 10)
          .matching(FieldSets.ENDS, CLASS, FLAGS, ETH_DST, IP_FRAG, ICMPV6_TYPE)
          .otherwiseNext()
          .recirculating()
          .banded(FilterTables.TrackBands.class)
          .dropping(DropCause.NONE);

  /** Tracks the replies of former back ends, and notes that other packets of a port are not. */
  Table SWITCH_OUT_UNTRACKED =
      Table.at(Stage.EGRESS, 11)
          .matching(ETH_TYPE, RULE_OUT)
          .branch()
          .recirculating()
          .dropping(DropCause.NONE);

  /** Finds the rule that accepted the connection of a reply. */
  Table SWITCH_OUT_REPLIES =
      Table.at(Stage.EGRESS, 12)
          .matching(
              DATAPATH,
              CLASS,
              ETH_TYPE,
              IP_FRAG,
              IP_PROTO,
              Field.TCP_FLAGS,
              CT_STATE,
              CT_LABEL,
              OUTPORT,
              FLAGS,
              Field.MARKS,
              Field.ETH_SRC)
          .dropping(DropCause.NONE);

  /** Finds it for connections whose last datagram had fragments, as SWITCH_IN_FRAGMENTED does. */
  Table SWITCH_OUT_FRAGMENTED =
      Table.at(Stage.EGRESS, 13).matching(FieldSets.CONNECTIONS).filledBySwitch();

  /**
   * Finds the port numbers of the back ends that a port has sent to. Each switch learns these flows
   * by itself; the controller writes none here.
   */
  Table USED_BACKENDS =
      Table.at(Stage.EGRESS, 14).matching(FieldSets.ENDS, OUTPORT).branch().filledBySwitch();

  /** Applies the rules of tier 0 to frames that leave the switch by a port. */
  Table SWITCH_OUT_FILTER =
      Table.at(Stage.EGRESS, 15)
          .matching(FieldSets.FILTERED, INPORT, OUTPORT, FLAGS, RULE_OUT)
          .otherwiseNext()
          .dropping(DropCause.NO_CONNECTION);

  /** Applies the rules of tier 1. */
  Table SWITCH_OUT_FILTER_1 =
      Table.at(Stage.EGRESS, 16)
          .matching(FieldSets.FILTERED, INPORT, OUTPORT, FLAGS, RULE_OUT)
          .otherwiseNext()
          .dropping(DropCause.NO_CONNECTION);

  /** Applies the rules of tier 2. */
  Table SWITCH_OUT_FILTER_2 =
      Table.at(Stage.EGRESS, 17)
          .matching(FieldSets.FILTERED, INPORT, OUTPORT, FLAGS)
          .otherwiseNext()
          .dropping(DropCause.NO_CONNECTION);

  /** Applies the rules of tier 3. */
  Table SWITCH_OUT_FILTER_3 =
      Table.at(Stage.EGRESS, 18)
          .matching(FieldSets.FILTERED, INPORT, OUTPORT, FLAGS)
          .otherwiseNext()
          .dropping(DropCause.NO_CONNECTION);

  /** Finds the ports of which connection tracking has missed packets, as SWITCH_IN_MISSED does. */
  Table SWITCH_OUT_MISSED =
      Table.at(Stage.EGRESS, 19)
          .matching(DATAPATH, OUTPORT, Field.CT_ZONE)
          .branch()
          .filledBySwitch();

  /**
   * Drops refused packets, and stores the connections of others with the rule that accepted them.
   */
  Table SWITCH_OUT_SESSION =
      Table.at(Stage.EGRESS, 20)
          .matching(FieldSets.STORED, RULE_OUT, INPORT)
          .otherwiseNext()
          .banded(SessionBands.class)
          .dropping(DropCause.NONE);

  /**
   * The priorities of {@link Table#SWITCH_IN_SESSION} and {@link Table#SWITCH_OUT_SESSION}, from
   * the highest.
   */
  interface SessionBands {
    /** Reversed replies that the rules refuse or do not track; above the other reversed replies. */
    Band REFUSED_REVERSED = Band.of(65_301, 65_302);

    /**
     * Replies that access rules judge as requests; above all other flows, because they must store
     * no connection.
     */
    Band REVERSED = SwitchInTables.AdmissionBands.REVERSED;

    /** Packets that get marks for their gateway; above the flows that then see them. */
    Band KEPT_PORTS = Band.of(90, 92);

    /**
     * Fragments, whose rule the switch also learns; above whole packets. Refused ones come first.
     */
    Band FRAGMENTS = Band.of(70, 81);

    /** Refused packets that end their connection; above the other refused ones. */
    Band ENDING = Band.of(50, 60);

    /** Other refused packets; above all accepted ones. */
    Band REFUSED = Band.at(40);

    /**
     * Frames back from a network function, whose connection stays as it is; below refused packets,
     * and above the flows that store.
     */
    Band FROM_FUNCTIONS = Band.at(35);

    /** Packets whose connection has their rule already; above the flows that store. */
    Band UNCHANGED = Band.at(30);

    /** Packets of a rule with a label; above the flow for all rules. */
    Band LABELLED = Band.at(20);

    /** All other accepted packets, whose connection is stored. */
    Band ACCEPTED = Band.at(10);
  }

  /** Judges replies of unknown connections for a moved VM as requests. */
  Table SWITCH_OUT_PICKUP =
      Table.at(Stage.EGRESS, 21)
          .matching(FieldSets.PICKED_UP)
          .branch()
          .banded(PickupBands.class)
          .dropping(DropCause.NONE);

  /** The priorities of {@link Table#SWITCH_OUT_PICKUP}, from the highest. */
  interface PickupBands {
    /**
     * Replies that may have lost the translation of a service; first, so that they get no trial.
     */
    Band BACK_ENDS = Band.at(20);

    /** All other replies. */
    Band REPLIES = Band.at(10);
  }

  /** Sends frames to the network function that their rule names. */
  Table SWITCH_OUT_FUNCTION =
      Table.at(Stage.EGRESS, 22)
          .matching(DATAPATH, INPORT, OUTPORT, FLAGS, Field.FUNCTION, ETH_DST)
          .otherwiseNext()
          .banded(FunctionBands.class)
          .dropping(DropCause.FUNCTION_DOWN);

  /** The priorities of {@link Table#SWITCH_OUT_FUNCTION}, from the highest. */
  interface FunctionBands {
    /**
     * Replies that access rules judge as requests; first, because they must not leave the rules.
     */
    Band REVERSED = SwitchInTables.AdmissionBands.REVERSED;

    /** Frames that have passed their function; above all flows that send frames to one. */
    Band NOT_REDIRECTED = Band.of(110, 111);

    /** Frames for the ports of a function; above the flows that would send them there again. */
    Band FUNCTION_PORTS = Band.at(100);

    /** Frames that a rule sends to a network function. */
    Band REDIRECTED = Band.of(50, 53);
  }

  /** Marks and limits packets that leave the switch by a port. */
  Table SWITCH_OUT_QOS =
      Table.at(Stage.EGRESS, 24)
          .matching(FieldSets.FILTERED, INPORT, OUTPORT, FLAGS)
          .otherwiseNext()
          .banded(FilterTables.QosBands.class)
          .dropping(DropCause.NONE);

  /** Drops packets for IP addresses that a port with port security does not have. */
  Table SWITCH_OUT_SECURITY =
      Table.at(Stage.EGRESS, 26)
          .matching(DATAPATH, OUTPORT, ETH_DST, ETH_TYPE, IPV4_DST, IPV6_DST)
          .otherwiseNext()
          .dropping(DropCause.SECURITY_OF_RECEIVER);

  /** Sends packets that the tables before accepted out of their port. */
  Table PORT_OUT =
      Table.at(Stage.EGRESS, 28)
          .matching(
              FieldSets.LEAVING,
              INPORT,
              ETH_DST,
              CT_STATE,
              Field.MARKS,
              Field.IPV6_SRC,
              Field.UDP_SRC,
              Field.TCP_SRC)
          .banded(ExitBands.class)
          .dropping(DropCause.NOT_RECEIVED);

  /** Sends frames to the VTEP of their destination, or to all VTEPs of their switch. */
  Table VTEP_OUT =
      Table.at(Stage.EGRESS, 29).matching(DATAPATH, ETH_DST).dropping(DropCause.NO_FOREIGN_TUNNEL);

  /** Looks at the gateway's own link for frames of shared ports, and sends other frames there. */
  Table OTHER_LINK =
      Table.at(Stage.OTHER_LINKS, 0)
          .matching(DATAPATH, INPORT, Field.GATEWAY_LIST)
          .dropping(DropCause.NONE);

  /**
   * Has a flow while frames of a switch arrive by the link of another gateway. The switch learns it
   * by itself; the controller writes none here.
   */
  Table PROVEN_LINK =
      Table.at(Stage.OTHER_LINKS, 1).matching(DATAPATH, Field.LINK).filledBySwitch();

  /** Finds the next gateway if none answers over the physical network. */
  Table NO_LINK =
      Table.at(Stage.OTHER_LINKS, 2)
          .matching(Field.GATEWAY_LIST, Field.LINK)
          .otherwiseNext()
          .dropping(DropCause.NONE);

  /** Sends frames by this gateway's own link, unless that of the other gateway is proven. */
  Table OWN_LINK =
      Table.at(Stage.OTHER_LINKS, 3)
          .matching(Field.GATEWAY_LIST, Field.LINK)
          .dropping(DropCause.NONE);

  /** Sends a copy to the other gateway. */
  Table TO_OTHER_LINK = Table.at(Stage.OTHER_LINKS, 4).matching(LINK).dropping(DropCause.NONE);

  /** Sends DNS answers to the controller if it is there, and otherwise out of their port. */
  Table DNS_ANSWER =
      Table.at(Stage.DNS_ANSWERS, 0)
          .matching(DATAPATH, OUTPORT, Field.PUNT)
          .dropping(DropCause.NONE);

  /** Sends frames out of a port that has only some VLANs. */
  Table VLAN_OUT =
      Table.at(Stage.VLAN_DEPARTURE, 0)
          .matching(DATAPATH, OUTPORT, VLAN_TCI)
          .dropping(DropCause.VLAN);

  /** Has a flow while a controller reads DNS answers. The controller writes none here. */
  Table DNS_READER = Table.at(Stage.DNS_READER, 0).matching().filledBySwitch();
}
