package io.heddle.framework.flow;

import static io.heddle.framework.flow.Field.CHASSIS;
import static io.heddle.framework.flow.Field.CONJUNCTION;
import static io.heddle.framework.flow.Field.CT_LABEL;
import static io.heddle.framework.flow.Field.CT_MARK;
import static io.heddle.framework.flow.Field.CT_STATE;
import static io.heddle.framework.flow.Field.CT_ZONE;
import static io.heddle.framework.flow.Field.DATAPATH;
import static io.heddle.framework.flow.Field.ECMP_GROUP;
import static io.heddle.framework.flow.Field.ECMP_MEMBER;
import static io.heddle.framework.flow.Field.ETH_SRC;
import static io.heddle.framework.flow.Field.ETH_TYPE;
import static io.heddle.framework.flow.Field.FLAGS;
import static io.heddle.framework.flow.Field.INPORT;
import static io.heddle.framework.flow.Field.IPV4_DST;
import static io.heddle.framework.flow.Field.IPV6_DST;
import static io.heddle.framework.flow.Field.NEXTHOP_IPV4;
import static io.heddle.framework.flow.Field.NEXTHOP_IPV6;
import static io.heddle.framework.flow.Field.OUTPORT;
import static io.heddle.framework.flow.Field.PACKET_MARK;
import static io.heddle.framework.flow.Field.ROUTE_TABLE;

/** Tables that choose a route and send packets out of a router. */
public sealed interface RoutingTables permits Table {
  /** Finds the next hop and the output port, by destination or source address. */
  Table ROUTER_IN_ROUTING =
      Table.at(Stage.ROUTING, 0)
          .matching(
              FieldSets.ENDS,
              Field.IP_FRAG,
              Field.ICMPV4_TYPE,
              Field.ICMPV6_TYPE,
              ROUTE_TABLE,
              CT_MARK,
              CT_LABEL)
          .banded(RouteBands.class)
          .dropping(DropCause.NO_ROUTE);

  /** The priorities of {@link Table#ROUTER_IN_ROUTING}, from the highest. */
  interface RouteBands {
    /** Replies that return the way their connection came, by prefix length; above all routes. */
    Band SYMMETRIC_REPLIES = Band.of(1000, 1128);

    /**
     * Packets for a service whose back ends are beyond its gateway port; above other services,
     * because their TTL stays.
     */
    Band OUTSIDE_BACKENDS = Band.of(510, 511);

    /**
     * Packets for a service that is in no network of a gateway port; above the routes for other
     * packets to its address. Services with a port come first.
     */
    Band OUTLYING_SERVICES = Band.of(500, 501);

    /**
     * The longest prefix wins. Of equal ones the network of a router port wins, then a route by
     * destination, then one by source. Addresses that the router holds are networks of one address.
     */
    Band ROUTES = Band.of(10, 399);

    /** External addresses in no network of the router; below all routes, which may lead there. */
    Band OUTLYING_ADDRESSES = Band.at(5);

    /** All other packets, which get an ICMP error. */
    Band NO_ROUTE = Band.at(0);

    static Priority bySource(int prefixLength) {
      // One priority for each of the three kinds of route.
      return ROUTES.plus(3 * prefixLength);
    }

    static Priority byDestination(int prefixLength) {
      return bySource(prefixLength).plus(1);
    }

    static Priority connected(int prefixLength) {
      return bySource(prefixLength).plus(2);
    }

    static Priority aboveAllRoutes() {
      return ROUTES.top();
    }
  }

  /** Chooses one of several routes by their selection_fields, or by the datapath's hash. */
  Table ROUTER_IN_HASH =
      Table.at(Stage.ROUTING, 1)
          .matching(DATAPATH, ETH_TYPE, ECMP_GROUP, FLAGS, Field.IP_PROTO, Field.IP_FRAG)
          .dropping(DropCause.NONE);

