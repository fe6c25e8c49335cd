package io.heddle.flow;

import static io.heddle.flow.Field.CHASSIS;
import static io.heddle.flow.Field.CONJUNCTION;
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
import static io.heddle.flow.Field.IP_PROTO;
import static io.heddle.flow.Field.OUTPORT;
import static io.heddle.flow.Field.TUNNEL_SRC_IPV4;
import static io.heddle.flow.Field.TUNNEL_SRC_IPV6;
import static io.heddle.flow.Field.VLAN_TCI;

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
              IP_PROTO,
              ICMPV6_TYPE,
              CONJUNCTION);

  /** Finds the network of packets that another chassis has routed and sent without a tunnel. */
  Table DIRECT_IN = Table.at(Stage.ARRIVAL, 2).matching(DATAPATH, ETH_TYPE, IPV4_DST, IPV6_DST);

  /**
   * Finds the network of frames from VXLAN or GRE that have the number of the port they are from.
   */
  Table TUNNEL_SENDER = Table.at(Stage.ARRIVAL, 4).matching(DATAPATH).otherwiseNext();

  /** Finds packets from tunnels that access rules must let pass. */
  Table TUNNEL_EXEMPT = Table.at(Stage.ARRIVAL, 6).matching(ETH_SRC, VLAN_TCI).otherwiseNext();

  /** Separates MAC addresses that stand for next hops from real ones of the same form. */
  Table TUNNEL_UNESCAPE =
      Table.at(Stage.ARRIVAL, 8).matching(FLAGS, ETH_DST).otherwise(Stage.TUNNEL_ARRIVAL);

  /** Delivers packets from tunnels, and learns where unknown senders are. */
  Table TUNNEL_IN =
      Table.at(Stage.TUNNEL_ARRIVAL, 0)
          .matching(DATAPATH, INPORT, OUTPORT, CHASSIS, FLAGS, ETH_SRC, ETH_DST, ETH_TYPE)
          .otherwise(Stage.DELIVERY);

  /** Finds the VLAN of frames from a port that has only some of its switch's VLANs. */
  Table VLAN_IN = Table.at(Stage.VLAN_ARRIVAL, 0).matching(DATAPATH, INPORT, VLAN_TCI);

  /** Sends heartbeats and frames of other gateways into the physical network. */
  Table LINK_HEARTBEAT =
      Table.at(Stage.HEARTBEATS, 0).matching(DATAPATH, ETH_SRC, ETH_DST, CHASSIS);
}
