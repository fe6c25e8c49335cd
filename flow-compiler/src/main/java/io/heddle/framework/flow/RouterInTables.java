package io.heddle.framework.flow;

import static io.heddle.framework.flow.Field.ARP_SPA;
import static io.heddle.framework.flow.Field.BACKEND;
import static io.heddle.framework.flow.Field.CT_MARK;
import static io.heddle.framework.flow.Field.CT_STATE;
import static io.heddle.framework.flow.Field.CT_ZONE;
import static io.heddle.framework.flow.Field.DATAPATH;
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
import static io.heddle.framework.flow.Field.IP_FRAG;
import static io.heddle.framework.flow.Field.IP_PROTO;
import static io.heddle.framework.flow.Field.IP_TTL;
import static io.heddle.framework.flow.Field.ND_TARGET;
import static io.heddle.framework.flow.Field.SERVICE;
import static io.heddle.framework.flow.Field.UDP_DST;
import static io.heddle.framework.flow.Field.VLAN_TCI;

/** Tables for packets that enter a router. */
public sealed interface RouterInTables permits Table {
  /** Measures packets that enter a router by a port with an MTU. */
  Table ROUTER_IN_LENGTH =
      Table.at(Stage.ROUTER_LENGTH, 0)
          .matching(Field.HEADERS, DATAPATH, INPORT)
          .otherwise(Stage.ROUTER_ADMISSION)
          .banded(RouterPortBands.class)
          .dropping(DropCause.NONE);

  /**
   * The priorities of {@link Table#ROUTER_IN_LENGTH}, {@link Table#ROUTER_IN_FIT}, {@link
   * Table#ROUTER_OUT} and {@link Table#ROUTER_OUT_FIT}, from the highest.
   */
  interface RouterPortBands {
    /** Packets for a port whose MAC address belongs to an older row; above all that leave. */
    Band REFUSED = Band.at(350);

    /** Replies of back ends that are translated back; early, because they pass the table again. */
    Band BACKEND_REPLIES = Band.at(300);

    /** Packets for the router's own external addresses, which need no next hop from a route. */
    Band OUTLYING_ADDRESSES = Band.at(260);

    /** Packets without a next hop that no policy has rerouted; above the flows of their port. */
    Band NO_NEXT_HOP = Band.at(250);

    /**
     * Packets that exceed the MTU of the port; above the flow that lets the port's packets pass.
     */
    Band TOO_LARGE = Band.at(200);

    /** Packets to which the MTU does not apply; above the flow that measures. */
    Band UNMEASURED = Band.at(150);

    /** All other packets of a port. */
    Band PORTS = Band.at(100);
  }

  /** Separates those that exceed the MTU. */
  Table ROUTER_IN_FIT =
      Table.at(Stage.ROUTER_LENGTH, 2)
          .matching(FLAGS, ETH_TYPE)
          .otherwise(Stage.ROUTER_ADMISSION)
          .banded(RouterPortBands.class)
          .dropping(DropCause.NONE);

  /** Finds the service that a packet is for, in the load balancers of the router. */
  Table ROUTER_IN_SERVICES =
      Table.at(Stage.ROUTER_ADMISSION, 0)
          .matching(DATAPATH, INPORT, ETH_TYPE)
          .banded(RouterServicesBands.class)
          .dropping(DropCause.ENTRANCE_DOWN);

  /** The priorities of {@link Table#ROUTER_IN_SERVICES}, from the highest. */
  interface RouterServicesBands {
    /** Packets that chassis pass to each other; first, because no port has sent them. */
    Band RECOVERY = Band.at(200);

    /** Packets that may be for a service. */
    Band SERVICES = Band.at(100);

    /** All other packets, which skip the tables for services. */
    Band OTHERS = Band.at(1);
  }

  /** Handles the packets that chassis pass to each other to find their connection. */
  Table RECOVERY =
      Table.at(Stage.ROUTER_ADMISSION, 1)
          .matching(FieldSets.ENDS, Field.ETH_SRC, Field.ETH_DST, IP_FRAG)
          .branch()
          .recirculating()
          .dropping(DropCause.NO_CONNECTION);

  /** Sends such packets to the hosts of VMs. */
  Table RECOVERY_HOST =
      Table.at(Stage.ROUTER_ADMISSION, 3)
          .matching(FieldSets.ENDS, Field.ETH_DST)
          .branch()
          .dropping(DropCause.NONE);