  /** Takes one of several routes that share a prefix's traffic. */
  Table ROUTER_IN_ECMP =
      Table.at(Stage.ROUTING, 2)
          .matching(DATAPATH, ETH_TYPE, ECMP_GROUP, ECMP_MEMBER)
          .dropping(DropCause.NO_USABLE_PATH);

  /** Keeps the next hop of connections whose replies have to return the way they came. */
  Table ROUTER_IN_KEEP =
      Table.at(Stage.ROUTING, 4)
          .matching(DATAPATH, OUTPORT, ETH_TYPE, NEXTHOP_IPV4, NEXTHOP_IPV6)
          .otherwise(Stage.AFTER_ROUTING)
          .dropping(DropCause.NONE);

  /** Applies policies to packets that have a route. */
  Table ROUTER_IN_POLICY =
      Table.at(Stage.AFTER_ROUTING, 0)
          .matching(Field.HEADERS, DATAPATH, INPORT, OUTPORT, CONJUNCTION, PACKET_MARK)
          .otherwise(Stage.ROUTER_EGRESS)
          .dropping(DropCause.POLICY);

  /** Applies the policies of chains that packets reach by one jump. */
  Table ROUTER_IN_CHAIN =
      Table.at(Stage.AFTER_ROUTING, 3)
          .matching(FieldSets.CHAINED)
          .otherwise(Stage.ROUTER_EGRESS)
          .dropping(DropCause.POLICY);

  /** Applies those of chains that packets reach by two jumps. */
  Table ROUTER_IN_CHAIN_2 =
      Table.at(Stage.AFTER_ROUTING, 4)
          .matching(FieldSets.CHAINED)
          .otherwise(Stage.ROUTER_EGRESS)
          .dropping(DropCause.POLICY);

  /** Applies those of chains that packets reach by three jumps. */
  Table ROUTER_IN_CHAIN_3 =
      Table.at(Stage.AFTER_ROUTING, 5)
          .matching(FieldSets.CHAINED)
          .otherwise(Stage.ROUTER_EGRESS)
          .dropping(DropCause.POLICY);

  /** Applies those of chains that packets reach by four jumps. */
  Table ROUTER_IN_CHAIN_4 =
      Table.at(Stage.AFTER_ROUTING, 6)
          .matching(FieldSets.CHAINED)
          .otherwise(Stage.ROUTER_EGRESS)
          .dropping(DropCause.POLICY);

  /** Chooses one of a policy's next hops by the datapath's hash. */
  Table ROUTER_IN_POLICY_HASH =
      Table.at(Stage.AFTER_ROUTING, 8)
          .matching(DATAPATH, ETH_TYPE, ECMP_GROUP, FLAGS, Field.IP_FRAG)
          .branch()
          .dropping(DropCause.NONE);

  /** Takes one of several next hops that share a policy's traffic. */
  Table ROUTER_IN_POLICY_ECMP =
      Table.at(Stage.AFTER_ROUTING, 9)
          .matching(DATAPATH, ETH_TYPE, ECMP_GROUP, ECMP_MEMBER)
          .dropping(DropCause.POLICY);

  /** Sends packets out of a router port, into a switch or the next router. */
  Table ROUTER_OUT =
      Table.at(Stage.ROUTER_EGRESS, 0)
          .matching(Field.HEADERS, DATAPATH, INPORT, OUTPORT, FLAGS, NEXTHOP_IPV4, NEXTHOP_IPV6)
          .recirculating()
          .banded(RouterInTables.RouterPortBands.class)
          .dropping(DropCause.EXIT_DOWN);

  /** Separates packets that exceed the MTU of their output port. */
  Table ROUTER_OUT_FIT =
      Table.at(Stage.ROUTER_EGRESS, 2)
          .matching(DATAPATH, OUTPORT, FLAGS, ETH_TYPE)
          .banded(RouterInTables.RouterPortBands.class)
          .dropping(DropCause.NONE);

