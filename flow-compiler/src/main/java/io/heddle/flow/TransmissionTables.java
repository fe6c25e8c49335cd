package io.heddle.flow;

import static io.heddle.flow.Field.CHASSIS;
import static io.heddle.flow.Field.CONJUNCTION;
import static io.heddle.flow.Field.DATAPATH;
import static io.heddle.flow.Field.ETH_DST;
import static io.heddle.flow.Field.ETH_SRC;
import static io.heddle.flow.Field.ETH_TYPE;
import static io.heddle.flow.Field.FLAGS;
import static io.heddle.flow.Field.INPORT;
import static io.heddle.flow.Field.IPV4_DST;
import static io.heddle.flow.Field.IPV4_SRC;
import static io.heddle.flow.Field.IPV6_DST;
import static io.heddle.flow.Field.IPV6_SRC;
import static io.heddle.flow.Field.OUTPORT;

/** Tables that send frames to the chassis of their output port. */
public sealed interface TransmissionTables permits Table {
  /** Finds the chassis that have the output port or group. */
  Table LOCATE =
      Table.at(Stage.AFTER_LOOKUP, 0)
          .matching(FieldSets.LEAVING, INPORT, FLAGS, Field.FUNCTION, ETH_DST, IPV4_DST, IPV6_DST);

  /** Makes frames that show a physical network where the addresses of its routers are. */
  Table ANNOUNCE = Table.at(Stage.ANNOUNCEMENTS, 0).matching(DATAPATH, CHASSIS);

  /** Finds out whether another gateway speaks for a router in the physical network. */
  Table SPEAKER = Table.at(Stage.SPEECH, 0).matching(DATAPATH, ETH_SRC, CHASSIS);

  /** Lets frames pass if none does. */
  Table SPEAK = Table.at(Stage.SPEECH, 2).matching(DATAPATH, ETH_DST, CHASSIS);

  /**
   * Has a flow while another gateway answers although its session is still down. The switch learns
   * it by itself; the controller writes none here.
   */
  Table ANSWERED = Table.at(Stage.ANSWERED, 0).filledBySwitch();

  /** Sends frames out of a link's port, into the switch at its other end. */
  Table SWITCH_LINK = Table.at(Stage.LINKS, 0).matching(DATAPATH, INPORT, OUTPORT);

  /** Learns that a gateway speaks for a router again, or that another one speaks in its place. */
  Table RETURN = Table.at(Stage.RETURN, 0).matching(DATAPATH, ETH_DST, CHASSIS);

  /**
   * Finds the gateway that speaks for a router again, or replaces one whose tunnels are cut off.
   * Each switch learns these flows by itself; the controller writes none here.
   */
  Table RETURNED =
      Table.at(Stage.RETURNED, 0).matching(DATAPATH, ETH_SRC, CHASSIS).filledBySwitch();

  /** Sends frames for other chassis into the physical network of their switch, if it has one. */
  Table UPLINK =
      Table.at(Stage.TRANSMISSION, 0)
          .matching(DATAPATH, INPORT, OUTPORT, CHASSIS, FLAGS, ETH_SRC)
          .otherwiseNext();

  /**
   * Chooses the number that VXLAN and GRE carry: that of the network, or that of the port if rules
   * of the receiver need it.
   */
  Table TUNNEL_KEY = Table.at(Stage.TRANSMISSION, 3).matching(DATAPATH, INPORT).otherwiseNext();

  /** Marks real MAC addresses that another chassis would take for those of next hops. */
  Table TUNNEL_ESCAPE =
      Table.at(Stage.TRANSMISSION, 4).matching(OUTPORT, CHASSIS, ETH_DST).otherwiseNext();

  /** Measures the length of packets for other chassis; packets for this chassis go on. */
  Table TRANSMIT = Table.at(Stage.TRANSMISSION, 6).matching(CHASSIS, FLAGS);

  /** Copies packets for several chassis. */
  Table REPLICATE =
      Table.at(Stage.TRANSMISSION, 8)
          .matching(DATAPATH, OUTPORT, FLAGS, ETH_TYPE, IPV4_DST, IPV6_DST);

  /** Sends packets to other chassis, by the tunnel that leads there. */
  Table TUNNEL_OUT =
      Table.at(Stage.TUNNELS, 0)
          .matching(
              DATAPATH,
              CHASSIS,
              FLAGS,
              CONJUNCTION,
              ETH_DST,
              ETH_SRC,
              ETH_TYPE,
              IPV4_DST,
              IPV6_DST);

  /** Addresses packets to another chassis in the physical network that carries them. */
  Table DIRECT_OUT = Table.at(Stage.TUNNELS, 2).matching(DATAPATH, CHASSIS);

  /** Sends them there. */
  Table DIRECT_LINK = Table.at(Stage.TUNNELS, 4).matching(DATAPATH);

  /** Finds the router that answers for packets that fit through no tunnel. */
  Table TUNNEL_ERROR =
      Table.at(Stage.TUNNELS, 6).matching(DATAPATH, INPORT, ETH_TYPE, IPV4_SRC, IPV6_SRC);

  /**
   * Has a flow while another gateway speaks in the place of this one. The switch learns it by
   * itself; the controller writes none here.
   */
  Table REPLACED = Table.at(Stage.REPLACED, 0).filledBySwitch();
}