  /** Looks their connection up in the conntrack zone of a VM. */
  Table RECOVERY_ZONE =
      Table.at(Stage.ROUTER_ADMISSION, 5)
          .matching(FieldSets.ENDS, Field.ETH_DST)
          .branch()
          .recirculating()
          .dropping(DropCause.NONE);

  /** Answers the gateway that has asked if the connection is known here. */
  Table RECOVERY_RESULT =
      Table.at(Stage.ROUTER_ADMISSION, 7)
          .matching(
              DATAPATH, Field.ETH_SRC, Field.ETH_DST, ETH_TYPE, CT_STATE, CT_MARK, Field.CT_LABEL)
          .branch()
          .dropping(DropCause.NONE);

  /** Stores the UDP streams that a search has found, if NAT rules still give them their address. */
  Table RECOVERY_STREAM =
      Table.at(Stage.ROUTER_ADMISSION, 9)
          .matching(Field.HEADERS, DATAPATH)
          .branch()
          .dropping(DropCause.NOT_TRANSLATED);

  /** Finds the connections of packets to services, and of ICMP errors. */
  Table ROUTER_IN_SERVICE_TRACK =
      Table.at(Stage.ROUTER_ADMISSION, 2)
          .matching(FieldSets.ENDS, SERVICE, ICMPV4_TYPE, ICMPV6_TYPE)
          .recirculating()
          .dropping(DropCause.NONE);

  /** Chooses a back end for new connections. */
  Table ROUTER_IN_CHOOSE =
      Table.at(Stage.ROUTER_ADMISSION, 4)
          .matching(FieldSets.ENDS, SERVICE, CT_STATE, IP_FRAG, Field.TCP_FLAGS, Field.MARKS)
          .banded(RouterChooseBands.class)
          .dropping(DropCause.NO_CONNECTION);

  /** The priorities of {@link Table#ROUTER_IN_CHOOSE}, from the highest. */
  interface RouterChooseBands {
    /** Packets for no service; first, because they need no back end. */
    Band NO_SERVICE = Band.of(200, 210);

    /** Packets of connections that have a back end. */
    Band KNOWN = Band.of(150, 160);

    /**
     * Segments whose connection another chassis may know; above the choice of a back end. Services
     * with a port come first.
     */
    Band RECOVERY = Band.of(140, 141);

    /** Packets that cannot begin a connection. */
    Band INVALID = Band.at(100);

    /** All other packets. */
    Band CHOICES = Band.of(1, 99);
  }

  /** Names the back end that was chosen for a client that is bound to none yet. */
  Table ROUTER_IN_MEMBER =
      Table.at(Stage.ROUTER_ADMISSION, 6)
          .matching(FieldSets.ENDS, SERVICE, BACKEND)
          .otherwiseNext()
          .dropping(DropCause.NONE);

  /** Sends new connections to the chosen back end. */
  Table ROUTER_IN_BACKEND =
      Table.at(Stage.ROUTER_ADMISSION, 8)
          .matching(FieldSets.ENDS, SERVICE, BACKEND, IP_FRAG)
          .recirculating()
          .dropping(DropCause.NONE);

  /** Translates the destination of packets that enter a router by a gateway port. */
  Table ROUTER_IN_NAT =
      Table.at(Stage.ROUTER_ADMISSION, 10)
          .matching(Field.HEADERS, DATAPATH, INPORT, FLAGS, CT_STATE, CT_ZONE)
          .otherwiseNext()
          .recirculating()
          .banded(RouterNatBands.class)
          .dropping(DropCause.NOT_TRANSLATED);

  /** The priorities of {@link Table#ROUTER_IN_NAT}, from the highest. */
  interface RouterNatBands {
    /** Routers with two zones; first, because rows would not find connections of the other one. */
    Band OTHER_ZONE = RoutingTables.GatewayBands.OTHER_ZONE;

    /** ICMP errors that may belong to a connection; above rows, which would begin a new one. */
    Band QUOTING_ERRORS = Band.at(40_000);

    /** Rows with a match, by their priority; above rows without one. */
    Band MATCHED_ROWS = RoutingTables.GatewayBands.MATCHED_ROWS;

    /** Rows without a match. */
    Band ROWS = RoutingTables.GatewayBands.ROWS;

    /** Other packets to external addresses, which only their connection translates; below rows. */
    Band EXTERNAL_ADDRESSES = Band.of(150, 151);

    /** Replies to a source that the router forces; below external addresses at a port. */
    Band FORCED_SOURCES = Band.at(140);