  /** Finds the active gateway of packets that leave a router by a gateway port. */
  Table ACTIVE_GATEWAY =
      Table.at(Stage.NEXT_HOP, 0)
          .matching(DATAPATH, ETH_SRC, ETH_TYPE, NEXTHOP_IPV4, NEXTHOP_IPV6)
          .otherwiseNext()
          .banded(ActiveGatewayBands.class)
          .dropping(DropCause.NO_GATEWAY);

  /** The priorities of {@link Table#ACTIVE_GATEWAY}, from the highest. */
  interface ActiveGatewayBands {
    /**
     * Packets that a host with OVN's dialect has sent here; first, because it has chosen the
     * gateway.
     */
    Band REDIRECTED = Band.at(40);

    /**
     * Packets that this host sends into the physical network itself; above those that need a
     * gateway.
     */
    Band ROUTING_HOSTS = Band.at(30);

    /** Packets that leave a router on this chassis for its peer. */
    Band GATEWAYS = Band.at(20);

    /** Packets of a port with at most one gateway. */
    Band ONE_GATEWAY = Band.at(10);

    /** Other packets in a switch where ports have several gateways. */
    Band SEVERAL_GATEWAYS = Band.at(5);

    /** Packets that leave by other ports, which skip the tables for gateways. */
    Band NO_GATEWAY = Band.at(1);
  }

  /** Chooses the active one of several gateways. */
  Table GATEWAY_CHOICE =
      Table.at(Stage.NEXT_HOP, 1)
          .matching(Field.GATEWAY_LIST)
          .branch()
          .dropping(DropCause.NO_GATEWAY);

  /** Sends these packets to the gateway. */
  Table TO_GATEWAY =
      Table.at(Stage.NEXT_HOP, 2)
          .matching(
              Field.HEADERS, DATAPATH, FLAGS, CHASSIS, NEXTHOP_IPV4, NEXTHOP_IPV6, Field.MARKS)
          .otherwiseNext()
          .banded(ToGatewayBands.class)
          .dropping(DropCause.NO_GATEWAY);

  /** The priorities of {@link Table#TO_GATEWAY}, from the highest. */
  interface ToGatewayBands {
    /**
     * Packets for a service whose back ends are beyond its gateway port; above rows, which apply
     * only after the service.
     */
    Band OUTSIDE_BACKENDS = Band.at(40_000);

    /**
     * Packets that a row with a match translates on this chassis; above the flows that send them to
     * a gateway.
     */
    Band MATCHED_ROWS = GatewayBands.MATCHED_ROWS;

    /** The same for rows without a match. */
    Band ROWS = GatewayBands.ROWS;

    /**
     * Packets from a source address that several rows share; below packets that this chassis
     * translates, and above those for gateways.
     */
    Band SHARED_SOURCES = Band.at(190);

    /** Packets of rows that cannot be realised; below all valid rows. */
    Band FAULTY_ROWS = GatewayBands.FAULTY_ROWS;

    /**
     * ICMP errors about the connections of a floating address; above the other flows of gateways
     * and below rows.
     */
    Band ERRORS = GatewayBands.ERRORS;

    /** Packets whose marks are for their gateway; above all ways there. */
    Band KEPT_PORTS = Band.of(102, 103);

    /** Packets whose gateway is this chassis, if it shares ports with other gateways. */
    Band RECOVERY = Band.at(101);

    /** Packets whose gateway is this chassis. */
    Band GATEWAY_HERE = Band.at(100);

    /**
     * Packets of services that this chassis balances itself; below those that a gateway sends on.
     */
    Band LOCAL_SERVICES = Band.at(80);

    /** Errors that this chassis can no longer translate; above all ways to a gateway. */
    Band LATE_ERRORS = Band.at(75);

    /** Packets of a port whose gateways do not exist; above all ways to a gateway. */
    Band NO_GATEWAY = Band.at(70);

