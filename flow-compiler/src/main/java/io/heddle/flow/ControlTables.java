package io.heddle.flow;

import static io.heddle.flow.Field.DATAPATH;
import static io.heddle.flow.Field.ETH_DST;
import static io.heddle.flow.Field.ETH_SRC;
import static io.heddle.flow.Field.FLAGS;
import static io.heddle.flow.Field.INPORT;
import static io.heddle.flow.Field.IN_PORT;
import static io.heddle.flow.Field.MIRROR;
import static io.heddle.flow.Field.OUTPORT;
import static io.heddle.flow.Field.PUNT;
import static io.heddle.flow.Field.VLAN_TCI;

/** Tables for packets to the controller and copies for mirrors. */
public sealed interface ControlTables permits Table {
  /** Chooses the source address of a router's ICMP error. */
  Table ROUTER_ERROR = Table.at(Stage.ROUTER_ERRORS, 0).matching(FieldSets.ENDS, PUNT);

  /** Sends packets to the controller. */
  Table CONTROL =
      Table.at(Stage.CONTROL, 0)
          .matching(DATAPATH, INPORT, FLAGS, PUNT, ETH_SRC, ETH_DST, VLAN_TCI);

  /** Finds the mirrors of the port that sends a packet. */
  Table MIRROR_SENT = Table.at(Stage.SENT_COPIES, 0).matching(FieldSets.COPIED, INPORT);

  /** Finds the mirrors of the port that receives a packet. */
  Table MIRROR_RECEIVED =
      Table.at(Stage.RECEIVED_COPIES, 0).matching(FieldSets.COPIED, INPORT, OUTPORT, IN_PORT);

  /** Drops copies that the rules of their mirror exclude, and those of other copies. */
  Table MIRROR_FILTER =
      Table.at(Stage.MIRRORS, 0)
          .matching(Field.HEADERS, DATAPATH, INPORT, OUTPORT, MIRROR)
          .otherwiseNext();

  /** Sends copies to the interface, tunnel or port of their mirror. */
  Table MIRROR_OUT = Table.at(Stage.MIRRORS, 2).matching(MIRROR);
}
