package io.heddle.flow;

import static io.heddle.flow.Field.ARP_SPA;
import static io.heddle.flow.Field.BACKEND;
import static io.heddle.flow.Field.CT_MARK;
import static io.heddle.flow.Field.CT_STATE;
import static io.heddle.flow.Field.DATAPATH;
import static io.heddle.flow.Field.ETH_TYPE;
import static io.heddle.flow.Field.FLAGS;
import static io.heddle.flow.Field.ICMPV4_TYPE;
import static io.heddle.flow.Field.ICMPV6_CODE;
import static io.heddle.flow.Field.ICMPV6_TYPE;
import static io.heddle.flow.Field.INPORT;
import static io.heddle.flow.Field.IPV4_DST;
import static io.heddle.flow.Field.IPV4_SRC;
import static io.heddle.flow.Field.IPV6_DST;
import static io.heddle.flow.Field.IPV6_SRC;
import static io.heddle.flow.Field.IP_FRAG;
import static io.heddle.flow.Field.IP_PROTO;
import static io.heddle.flow.Field.IP_TTL;
import static io.heddle.flow.Field.ND_TARGET;
import static io.heddle.flow.Field.SERVICE;
import static io.heddle.flow.Field.UDP_DST;
import static io.heddle.flow.Field.VLAN_TCI;

/** Tables for packets that enter a router. */
public sealed interface RouterInTables permits Table {
  /** Measures packets that enter a router by a port with an MTU. */
  Table ROUTER_IN_LENGTH =
      Table.at(Stage.ROUTER_LENGTH, 0)
          .matching(Field.HEADERS, DATAPATH, INPORT)
          .otherwise(Stage.ROUTER_ADMISSION);

  /** Separates those that exceed the MTU. */
  Table ROUTER_IN_FIT =
      Table.at(Stage.ROUTER_LENGTH, 2).matching(FLAGS, ETH_TYPE).otherwise(Stage.ROUTER_ADMISSION);

  /** Finds the service that a packet is for, in the load balancers of the router. */
  Table ROUTER_IN_SERVICES =
      Table.at(Stage.ROUTER_ADMISSION, 0).matching(DATAPATH, INPORT, ETH_TYPE);

  /** Finds the connections of packets to services, and of ICMP errors. */
  Table ROUTER_IN_SERVICE_TRACK =
      Table.at(Stage.ROUTER_ADMISSION, 2)
          .matching(FieldSets.ENDS, SERVICE, ICMPV4_TYPE, ICMPV6_TYPE)
          .recirculating();

  /** Chooses a back end for new connections. */
  Table ROUTER_IN_CHOOSE =
      Table.at(Stage.ROUTER_ADMISSION, 4).matching(FieldSets.ENDS, SERVICE, CT_STATE, IP_FRAG);

  /** Names the back end that was chosen for a client that is bound to none yet. */
  Table ROUTER_IN_MEMBER =
      Table.at(Stage.ROUTER_ADMISSION, 6)
          .matching(FieldSets.ENDS, SERVICE, BACKEND)
          .otherwiseNext();

  /** Sends new connections to the chosen back end. */
  Table ROUTER_IN_BACKEND =
      Table.at(Stage.ROUTER_ADMISSION, 8)
          .matching(FieldSets.ENDS, SERVICE, BACKEND, IP_FRAG)
          .recirculating();

  /** Translates the destination of packets that enter a router by a gateway port. */
  Table ROUTER_IN_NAT =
      Table.at(Stage.ROUTER_ADMISSION, 10)
          .matching(Field.HEADERS, DATAPATH, INPORT)
          .otherwiseNext()
          .recirculating();

  /**
   * Finds packets whose source has to be translated because their destination was, and replies that
   * have to be translated back twice.
   */
  Table ROUTER_IN_TRANSLATED =
      Table.at(Stage.ROUTER_ADMISSION, 12)
          .matching(DATAPATH, INPORT, ETH_TYPE, IPV4_DST, IPV6_DST, CT_STATE, CT_MARK)
          .otherwiseNext()
          .recirculating();

  /** Separates packets to the router itself, and drops those that no router may forward. */
  Table ROUTER_IN_LOCAL =
      Table.at(Stage.ROUTER_ADMISSION, 14)
          .matching(
              DATAPATH,
              INPORT,
              ETH_TYPE,
              VLAN_TCI,
              IPV4_SRC,
              IPV4_DST,
              IPV6_SRC,
              IPV6_DST,
              IP_PROTO,
              ICMPV4_TYPE,
              ICMPV6_TYPE,
              ICMPV6_CODE,
              ARP_SPA,
              ND_TARGET)
          .otherwiseNext();

  /**
   * Refuses packets whose TTL has expired, and finds the connections of packets whose replies have
   * to return the way they came.
   */
  Table ROUTER_IN_TTL =
      Table.at(Stage.ROUTER_ADMISSION, 16)
          .matching(DATAPATH, INPORT, ETH_TYPE, IP_TTL, IPV4_SRC, IPV4_DST, IPV6_SRC, IPV6_DST)
          .otherwise(Stage.ROUTING)
          .recirculating();

  /** Answers packets to the router itself, such as pings. */
  Table ROUTER_IN_OWN =
      Table.at(Stage.ROUTER_ADMISSION, 18)
          .matching(
              DATAPATH,
              INPORT,
              ETH_TYPE,
              IPV4_SRC,
              IPV4_DST,
              IPV6_SRC,
              IP_PROTO,
              IP_TTL,
              ICMPV4_TYPE,
              ICMPV6_TYPE,
              UDP_DST);
}