    /**
     * Packets to addresses that the router holds, which the gateway must translate before they
     * enter again; above the way by the physical network, which would skip that.
     */
    Band HELD_ADDRESSES = Band.of(62, 65);

    /** The same for services that no route leads to. */
    Band OUTLYING_SERVICES = Band.at(61);

    /** Packets that reach their gateway by the physical network; above the ways by tunnel. */
    Band BY_PHYSICAL_NETWORK = Band.at(60);

    /**
     * Packets for a gateway that speaks OVN's dialect; above the ways to gateways that find next
     * hops.
     */
    Band REDIRECTED = Band.at(55);

    /**
     * Packets whose next hop is of the other IP version, or an IPv6 address other than their
     * destination; above the flow for all next hops.
     */
    Band NAMED_NEXT_HOPS = Band.at(50);

    /** All other packets, which go to the gateway by tunnel. */
    Band GATEWAY_ELSEWHERE = Band.at(40);
  }

  /** Finds leaving packets whose connection may have begun at another gateway. */
  Table GATEWAY_RECOVERY =
      Table.at(Stage.NEXT_HOP, 3)
          .matching(FieldSets.ENDS, ETH_SRC, Field.IP_FRAG, Field.TCP_FLAGS, CT_STATE, Field.MARKS)
          .branch()
          .otherwiseNext()
          .recirculating()
          .dropping(DropCause.NONE);

  /** Finds the gateway that is asked next about an unknown connection. */
  Table NEXT_GATEWAY =
      Table.at(Stage.NEXT_GATEWAYS, 0)
          .matching(Field.GATEWAY_LIST, Field.ETH_DST)
          .dropping(DropCause.NONE);

  /** Translates the addresses of packets that the gateway sends on. */
  Table GATEWAY =
      Table.at(Stage.NEXT_HOP, 4)
          .matching(Field.HEADERS, DATAPATH, FLAGS, Field.MARKS, CT_STATE)
          .otherwiseNext()
          .recirculating()
          .banded(GatewayBands.class)
          .dropping(DropCause.NOT_TRANSLATED);

  /** The priorities of {@link Table#GATEWAY}, from the highest. */
  interface GatewayBands {
    /** Routers with two zones; first, because rows would not find connections of the other one. */
    Band OTHER_ZONE = Band.of(40_010, 40_012);

    /** ICMP errors that the controller has translated; above rows and the router's own packets. */
    Band RETURNED_ERRORS = Band.at(40_002);

    /** The router's own packets; above rows, which must not give them another source. */
    Band OWN_PACKETS = Band.of(40_000, 40_001);

    /** Rows with a match, by their priority; above all other translations, as in OVN. */
    Band MATCHED_ROWS = Band.of(1000, 39_999);

    /** Replies of services without connections; above all other sources of load balancers. */
    Band STATELESS_REPLIES = Band.at(920);

    /**
     * The source that the router gives to all connections to back ends; above that for one network.
     */
    Band FORCED_BY_SERVICES = Band.of(910, 912);

    /** The source for clients in the network of their back end; above rows that exempt them. */
    Band SAME_NETWORK = Band.of(905, 906);

    /**
     * The source for packets whose destination was translated; above rows without a match, as in
     * OVN.
     */
    Band FORCED_SOURCES = Band.of(900, 901);

    /** Rows without a match; longer prefixes of logical addresses come first. */
    Band ROWS = Band.of(200, 899);

    /**
     * Packets of rows that cannot be realised; below all valid rows, so that one of them can still
     * translate the packets.
     */
    Band FAULTY_ROWS = Band.of(170, 171);

    /**
     * The source for other clients in the network of their back end; below rows, whose address
     * leads the replies back too.
     */
    Band UNTRANSLATED_CLIENTS = Band.of(164, 167);

    /** Requests whose source port is that of their service; above the others for that service. */
    Band EQUAL_PORTS = Band.of(162, 163);

