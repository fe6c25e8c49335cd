package io.heddle.framework.flow;

import static io.heddle.framework.flow.Field.BACKEND;
import static io.heddle.framework.flow.Field.CLASS;
import static io.heddle.framework.flow.Field.CT_LABEL;
import static io.heddle.framework.flow.Field.CT_STATE;
import static io.heddle.framework.flow.Field.DATAPATH;
import static io.heddle.framework.flow.Field.ETH_DST;
import static io.heddle.framework.flow.Field.ETH_SRC;
import static io.heddle.framework.flow.Field.ETH_TYPE;
import static io.heddle.framework.flow.Field.FLAGS;
import static io.heddle.framework.flow.Field.HAIRPIN_ADDRESS;
import static io.heddle.framework.flow.Field.ICMPV6_TYPE;
import static io.heddle.framework.flow.Field.INPORT;
import static io.heddle.framework.flow.Field.IP_FRAG;
import static io.heddle.framework.flow.Field.IP_PROTO;
import static io.heddle.framework.flow.Field.RULE;
import static io.heddle.framework.flow.Field.SERVICE;
import static io.heddle.framework.flow.Field.SERVICE_SOURCE;

/** Tables of the access rules, rate limits and load balancers for frames that enter a switch. */
public sealed interface FilterTables permits Table {
  /** Finds the port groups and the conntrack zone of ports whose frames are filtered. */
  Table SWITCH_IN_CLASSIFY =
      Table.at(Stage.FILTER, 0)
          .matching(DATAPATH, INPORT, ETH_SRC)
          .otherwise(Stage.SERVICES)
          .banded(ClassifyBands.class)
          .dropping(DropCause.NONE);

  /** The priorities of {@link Table#SWITCH_IN_CLASSIFY}, from the highest. */
  interface ClassifyBands {
    /**
     * Frames of a port with groups or a zone. Ports of physical networks that have a zone come
     * first.
     */
    Band PORTS = EgressTables.ExitBands.PORTS;

    /** All other frames of a switch with rules. */
    Band FILTERED_SWITCHES = EgressTables.ExitBands.FILTERED_SWITCHES;
  }

  /** Finds frames that stateless rules accept, which are not tracked. */
  Table SWITCH_IN_STATELESS =
      Table.at(Stage.FILTER, 3)
          .matching(FieldSets.FILTERED, INPORT, FLAGS)
          .otherwiseNext()
          .banded(EgressTables.StatelessBands.class)
          .dropping(DropCause.NONE);

  /** Finds the connections of packets that stateful rules are about. */
  Table SWITCH_IN_TRACK =
      Table.at(Stage.FILTER, 6)
          .matching(DATAPATH, CLASS, FLAGS, ETH_DST, ETH_TYPE, IP_PROTO, IP_FRAG, ICMPV6_TYPE)
          .otherwiseNext()
          .recirculating()
          .banded(TrackBands.class)
          .dropping(DropCause.NONE);

  /**
   * Does so for TCP and UDP in switches with services, and translates known requests in the same
   * call.
   */
  Table SWITCH_IN_TRANSLATE =
      Table.at(Stage.FILTER, 7)
          .matching(FieldSets.ENDS, CLASS, SERVICE, CT_STATE, IP_FRAG)
          .otherwiseNext()
          .branch()
          .recirculating()
          .banded(TrackBands.class)
          .dropping(DropCause.NONE);

  /**
   * The priorities of {@link Table#SWITCH_IN_TRACK}, {@link Table#SWITCH_IN_TRANSLATE} and {@link
   * Table#SWITCH_OUT_TRACK}, from the highest.
   */
  interface TrackBands {
    /** Packets that rules judge on trial; first, because they are tracked already. */
    Band ON_TRIAL = Band.at(130);

    /** Frames of ports without a zone, which cannot be tracked. */
    Band WITHOUT_ZONE = Band.at(120);

