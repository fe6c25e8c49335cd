package io.heddle.flow;

import static io.heddle.flow.Field.CHASSIS;
import static io.heddle.flow.Field.CONJUNCTION;
import static io.heddle.flow.Field.CT_LABEL;
import static io.heddle.flow.Field.CT_MARK;
import static io.heddle.flow.Field.CT_STATE;
import static io.heddle.flow.Field.DATAPATH;
import static io.heddle.flow.Field.ECMP_GROUP;
import static io.heddle.flow.Field.ECMP_MEMBER;
import static io.heddle.flow.Field.ETH_SRC;
import static io.heddle.flow.Field.ETH_TYPE;
import static io.heddle.flow.Field.FLAGS;
import static io.heddle.flow.Field.INPORT;
import static io.heddle.flow.Field.IPV4_DST;
import static io.heddle.flow.Field.IPV4_SRC;
import static io.heddle.flow.Field.IPV6_DST;
import static io.heddle.flow.Field.IPV6_SRC;
import static io.heddle.flow.Field.NEXTHOP_IPV4;
import static io.heddle.flow.Field.NEXTHOP_IPV6;
import static io.heddle.flow.Field.OUTPORT;
import static io.heddle.flow.Field.PACKET_MARK;
import static io.heddle.flow.Field.ROUTE_TABLE;

/** Tables that choose a route and send packets out of a router. */
public sealed interface RoutingTables permits Table {
  /** Finds the next hop and the output port, by destination or source address. */
  Table ROUTER_IN_ROUTING =
      Table.at(Stage.ROUTING, 0)
          .matching(
              DATAPATH,
              INPORT,
              ROUTE_TABLE,
              CT_MARK,
              CT_LABEL,
              ETH_TYPE,
              IPV4_SRC,
              IPV4_DST,
              IPV6_SRC,
              IPV6_DST);

  /** Chooses one of several routes by their selection_fields. */
  Table ROUTER_IN_HASH =
      Table.at(Stage.ROUTING, 1)
          .matching(DATAPATH, ETH_TYPE, ECMP_GROUP, Field.IP_PROTO, Field.IP_FRAG);

  /** Takes one of several routes that share a prefix's traffic. */
  Table ROUTER_IN_ECMP =
      Table.at(Stage.ROUTING, 2).matching(DATAPATH, ETH_TYPE, ECMP_GROUP, ECMP_MEMBER);

  /** Keeps the next hop of connections whose replies have to return the way they came. */
  Table ROUTER_IN_KEEP =
      Table.at(Stage.ROUTING, 4)
          .matching(DATAPATH, OUTPORT, ETH_TYPE)
          .otherwise(Stage.AFTER_ROUTING);

  /** Applies policies to packets that have a route. */
  Table ROUTER_IN_POLICY =
      Table.at(Stage.AFTER_ROUTING, 0)
          .matching(Field.HEADERS, DATAPATH, INPORT, OUTPORT, CONJUNCTION, PACKET_MARK)
          .otherwise(Stage.ROUTER_EGRESS);

  /** Applies the policies of chains that packets reach by one jump. */
  Table ROUTER_IN_CHAIN =
      Table.at(Stage.AFTER_ROUTING, 3).matching(FieldSets.CHAINED).otherwise(Stage.ROUTER_EGRESS);

  /** Applies those of chains that packets reach by two jumps. */
  Table ROUTER_IN_CHAIN_2 =
      Table.at(Stage.AFTER_ROUTING, 4).matching(FieldSets.CHAINED).otherwise(Stage.ROUTER_EGRESS);

  /** Applies those of chains that packets reach by three jumps. */
  Table ROUTER_IN_CHAIN_3 =
      Table.at(Stage.AFTER_ROUTING, 5).matching(FieldSets.CHAINED).otherwise(Stage.ROUTER_EGRESS);

  /** Applies those of chains that packets reach by four jumps. */
  Table ROUTER_IN_CHAIN_4 =
      Table.at(Stage.AFTER_ROUTING, 6).matching(FieldSets.CHAINED).otherwise(Stage.ROUTER_EGRESS);

  /** Takes one of several next hops that share a policy's traffic. */
  Table ROUTER_IN_POLICY_ECMP =
      Table.at(Stage.AFTER_ROUTING, 9).matching(DATAPATH, ETH_TYPE, ECMP_GROUP, ECMP_MEMBER);

  /** Sends packets out of a router port, into a switch or the next router. */
  Table ROUTER_OUT =
      Table.at(Stage.ROUTER_EGRESS, 0).matching(Field.HEADERS, DATAPATH, INPORT, OUTPORT);

  /** Separates packets that exceed the MTU of their output port. */
  Table ROUTER_OUT_FIT =
      Table.at(Stage.ROUTER_EGRESS, 2).matching(DATAPATH, OUTPORT, FLAGS, ETH_TYPE);

  /** Finds the active gateway of packets that leave a router by a gateway port. */
  Table ACTIVE_GATEWAY = Table.at(Stage.NEXT_HOP, 0).matching(DATAPATH, ETH_SRC).otherwiseNext();

  /** Sends these packets to the gateway. */
  Table TO_GATEWAY =
      Table.at(Stage.NEXT_HOP, 2)
          .matching(Field.HEADERS, DATAPATH, FLAGS, CHASSIS, NEXTHOP_IPV6)
          .otherwiseNext();

  /** Translates the addresses of packets that the gateway sends on. */
  Table GATEWAY =
      Table.at(Stage.NEXT_HOP, 4)
          .matching(Field.HEADERS, DATAPATH, FLAGS)
          .otherwiseNext()
          .recirculating();

  /** Drops packets that a gateway should have translated but could not. */
  Table TRANSLATED = Table.at(Stage.NEXT_HOP, 6).matching(FLAGS, CT_STATE).otherwiseNext();

  /** Finds the MAC address of the next hop, if this chassis knows it. */
  Table NEIGHBOUR =
      Table.at(Stage.NEXT_HOP, 8)
          .matching(DATAPATH, INPORT, ETH_SRC, ETH_TYPE, NEXTHOP_IPV4, NEXTHOP_IPV6);

  /** Sends packets to the chassis that knows the addresses of a switch. */
  Table LOCATE_NETWORK =
      Table.at(Stage.NEXT_HOP, 10).matching(DATAPATH, FLAGS, ETH_TYPE, NEXTHOP_IPV4, NEXTHOP_IPV6);
}