    /**
     * ICMP errors about the connections of a floating address; above the other flows of gateways
     * and below rows.
     */
    Band ERRORS = Band.of(160, 161);

    /**
     * Packets from inside for a service that no route leads to; below rows, which may give them a
     * source as well. Services with a port come first.
     */
    Band OUTLYING_SERVICES = Band.of(157, 158);

    /**
     * Connections that are stored although no row translates them; above the flows that only apply
     * existing translations.
     */
    Band NEW_CONNECTIONS = Band.of(155, 156);

    /**
     * Packets for an external address in no network of the router; above other packets, which keep
     * their next hop.
     */
    Band OUTLYING_ADDRESSES = Band.of(152, 153);

    /** Other packets, which keep the translation of their connection; below rows. */
    Band TRANSLATED_CONNECTIONS = Band.of(150, 151);

    /**
     * The same for routers with services; below the flows of translations at the same gateway,
     * which do the same.
     */
    Band SERVICE_CONNECTIONS = Band.of(145, 146);
  }

  /** Applies the translations of known connections to leaving packets. */
  Table GATEWAY_TRACK =
      Table.at(Stage.NEXT_HOP, 5)
          .matching(Field.NAT_ZONE, ETH_TYPE, Field.IP_PROTO, Field.ICMPV4_TYPE, Field.ICMPV6_TYPE)
          .branch()
          .recirculating()
          .dropping(DropCause.NONE);

  /** Drops packets that a gateway should have translated but could not. */
  Table TRANSLATED =
      Table.at(Stage.NEXT_HOP, 6)
          .matching(Field.HEADERS, DATAPATH, FLAGS, CT_STATE, CT_ZONE, Field.MARKS)
          .otherwiseNext()
          .banded(TranslatedBands.class)
          .dropping(DropCause.NOT_TRANSLATED);

  /** The priorities of {@link Table#TRANSLATED}, from the highest. */
  interface TranslatedBands {
    /** Packets whose marks change, or that no one vouches for; first, as others pass again. */
    Band WITNESSED = Band.at(200);

    /** Packets of which the host of their VM gets a copy; above the flows that then see them. */
    Band KEPT_PORTS = Band.at(130);

    /** Packets that were only looked up in a second zone; above the flows that drop packets. */
    Band OTHER_ZONE = Band.of(120, 121);

    /** Fragments that connection tracking has given up; above all packets that leave. */
    Band RELEASED = Band.at(110);

    /** Untracked errors that needed a translation; above the other untracked packets. */
    Band LATE_ERRORS = Band.at(106);

    /** Established and untracked packets; above the flows with states that TC lacks. */
    Band SETTLED = Band.at(105);

    /** Echo replies that another gateway may translate; above the flow that drops them. */
    Band RECOVERY = Band.at(101);

    /** Packets that lack their translation. */
    Band UNTRANSLATED = Band.at(100);

    /** Requests whose destination was translated; above the flow for all tracked packets. */
    Band TRANSLATED_EARLY = Band.at(60);

    /** All other packets, which leave. */
    Band OTHERS = Band.at(50);
  }

  /** Finds the MAC address of the next hop, if this chassis knows it. */
  Table NEIGHBOUR =
      Table.at(Stage.NEXT_HOP, 8)
          .matching(
              DATAPATH, IPV4_DST, IPV6_DST, INPORT, ETH_SRC, ETH_TYPE, NEXTHOP_IPV4, NEXTHOP_IPV6)
          .banded(NeighbourBands.class)
          .dropping(DropCause.NO_NEXT_HOP);

  /**
   * Finds the new MAC address of a next hop in a physical network until its row has it. Each host
   * learns these flows by itself; the controller writes none here.
   */
  Table MOVED_NEIGHBOUR =
      Table.at(Stage.NEXT_HOP, 9)
          .matching(DATAPATH, Field.NEIGHBOUR_KEY, Field.ETH_DST)
          .filledBySwitch();