    /** Neighbour discovery, which Open vSwitch takes for invalid. */
    Band NEIGHBOURS = Band.at(110);

    /** Packets of untracked ports in switches without services; above the ports of back ends. */
    Band NEVER_TRACKED = Band.at(108);

    /**
     * Packets from and to the ports of back ends; above untracked ports, since replies need their
     * translation.
     */
    Band BACKEND_PORTS = Band.of(104, 107);

    /** Other packets of untracked ports. */
    Band UNTRACKED = Band.at(103);

    /** Packets that need a service look-up first, or that must not be translated yet. */
    Band SERVICES = Band.of(101, 102);

    /** All other packets that are tracked. */
    Band TRACKED = Band.at(100);

    /**
     * Requests for services and back ends; below the packets for which the search has found none.
     */
    Band REQUESTS = Band.at(50);

    /**
     * These requests after their translation. New ones come last, because TC lacks their state
     * dnat.
     */
    Band TRANSLATED = Band.of(30, 32);

    /** Frames that are no unicast IP packets. */
    Band OTHERS = Band.at(1);
  }

  /** Finds the rule that accepted the connection of a reply. */
  Table SWITCH_IN_REPLIES =
      Table.at(Stage.FILTER, 8)
          .matching(
              DATAPATH,
              CLASS,
              ETH_TYPE,
              IP_FRAG,
              IP_PROTO,
              Field.TCP_FLAGS,
              CT_STATE,
              CT_LABEL,
              INPORT,
              FLAGS,
              Field.MARKS,
              ETH_SRC)
          .dropping(DropCause.NONE);

  /**
   * Finds it for connections whose last datagram had fragments. Each switch learns these flows by
   * itself; the controller writes none here.
   */
  Table SWITCH_IN_FRAGMENTED =
      Table.at(Stage.FILTER, 9).matching(FieldSets.CONNECTIONS).filledBySwitch();

  /** Notes that packets of a port skip connection tracking. */
  Table SWITCH_IN_UNTRACKED =
      Table.at(Stage.FILTER, 10).matching().branch().dropping(DropCause.NONE);

  /**
   * Finds the ports of which connection tracking has missed packets. Each switch learns these flows
   * by itself; the controller writes none here.
   */
  Table SWITCH_IN_MISSED =
      Table.at(Stage.FILTER, 11)
          .matching(DATAPATH, INPORT, Field.CT_ZONE)
          .branch()
          .filledBySwitch();

  /** Applies the rules of tier 0 to frames that enter the switch. */
  Table SWITCH_IN_FILTER =
      Table.at(Stage.FILTER, 12)
          .matching(FieldSets.FILTERED, INPORT, FLAGS, RULE)
          .otherwiseNext()
          .dropping(DropCause.NO_CONNECTION);

  /** Applies the rules of tier 1. */
  Table SWITCH_IN_FILTER_1 =
      Table.at(Stage.FILTER, 13)
          .matching(FieldSets.FILTERED, INPORT, FLAGS, RULE)
          .otherwiseNext()
          .dropping(DropCause.NO_CONNECTION);

  /** Applies the rules of tier 2. */
  Table SWITCH_IN_FILTER_2 =
      Table.at(Stage.FILTER, 14)
          .matching(FieldSets.FILTERED, INPORT, FLAGS)
          .otherwiseNext()
          .dropping(DropCause.NO_CONNECTION);

  /** Applies the rules of tier 3. */
  Table SWITCH_IN_FILTER_3 =
      Table.at(Stage.FILTER, 15)
          .matching(FieldSets.FILTERED, INPORT, FLAGS)
          .otherwise(Stage.QOS)
          .dropping(DropCause.NO_CONNECTION);

  /** Judges segments of unknown connections that a moved VM sends, as requests and as replies. */
  Table SWITCH_IN_PICKUP =
      Table.at(Stage.FILTER, 16).matching(FieldSets.PICKED_UP).branch().dropping(DropCause.NONE);

