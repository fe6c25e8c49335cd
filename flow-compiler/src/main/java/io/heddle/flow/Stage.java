package io.heddle.flow;

/**
 * A part of the pipeline: one or more tables that do one job. A flow sends packets to a table of
 * its own stage or to the beginning of another stage ({@link Table#first}), never into the middle
 * of one. So a table can be added to a stage without a change to the flows of other features.
 */
public enum Stage {
  /** Packets from OpenFlow ports get their datapath and logical port. */
  ARRIVAL,
  /** Packets from tunnels are delivered, or looked up if the tunnel did not carry their port. */
  TUNNEL_ARRIVAL,
  /** Frames from ports that have only some VLANs get their tag, or are dropped. */
  VLAN_ARRIVAL,
  /** Gateways watch each other over their physical network. */
  HEARTBEATS,
  /** Packets that are too long for the port by which they enter a router are refused. */
  ROUTER_LENGTH,
  /** Frames from ports with port security are dropped if the port does not have their addresses. */
  PORT_SECURITY,

  /** Packets to the router itself are answered, expired ones are refused. */
  ROUTER_ADMISSION,
  /** Packets get a next hop and an output port. */
  ROUTING,
  /** Policies apply to packets that have a route. */
  AFTER_ROUTING,
  /** Packets leave the router, into a switch or another router. */
  ROUTER_EGRESS,
  /** Packets get the MAC address of their next hop. */
  NEXT_HOP,

  /** Mirrors get copies of the packets that routers send into a switch. */
  FROM_ROUTERS,
  /** Frames go to a network function, or return from it. */
  FUNCTIONS,

  /** Frames that a port may not send are dropped. */
  SWITCH_ADMISSION,
  /** The switch learns the ports of unknown senders. */
  LEARNING,
  /** Rules accept or drop frames that enter a switch, by their headers and connections. */
  FILTER,
  /** Packets are marked and limited before load balancers change their destination. */
  QOS,
  /** Load balancers choose the destination of packets to services. */
  BALANCING,
  /** Finds the service that a packet is for. */
  SERVICE_LOOKUP,
  /** Finds the back ends to which clients stay bound. */
  AFFINITY,
  /** More rules, for packets whose destination load balancers have chosen. */
  FILTER_AFTER_LB,
  /** Connections of accepted packets are stored. */
  SESSIONS,
  /** Packets of a back end to its own service return to it; others may go to a network function. */
  HAIRPINS,
  /** ARP requests and neighbour solicitations are answered. */
  SERVICES,
  /** Questions of VMs about the network go to the controller. */
  QUESTIONS,
  /** The controller shows that it is there. */
  PRESENCE,
  /** Frames get an output port or group. */
  LOOKUP,
  /** Finds the hosts that sent frames to a network function. */
  ORIGINS,
  /** Routers that forward multicast get a copy. */
  MULTICAST,
  /** Routers forward multicast into their other switches. */
  MULTICAST_RELAY,
  /** Frames that have an output port go to the chassis that have it. */
  AFTER_LOOKUP,
  /** Gateways show a physical network where routers are. */
  ANNOUNCEMENTS,
  /** Only one gateway speaks for a router in the physical network. */
  SPEECH,
  /** Gateways know at once that their tunnels work again. */
  ANSWERED,
  /** Frames enter a linked switch. */
  LINKS,
  /** Gateways notice at once that one before them is back. */
  RETURN,
  /** Finds the gateway that is back. */
  RETURNED,
  /** Packets to other chassis are measured, and copied for each chassis. */
  TRANSMISSION,
  /** Packets leave by tunnels. */
  TUNNELS,
  /** Gateways that return wait until the one that replaced them gives way. */
  REPLACED,
  /** Frames to a group are copied for each of its ports on this chassis. */
  DELIVERY,
  /** Frames leave by one logical port, if the rules for frames to this port accept them. */
  EGRESS,

  /** Frames take the link of another gateway into the physical network too. */
  OTHER_LINKS,

  /** Frames to ports that have only some VLANs lose their tag, or are dropped. */
  VLAN_DEPARTURE,

  /** Routers choose the source address of ICMP errors. */
  ROUTER_ERRORS,
  /** Packets go to the controller, limited by meters. */
  CONTROL,

  /** Finds the mirrors of a port for a copy of a packet that it sends. */
  SENT_COPIES,
  /** The same for a copy of a packet that a port receives. */
  RECEIVED_COPIES,
  /** Copies go where their mirror sends them. */
  MIRRORS
}
