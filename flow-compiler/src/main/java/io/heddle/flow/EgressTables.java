package io.heddle.flow;

import static io.heddle.flow.Field.CLASS;
import static io.heddle.flow.Field.CT_LABEL;
import static io.heddle.flow.Field.CT_STATE;
import static io.heddle.flow.Field.DATAPATH;
import static io.heddle.flow.Field.ETH_DST;
import static io.heddle.flow.Field.ETH_SRC;
import static io.heddle.flow.Field.ETH_TYPE;
import static io.heddle.flow.Field.FLAGS;
import static io.heddle.flow.Field.ICMPV6_TYPE;
import static io.heddle.flow.Field.INPORT;
import static io.heddle.flow.Field.IN_PORT;
import static io.heddle.flow.Field.IPV4_DST;
import static io.heddle.flow.Field.IPV6_DST;
import static io.heddle.flow.Field.IP_FRAG;
import static io.heddle.flow.Field.IP_PROTO;
import static io.heddle.flow.Field.LINK;
import static io.heddle.flow.Field.OUTPORT;
import static io.heddle.flow.Field.RULE_OUT;
import static io.heddle.flow.Field.TUNNEL_ID;
import static io.heddle.flow.Field.VLAN_TCI;

/** Tables for frames that leave a switch by a port of this chassis. */
public sealed interface EgressTables permits Table {
  /** Copies packets for a group to its ports on this chassis. */
  Table DELIVER =
      Table.at(Stage.DELIVERY, 0)
          .matching(DATAPATH, OUTPORT, ETH_TYPE, IPV4_DST, IPV6_DST)
          .otherwise(Stage.EGRESS);

  /**
   * Sends packets out of the OpenFlow port of their logical port. Packets to filtered ports go on
   * with the port's groups and conntrack zone. Ports with port security receive only frames for
   * their own MAC addresses and for groups.
   */
  Table PHYSICAL_OUT =
      Table.at(Stage.EGRESS, 0).matching(FieldSets.LEAVING, IN_PORT, INPORT, FLAGS, ETH_DST);

  /** Finds the port that a frame from VXLAN or GRE came from. */
  Table SWITCH_OUT_SENDER =
      Table.at(Stage.EGRESS, 4).matching(DATAPATH, INPORT, TUNNEL_ID, ETH_SRC).otherwiseNext();

  /** Finds frames that stateless rules accept, which are not tracked. */
  Table SWITCH_OUT_STATELESS =
      Table.at(Stage.EGRESS, 7)
          .matching(FieldSets.FILTERED, INPORT, OUTPORT, FLAGS)
          .otherwiseNext();

  /** Finds the connections of packets that stateful rules are about. */
  Table SWITCH_OUT_TRACK =
      Table.at(Stage.EGRESS, 10)
          .matching(DATAPATH, FLAGS, ETH_DST, ETH_TYPE, IP_PROTO, ICMPV6_TYPE)
          .otherwiseNext()
          .recirculating();

  /** Finds the rule that accepted the connection of a reply. */
  Table SWITCH_OUT_REPLIES =
      Table.at(Stage.EGRESS, 12).matching(DATAPATH, CLASS, ETH_TYPE, IP_FRAG, CT_STATE, CT_LABEL);

  /** Finds it for connections whose last datagram had fragments, as SWITCH_IN_FRAGMENTED does. */
  Table SWITCH_OUT_FRAGMENTED =
      Table.at(Stage.EGRESS, 13).matching(FieldSets.CONNECTIONS).filledBySwitch();

  /** Applies the rules of tier 0 to frames that leave the switch by a port. */
  Table SWITCH_OUT_FILTER =
      Table.at(Stage.EGRESS, 15)
          .matching(FieldSets.FILTERED, INPORT, OUTPORT, FLAGS, RULE_OUT)
          .otherwiseNext();

  /** Applies the rules of tier 1. */
  Table SWITCH_OUT_FILTER_1 =
      Table.at(Stage.EGRESS, 16)
          .matching(FieldSets.FILTERED, INPORT, OUTPORT, FLAGS, RULE_OUT)
          .otherwiseNext();

  /** Applies the rules of tier 2. */
  Table SWITCH_OUT_FILTER_2 =
      Table.at(Stage.EGRESS, 17).matching(FieldSets.FILTERED, INPORT, OUTPORT).otherwiseNext();

  /** Applies the rules of tier 3. */
  Table SWITCH_OUT_FILTER_3 =
      Table.at(Stage.EGRESS, 18).matching(FieldSets.FILTERED, INPORT, OUTPORT).otherwiseNext();

  /**
   * Drops refused packets, and stores the connections of others with the rule that accepted them.
   */
  Table SWITCH_OUT_SESSION =
      Table.at(Stage.EGRESS, 20).matching(FieldSets.STORED, RULE_OUT, INPORT).otherwiseNext();

  /** Sends frames to the network function that their rule names. */
  Table SWITCH_OUT_FUNCTION =
      Table.at(Stage.EGRESS, 22)
          .matching(DATAPATH, INPORT, OUTPORT, FLAGS, Field.FUNCTION, ETH_DST)
          .otherwiseNext();

  /** Marks and limits packets that leave the switch by a port. */
  Table SWITCH_OUT_QOS =
      Table.at(Stage.EGRESS, 24).matching(FieldSets.FILTERED, INPORT, OUTPORT).otherwiseNext();

  /** Drops packets for IP addresses that a port with port security does not have. */
  Table SWITCH_OUT_SECURITY =
      Table.at(Stage.EGRESS, 26)
          .matching(DATAPATH, OUTPORT, ETH_DST, ETH_TYPE, IPV4_DST, IPV6_DST)
          .otherwiseNext();

  /** Sends packets that the tables before accepted out of their port. */
  Table PORT_OUT = Table.at(Stage.EGRESS, 28).matching(FieldSets.LEAVING, ETH_DST);

  /** Finds another gateway for frames whose own link to the physical network may be broken. */
  Table OTHER_LINK = Table.at(Stage.OTHER_LINKS, 0).matching(DATAPATH, ETH_SRC);

  /** Finds the next gateway if none answers over the physical network. */
  Table NO_LINK = Table.at(Stage.OTHER_LINKS, 2).matching(DATAPATH, ETH_SRC, LINK);

  /** Sends a copy there. */
  Table TO_OTHER_LINK = Table.at(Stage.OTHER_LINKS, 4).matching(LINK);

  /** Sends frames out of a port that has only some VLANs. */
  Table VLAN_OUT = Table.at(Stage.VLAN_DEPARTURE, 0).matching(DATAPATH, OUTPORT, VLAN_TCI);
}