  /** Marks and limits packets that enter the switch. */
  Table SWITCH_IN_QOS =
      Table.at(Stage.QOS, 0)
          .matching(FieldSets.FILTERED, INPORT, FLAGS)
          .otherwise(Stage.BALANCING)
          .banded(QosBands.class)
          .dropping(DropCause.NONE);

  /**
   * The priorities of {@link Table#SWITCH_IN_QOS} and {@link Table#SWITCH_OUT_QOS}, from the
   * highest.
   */
  interface QosBands {
    /**
     * Replies that access rules judge as requests, which no limit counts. Rules with a priority
     * from 32650 come first.
     */
    Band REVERSED = SwitchInTables.AdmissionBands.REVERSED;

    /**
     * Rules by their priority, which stands for two priorities of flows. That takes all numbers.
     */
    Band RULES = Band.of(1, 65_535);
  }

  /** Finds the service that a packet is for, in the load balancers of the switch. */
  Table SWITCH_IN_SERVICES =
      Table.at(Stage.BALANCING, 0)
          .matching(DATAPATH, INPORT, FLAGS, ETH_DST, ETH_TYPE, CT_STATE)
          .otherwise(Stage.FILTER_AFTER_LB)
          .banded(SwitchServicesBands.class)
          .dropping(DropCause.NONE);

  /** The priorities of {@link Table#SWITCH_IN_SERVICES}, from the highest. */
  interface SwitchServicesBands {
    /**
     * Frames that return from a network function; first, because load balancers have seen them
     * before.
     */
    Band FROM_FUNCTIONS = Band.at(201);

    /**
     * Frames from routers, links and physical networks, which are not balanced; above the search
     * for services.
     */
    Band WITHOUT_ZONE = Band.at(200);

    /** All other packets of a switch with services. */
    Band SEARCH = Band.at(100);
  }

  /** Finds the connections of packets to services, and replies of a back end to itself. */
  Table SWITCH_IN_SERVICE_TRACK =
      Table.at(Stage.BALANCING, 2)
          .matching(FieldSets.ENDS, SERVICE, CT_STATE, FLAGS)
          .otherwise(Stage.FILTER_AFTER_LB)
          .recirculating()
          .dropping(DropCause.NONE);

  /** Returns such replies to the port that they came by. */
  Table SWITCH_IN_OWN_REPLY =
      Table.at(Stage.BALANCING, 3)
          .matching(FieldSets.ENDS, CT_STATE)
          .recirculating()
          .dropping(DropCause.NONE);

  /** Chooses a back end for new connections. */
  Table SWITCH_IN_CHOOSE =
      Table.at(Stage.BALANCING, 6)
          .matching(FieldSets.ENDS, SERVICE, CT_STATE, IP_FRAG)
          .otherwise(Stage.FILTER_AFTER_LB)
          .dropping(DropCause.NO_CONNECTION);

  /** Names the back end that was chosen for a client that is bound to none yet. */
  Table SWITCH_IN_MEMBER =
      Table.at(Stage.BALANCING, 8)
          .matching(FieldSets.ENDS, SERVICE, BACKEND)
          .otherwiseNext()
          .dropping(DropCause.NONE);

  /** Sends new connections to the chosen back end. */
  Table SWITCH_IN_BACKEND =
      Table.at(Stage.BALANCING, 10)
          .matching(FieldSets.ENDS, SERVICE, BACKEND, IP_FRAG)
          .recirculating()
          .dropping(DropCause.NONE);

  /** Finds out whether a packet is for a service of a set of load balancers. */
  Table SERVICE_OF =
      Table.at(Stage.SERVICE_LOOKUP, 0)
          .matching(FieldSets.ENDS, SERVICE, SERVICE_SOURCE, IP_FRAG, CT_STATE, FLAGS)
          .dropping(DropCause.NONE);