    /** Replies of back ends to a translated source; below all other addresses. */
    Band SERVICE_SOURCES = Band.at(139);

    /**
     * Packets from inside that return with a translated destination; above logical addresses,
     * because their connection is stored already.
     */
    Band TRANSLATED_EARLY = Band.at(30);

    /**
     * Packets for a VM whose own chassis translates its addresses; above the other logical
     * addresses.
     */
    Band FLOATING_ELSEWHERE = Band.at(20);

    /**
     * Packets for logical addresses, whose connections are remembered; below external addresses.
     */
    Band INSIDE = Band.at(10);

    /**
     * Packets from inside for a service in a network of the router, which skip the checks for that
     * address; below packets from outside. Services with a port come first.
     */
    Band INNER_SERVICES = Band.of(7, 8);

    /** Packets of a VM whose replies may have to return to a gateway; below all destinations. */
    Band RETURNING = Band.at(5);

    /** All other packets, which skip the next table. */
    Band UNTRANSLATED = Band.at(1);
  }

  /** Applies the translations of known connections to entering packets. */
  Table ROUTER_IN_TRACK =
      Table.at(Stage.ROUTER_ADMISSION, 11)
          .matching(ETH_TYPE, Field.IP_PROTO, Field.ICMPV4_TYPE, Field.ICMPV6_TYPE)
          .branch()
          .recirculating()
          .dropping(DropCause.NONE);

  /**
   * Finds packets whose source has to be translated because their destination was, and replies that
   * have to be translated back twice.
   */
  Table ROUTER_IN_TRANSLATED =
      Table.at(Stage.ROUTER_ADMISSION, 12)
          .matching(
              DATAPATH, IPV4_SRC, IPV6_SRC, INPORT, ETH_TYPE, IPV4_DST, IPV6_DST, CT_STATE, CT_MARK,
              CT_ZONE)
          .otherwiseNext()
          .recirculating()
          .banded(RouterTranslatedBands.class)
          .dropping(DropCause.NONE);

  /** The priorities of {@link Table#ROUTER_IN_TRANSLATED}, from the highest. */
  interface RouterTranslatedBands {
    /**
     * Replies of back ends, which are translated back a second time; above the requests of their
     * connections.
     */
    Band BACKEND_REPLIES = Band.at(300);

    /** Connections to services that OVN has stored; above Heddle's own, whose marks differ. */
    Band KEPT_SERVICES = Band.at(210);

    /**
     * Packets of connections to services; above other translated packets, because the load balancer
     * decides about their source.
     */
    Band SERVICES = Band.at(200);

    /** Packets whose source must be translated because their destination was. */
    Band FORCED_SOURCES = Band.at(100);

    /** Replies, which keep their source; below the packets that were translated. */
    Band REPLIES = Band.at(90);

    /** Replies that return to the gateway, which they do not enter the router by. */
    Band RETURNING = Band.at(80);
  }