  /** The priorities of {@link Table#NEIGHBOUR}, from the highest. */
  interface NeighbourBands {
    /** Packets on their way from one router into another one; they need no next hop. */
    Band PASSAGES = Band.of(600, 601);

    /** Replies whose connection has the MAC address; above all addresses of next hops. */
    Band SYMMETRIC_REPLIES = Band.at(500);

    /**
     * Packets of a router to its own external addresses; above the next hops that its routes have
     * chosen.
     */
    Band OWN_EXTERNAL_ADDRESSES = Band.of(60, 63);

    /** Packets that a host with OVN's dialect has given their MAC address; above all next hops. */
    Band REDIRECTED = Band.at(55);

    /** Addresses of the switch's ports. */
    Band PORTS = Band.at(50);

    /** Addresses of ports in linked switches; above static and learned bindings. */
    Band LINKED_PORTS = Band.at(49);

    /** Static bindings that override learned ones. */
    Band OVERRIDING_BINDINGS = Band.at(48);

    /** Addresses that routes of EVPN have; above those that the router has learned. */
    Band VTEPS = Band.at(47);

    /** Addresses that the router has learned. */
    Band LEARNED_BINDINGS = Band.at(46);

    /**
     * Addresses of forwarding groups; like learned ones above static bindings that only fill gaps.
     */
    Band FORWARDING_GROUPS = Band.at(45);

    /** Static bindings that apply until an address is learned. */
    Band FALLBACK_BINDINGS = Band.at(44);

    /**
     * Addresses that other routers hold in the switch; below all MAC addresses that are known for
     * next hops.
     */
    Band HELD_ADDRESSES = Band.of(40, 43);

    /**
     * Networks of another router's ARP proxy; below single addresses. Inner networks come first.
     */
    Band PROXIED = Band.of(8, 39);

    /** Addresses that routes of EVPN have, in switches that prefer all bindings to them. */
    Band LAST_VTEPS = Band.at(7);

    /** Unknown IPv6 next hops of routes; below all known addresses. */
    Band NAMED_NEXT_HOPS = Band.at(5);

    /** Unknown next hops of the other IP version; above those of the packet's own version. */
    Band UNKNOWN_MIXED = Band.at(1);

    /** All other next hops, which another chassis or the controller finds. */
    Band UNKNOWN = Band.at(0);
  }

  /** Sends packets to the chassis that knows the addresses of a switch. */
  Table LOCATE_NETWORK =
      Table.at(Stage.NEXT_HOP, 10)
          .matching(DATAPATH, FLAGS, ETH_TYPE, NEXTHOP_IPV4, NEXTHOP_IPV6)
          .banded(LocateNetworkBands.class)
          .dropping(DropCause.NO_HOST_IN_SWITCH);

  /** The priorities of {@link Table#LOCATE_NETWORK}, from the highest. */
  interface LocateNetworkBands {
    /**
     * Packets for a gateway that speaks OVN's dialect; first, because only it can ask for next
     * hops.
     */
    Band REDIRECTED = Band.at(250);

    /**
     * Packets that came here to find their next hop; above the ways to other chassis, so that they
     * go to no third chassis.
     */
    Band FROM_TUNNELS = Band.at(200);

    /**
     * Next hops in a physical network or behind a VTEP, which each host finds by itself; above the
     * ways to other chassis.
     */
    Band PHYSICAL_NETWORKS = Band.at(150);

    /**
     * Next hops in a switch with ports on chassis that speak OVN's dialect, which find none for
     * others.
     */
    Band OVN_DIALECT = Band.at(120);

    /** Addresses of ports outside the designated chassis. */
    Band PORTS_ELSEWHERE = Band.at(100);

    /** All other addresses of a switch. */
    Band DESIGNATED_CHASSIS = Band.at(50);
  }
}
