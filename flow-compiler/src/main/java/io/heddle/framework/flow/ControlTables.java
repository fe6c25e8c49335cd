package io.heddle.framework.flow;

import static io.heddle.framework.flow.Field.DATAPATH;
import static io.heddle.framework.flow.Field.ETH_DST;
import static io.heddle.framework.flow.Field.ETH_SRC;
import static io.heddle.framework.flow.Field.FLAGS;
import static io.heddle.framework.flow.Field.INPORT;
import static io.heddle.framework.flow.Field.IN_PORT;
import static io.heddle.framework.flow.Field.MIRROR;
import static io.heddle.framework.flow.Field.OUTPORT;
import static io.heddle.framework.flow.Field.PUNT;
import static io.heddle.framework.flow.Field.VLAN_TCI;

/** Tables for packets to the controller, and for the copies of samples and mirrors. */
public sealed interface ControlTables permits Table {
  /** Chooses the source address of a router's ICMP error. */
  Table ROUTER_ERROR =
      Table.at(Stage.ROUTER_ERRORS, 0)
          .matching(FieldSets.ENDS, PUNT, Field.FLAGS, Field.CT_STATE)
          .banded(ErrorBands.class)
          .dropping(DropCause.NOT_ANSWERED);

  /** The priorities of {@link Table#ROUTER_ERROR}, from the highest. */
  interface ErrorBands {
    /** Errors of the kernel's tunnels; first, because they are complete already. */
    Band KERNEL_ERRORS = Band.at(600);

    /** Packets to a logical address, which are marked and looked up again; above all sources. */
    Band LOGICAL_ADDRESSES = Band.at(550);

    /** Refusals of packets to the router or its services, from the address that they were for. */
    Band REFUSALS = Band.at(500);

    /**
     * Errors about requests to a back end, from its service; above translated sources. Back ends
     * with a port come first.
     */
    Band SERVICES = Band.of(400, 401);

    /**
     * Errors about packets to a translated address; above the addresses of ports. Longer prefixes
     * come first.
     */
    Band TRANSLATED = Band.of(200, 328);

    /** All other errors, from an address of the router's port. */
    Band PORTS = Band.at(100);
  }

  /** Finds the list of gateways of the router's port that has a frame's source address. */
  Table GATEWAY_LIST =
      Table.at(Stage.GATEWAY_LISTS, 0).matching(DATAPATH, ETH_SRC).dropping(DropCause.NONE);

  /** Sends packets to the controller. */
  Table CONTROL =
      Table.at(Stage.CONTROL, 0)
          .matching(DATAPATH, INPORT, FLAGS, Field.MARKS, PUNT, ETH_SRC, ETH_DST, VLAN_TCI)
          .banded(ControlBands.class)
          .dropping(DropCause.NONE);

  /** The priorities of {@link Table#CONTROL}, from the highest. */
  interface ControlBands {
    /** Rejections of reversed replies; first, because the client has not sent that packet. */
    Band REVERSED = SwitchInTables.AdmissionBands.REVERSED;

    /** Packets that only the other end of their connection may get; above all that is answered. */
    Band IF_KNOWN = Band.at(220);

    /** Rejected frames that get no answer; above all meters, so that they use up none. */
    Band UNANSWERED = Band.of(200, 210);

    /** The meters of rows; above the built-in ones, and below the flows that drop packets. */
    Band PROTOCOL_METERS = Band.at(150);

    /** The built-in meter of a port; above that of its switch. */
    Band PORT_METERS = Band.at(130);

    /**
     * The built-in meter of a switch, and tagged frames that are not reported; above the shared
     * meters.
     */
    Band SWITCH_METERS = Band.at(120);

    /**
     * Senders that are not reported, and rejections for a physical network; above the shared
     * meters.
     */
    Band EXCEPTIONS = Band.at(110);

    /** All other packets. */
    Band SHARED_METERS = Band.at(100);
  }

  /** Samples copies of new connections and of dropped packets, for heddlectl observe. */
  Table OBSERVE =
      Table.at(Stage.OBSERVATION, 0)
          .matching(Field.HEADERS, DATAPATH, INPORT, FLAGS, Field.CT_STATE)
          .dropping(DropCause.NONE);

  /** Finds the mirrors of the port that sends a packet. */
  Table MIRROR_SENT =
      Table.at(Stage.SENT_COPIES, 0).matching(FieldSets.COPIED, INPORT).dropping(DropCause.NONE);

  /** Finds the mirrors of the port that receives a packet. */
  Table MIRROR_RECEIVED =
      Table.at(Stage.RECEIVED_COPIES, 0)
          .matching(FieldSets.COPIED, INPORT, OUTPORT, IN_PORT)
          .dropping(DropCause.NONE);

  /** Counts the traffic of routers' uplinks, floating IPs and services. */
  Table COUNT =
      Table.at(Stage.COUNTING, 0)
          .matching(Field.HEADERS, DATAPATH, INPORT)
          .dropping(DropCause.NONE);

  /** Drops copies that the rules of their mirror exclude, and those of other copies. */
  Table MIRROR_FILTER =
      Table.at(Stage.MIRRORS, 0)
          .matching(Field.HEADERS, DATAPATH, INPORT, OUTPORT, MIRROR)
          .otherwiseNext()
          .dropping(DropCause.NONE);

  /** Sends copies to the interface, tunnel or port of their mirror, or to their capture. */
  Table MIRROR_OUT =
      Table.at(Stage.MIRRORS, 2).matching(MIRROR, Field.FLAGS).dropping(DropCause.NONE);

  /** Keeps packets that have passed a meter from hanging ovs-vswitchd. */
  Table METERED =
      Table.at(Stage.METERS, 0)
          .matching(Field.ETH_DST, Field.ETH_TYPE, Field.IP_PROTO)
          .dropping(DropCause.NONE);
}