  /**
   * Finds the back end to which a client stays bound, for switches and routers. Each host learns
   * these flows by itself; the controller writes none here.
   */
  Table AFFINITY = Table.at(Stage.AFFINITY, 0).matching(FieldSets.ENDS).filledBySwitch();

  /** Exempts the requests of a back end to its own service from the next tables, as in OVN. */
  Table SWITCH_IN_TO_ITSELF =
      Table.at(Stage.FILTER_AFTER_LB, 1)
          .matching(FieldSets.ENDS, FLAGS, HAIRPIN_ADDRESS)
          .otherwiseNext()
          .dropping(DropCause.NONE);

  /** Applies the rules that are evaluated after load balancers, of tier 0. */
  Table SWITCH_IN_AFTER_LB =
      Table.at(Stage.FILTER_AFTER_LB, 3)
          .matching(FieldSets.FILTERED, INPORT, FLAGS)
          .otherwiseNext()
          .dropping(DropCause.NO_CONNECTION);

  /** Applies those of tier 1. */
  Table SWITCH_IN_AFTER_LB_1 =
      Table.at(Stage.FILTER_AFTER_LB, 4)
          .matching(FieldSets.FILTERED, INPORT, FLAGS)
          .otherwiseNext()
          .dropping(DropCause.NO_CONNECTION);

  /** Applies those of tier 2. */
  Table SWITCH_IN_AFTER_LB_2 =
      Table.at(Stage.FILTER_AFTER_LB, 5)
          .matching(FieldSets.FILTERED, INPORT, FLAGS)
          .otherwiseNext()
          .dropping(DropCause.NO_CONNECTION);

  /** Applies those of tier 3. */
  Table SWITCH_IN_AFTER_LB_3 =
      Table.at(Stage.FILTER_AFTER_LB, 6)
          .matching(FieldSets.FILTERED, INPORT, FLAGS)
          .otherwise(Stage.SESSIONS)
          .dropping(DropCause.NO_CONNECTION);

  /**
   * Drops refused packets, and stores the connections of others with the rule that accepted them.
   */
  Table SWITCH_IN_SESSION =
      Table.at(Stage.SESSIONS, 0)
          .matching(
              FieldSets.STORED,
              RULE,
              Field.INPORT,
              Field.IPV4_SRC,
              Field.IPV6_SRC,
              Field.CT_MARK,
              Field.TCP_FLAGS)
          .otherwise(Stage.HAIRPINS)
          .banded(EgressTables.SessionBands.class)
          .dropping(DropCause.NONE);

  /** Returns packets of a back end to its own service, and sends others to network functions. */
  Table SWITCH_IN_HAIRPIN =
      Table.at(Stage.HAIRPINS, 0)
          .matching(FieldSets.ENDS, SERVICE, FLAGS, Field.FUNCTION, ETH_DST, HAIRPIN_ADDRESS)
          .otherwise(Stage.SERVICES)
          .banded(HairpinBands.class)
          .dropping(DropCause.FUNCTION_DOWN);

  /** The priorities of {@link Table#SWITCH_IN_HAIRPIN}, from the highest. */
  interface HairpinBands {
    /**
     * Replies that access rules judge as requests; first, because they must not leave the rules.
     */
    Band REVERSED = SwitchInTables.AdmissionBands.REVERSED;

    /**
     * Frames that return from a network function; above all other accepted frames, so that they go
     * to none again.
     */
    Band FROM_FUNCTIONS = Band.of(200, 201);

    /**
     * Packets of a back end to its own service; above network functions, because they do not leave
     * the VM.
     */
    Band TO_ITSELF = Band.of(100, 101);

    /** The same for back ends that no port lists; below the flows of single ports. */
    Band UNLISTED = Band.of(98, 99);

    /** Frames that a rule sends to a network function. */
    Band REDIRECTED = EgressTables.FunctionBands.REDIRECTED;
  }
}