  /** Applies those of connections to an external address that no service shares. */
  Table ROUTER_IN_RETURN =
      Table.at(Stage.ROUTER_ADMISSION, 13)
          .matching(ETH_TYPE, Field.IP_PROTO, Field.ICMPV4_TYPE, Field.ICMPV6_TYPE)
          .branch()
          .recirculating()
          .dropping(DropCause.NONE);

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
              Field.TCP_FLAGS,
              IP_FRAG,
              ARP_SPA,
              ND_TARGET,
              Field.CT_STATE,
              Field.MARKS)
          .otherwiseNext()
          .banded(RouterLocalBands.class)
          .dropping(DropCause.NOT_ROUTABLE);

  /** The priorities of {@link Table#ROUTER_IN_LOCAL}, from the highest. */
  interface RouterLocalBands {
    /** Tracked packets whose marks change; first, because they pass the table again. */
    Band WITNESSED = Band.at(260);

    /** Frames that still have a VLAN tag; above all addresses, because no router forwards them. */
    Band TAGGED = Band.at(250);

    /** Addresses that no router may forward or learn from; above the flows that learn. */
    Band MARTIANS = Band.at(200);

    /**
     * ARP and neighbour advertisements that the router learns from; above its own addresses, to
     * which they are sent.
     */
    Band NEIGHBOURS = Band.at(150);

    /**
     * ICMP errors that quote an address translated without state; above the router's own addresses.
     */
    Band QUOTING_ERRORS = Band.at(115);

    /** Packets about which the gateway asks other chassis; above those that it only passes on. */
    Band RECOVERY = Band.at(114);

    /** Packets whose connection another gateway may know; above the flows that drop them. */
    Band OTHER_GATEWAYS = Band.at(113);

    /**
     * Packets to a translated source address, which the router answers; above addresses that it
     * only holds.
     */
    Band SOURCE_ADDRESSES = Band.at(109);

    /**
     * Addresses that the router holds for translations; above those of its ports, which they may
     * equal.
     */
    Band HELD_ADDRESSES = Band.of(103, 104);

    /** The addresses of the router's ports. */
    Band OWN_ADDRESSES = Band.at(100);

    /**
     * Packets to external and service addresses that no row has taken, which would be routed back;
     * below the router's own addresses.
     */
    Band UNCLAIMED = Band.of(93, 95);

    /** The remaining ARP packets, which are dropped. */
    Band OTHER_ARP = Band.at(90);
  }

  /** Finds pings from inside to an address that the router shares with translated connections. */
  Table ROUTER_IN_SHARED =
      Table.at(Stage.ROUTER_ADMISSION, 15)
          .matching(ETH_TYPE, IP_PROTO, ICMPV4_TYPE, ICMPV6_TYPE)
          .branch()
          .otherwiseNext()
          .dropping(DropCause.NONE);

  /**
   * Refuses packets whose TTL has expired, and finds the connections of packets whose replies have
   * to return the way they came.
   */
  Table ROUTER_IN_TTL =
      Table.at(Stage.ROUTER_ADMISSION, 16)
          .matching(DATAPATH, INPORT, ETH_TYPE, IP_TTL, IPV4_SRC, IPV4_DST, IPV6_SRC, IPV6_DST)
          .otherwise(Stage.ROUTING)
          .recirculating()
          .dropping(DropCause.NOT_ANSWERED);

  /**
   * Drops segments from outside whose connection is unknown, or passes them to the next gateway.
   */
  Table ROUTER_IN_UNKNOWN =
      Table.at(Stage.ROUTER_ADMISSION, 17)
          .matching(Field.GATEWAY_LIST, ETH_TYPE, IP_PROTO, Field.TCP_FLAGS)
          .branch()
          .otherwiseNext()
          .dropping(DropCause.NOT_ROUTABLE);

  /** Answers packets to the router itself, such as pings. */
  Table ROUTER_IN_OWN =
      Table.at(Stage.ROUTER_ADMISSION, 18)
          .matching(
              DATAPATH,
              INPORT,
              Field.OUTPORT,
              ETH_TYPE,
              IPV4_SRC,
              IPV4_DST,
              IPV6_SRC,
              IPV6_DST,
              IP_PROTO,
              IP_TTL,
              ICMPV4_TYPE,
              ICMPV6_TYPE,
              UDP_DST,
              FLAGS)
          .banded(RouterOwnBands.class)
          .recirculating()
          .dropping(DropCause.NOT_ANSWERED);

  /** The priorities of {@link Table#ROUTER_IN_OWN}, from the highest. */
  interface RouterOwnBands {
    /** DHCP messages for a relay; above the refusal of UDP. */
    Band DHCP_RELAY = Band.of(110, 111);

    /** Pings on the kernel datapath, first those that have passed a meter; above the others. */
    Band KERNEL_PINGS = Band.of(102, 103);

    /** Pings that have passed a meter; above the other pings. */
    Band METERED_PINGS = Band.at(101);

    /** Pings, BFD packets of a watched neighbour, and delegated prefixes. */
    Band ANSWERED = Band.at(100);

    /** Other BFD packets, which are dropped without an error; below those of neighbours. */
    Band DISTANT_BFD = Band.at(90);

    /** BFD packets of no session, which are dropped too; above the refusal of UDP. */
    Band UNKNOWN_BFD = Band.at(80);

    /** Other packets for a router with a gateway, which are dropped; above the refusals. */
    Band SILENT_GATEWAYS = Band.at(70);

    /** Other TCP, UDP and ICMP packets; below all services. */
    Band CLOSED_PORTS = Band.at(50);

    /** All other packets, which get an ICMP error. */
    Band OTHER_PROTOCOLS = Band.at(0);
  }

  /** Begins a new pass for the reply to a ping, with the kernel datapath. */
  Table ROUTER_IN_ANSWERED = Table.at(Stage.ROUTER_ADMISSION, 19).branch().dropping(DropCause.NONE);
}
