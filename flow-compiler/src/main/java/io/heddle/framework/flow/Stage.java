package io.heddle.framework.flow;

import java.util.Arrays;

/**
 * A part of the pipeline: one or more tables that do one job. A flow sends packets to a table of
 * its own stage or to the beginning of another stage ({@link Table#first}), never into the middle
 * of one. So a table can be added to a stage without a change to the flows of other features.
 *
 * <p>Each stage has a range of table numbers, which follows that of the stage before. Together they
 * are all tables of Open vSwitch, 0 to 253. A new stage takes free numbers from one of its two
 * neighbours, so that no other table moves.
 */
public enum Stage {
  /** Packets from OpenFlow ports get their datapath and logical port. */
  ARRIVAL(10),
  /** Packets from tunnels are delivered, or looked up if the tunnel did not carry their port. */
  TUNNEL_ARRIVAL(2),
  /** Frames from ports that have only some VLANs get their tag, or are dropped. */
  VLAN_ARRIVAL(2),
  /** Gateways watch each other over their physical network. */
  HEARTBEATS(2),
  /** Packets that are too long for the port by which they enter a router are refused. */
  ROUTER_LENGTH(4),
  /** Frames from ports with port security are dropped if the port does not have their addresses. */
  PORT_SECURITY(6),

  /** Packets to the router itself are answered, expired ones are refused. */
  ROUTER_ADMISSION(20),
  /** Packets get a next hop and an output port. */
  ROUTING(6),
  /** Policies apply to packets that have a route. */
  AFTER_ROUTING(12),
  /** Packets leave the router, into a switch or another router. */
  ROUTER_EGRESS(4),
  /** Packets get the MAC address of their next hop. */
  NEXT_HOP(11),
  /** Finds the next gateway to ask about an unknown connection. */
  NEXT_GATEWAYS(1),

  /** Packets that routers send into a switch are copied for mirrors, or go to a remote gateway. */
  FROM_ROUTERS(2),
  /** Frames go to a network function, or return from it. */
  FUNCTIONS(4),

  /** Frames that a port may not send are dropped. */
  SWITCH_ADMISSION(2),
  /** The switch learns the ports of unknown senders. */
  LEARNING(2),
  /** Rules accept or drop frames that enter a switch, by their headers and connections. */
  FILTER(18),
  /** Packets are marked and limited before load balancers change their destination. */
  QOS(2),
  /** Load balancers choose the destination of packets to services. */
  BALANCING(12),
  /** Finds the service that a packet is for. */
  SERVICE_LOOKUP(2),
  /** Finds the back ends to which clients stay bound. */
  AFFINITY(2),
  /** More rules, for packets whose destination load balancers have chosen. */
  FILTER_AFTER_LB(8),
  /** Connections of accepted packets are stored. */
  SESSIONS(2),
  /** Packets of a back end to its own service return to it; others may go to a network function. */
  HAIRPINS(2),
  /** ARP requests and neighbour solicitations are answered. */
  SERVICES(4),
  /** Questions of VMs about the network go to the controller. */
  QUESTIONS(6),
  /** The controller shows that it is there. */
  PRESENCE(1),
  /** Routers notice that a neighbour has another MAC address. */
  ANNOUNCED_NEIGHBOURS(1),
  /** Frames get an output port or group. */
  LOOKUP(8),
  /** Finds the hosts that sent frames to a network function. */
  ORIGINS(2),
  /** Routers that forward multicast get a copy. */
  MULTICAST(2),
  /** Routers forward multicast into their other switches. */
  MULTICAST_RELAY(4),
  /** Frames that have an output port go to the chassis that have it. */
  AFTER_LOOKUP(2),
  /** Gateways show a physical network where routers are. */
  ANNOUNCEMENTS(2),
  /** Only one gateway speaks for a router in the physical network. */
  SPEECH(4),
  /** Gateways know at once that their tunnels work again. */
  ANSWERED(1),
  /** Frames for a router go to the active one of its gateways. */
  GATEWAY_ENTRANCES(1),
  /** Frames enter a linked switch. */
  LINKS(2),
  /** Gateways notice at once that one before them is back. */
  RETURN(2),
  /** Finds the gateway that is back. */
  RETURNED(1),
  /** Finds the gateway that a session over a physical network watches. */
  LINK_PEERS(1),
  /** Packets to other chassis are measured, and copied for each chassis. */
  TRANSMISSION(10),
  /** Packets leave by tunnels. */
  TUNNELS(7),
  /** Hosts look at their BFD sessions with gateways that speak OVN's dialect. */
  TUNNEL_SESSIONS(1),
  /** Gateways that return wait until the one that replaced them gives way. */
  REPLACED(1),
  /** The first of these gateways that answers is chosen. */
  LIVE_GATEWAYS(1),
  /** Frames to a group are copied for each of its ports on this chassis. */
  DELIVERY(2),
  /** Frames leave by one logical port, if the rules for frames to this port accept them. */
  EGRESS(30),

  /** Frames take the link of this gateway into the physical network, or that of another one. */
  OTHER_LINKS(5),

  /** DNS answers go to the controller before they leave by their port. */
  DNS_ANSWERS(1),

  /** Frames to ports that have only some VLANs lose their tag, or are dropped. */
  VLAN_DEPARTURE(1),

  /** Finds out whether a controller reads DNS answers. */
  DNS_READER(1),

  /** Routers choose the source address of ICMP errors. */
  ROUTER_ERRORS(1),
  /** Finds the gateways of the router that has sent a frame. */
  GATEWAY_LISTS(1),
  /** Packets go to the controller, limited by meters. */
  CONTROL(1),
  /** Copies of new connections and of dropped packets are sampled. */
  OBSERVATION(1),

  /** Finds the mirrors of a port for a copy of a packet that it sends. */
  SENT_COPIES(1),
  /** Finds the interfaces at which a migrating VM has announced itself. */
  ARRIVED(1),
  /** Finds the mirrors of a port for a copy of a packet that a port receives. */
  RECEIVED_COPIES(1),
  /** Counts copies of the packets between a switch and its routers. */
  COUNTING(1),
  /** Copies go where their mirror sends them. */
  MIRRORS(3),

  /** Packets that have passed a meter are made safe for ovs-vswitchd. */
  METERS(1);

  private final int size;

  Stage(int size) {
    this.size = size;
  }

  /** The count of its table numbers, used or free. */
  int size() {
    return size;
  }

  /** The lowest of its table numbers. */
  int start() {
    return Arrays.stream(values(), 0, ordinal()).mapToInt(Stage::size).sum();
  }
}
