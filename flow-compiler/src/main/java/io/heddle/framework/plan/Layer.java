package io.heddle.framework.plan;

import io.heddle.framework.flow.Family;
import io.heddle.model.host.TransportZones;
import io.heddle.model.host.TunnelPorts;
import io.heddle.model.net.DatapathCapability;
import io.heddle.model.net.TunnelProtocol;
import io.heddle.model.net.TunnelType;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** A set of flows that a chassis needs either completely or not at all. Chassis share layers. */
public sealed interface Layer {
  /** The pipeline's own flows, which every chassis has. */
  record Pipeline() implements Layer {}

  /**
   * Flows of one logical switch, for the chassis that have ports of it or of a switch linked with
   * it.
   */
  record Datapath(UUID logicalSwitch) implements Layer {}

  /**
   * Flows for the switches and routers that are connected without a gateway between them,
   * identified by the first of them. Every chassis with ports of any of these switches has them,
   * and so have the gateways at their edge.
   */
  record Domain(UUID first) implements Layer {}

  /**
   * The part of a layer that leads to routers with gateways, in a provider network with many of
   * them. Hosts that find these routers in the physical network do without it.
   */
  record Routers(Layer whole, UUID logicalSwitch) implements Layer {}

  /** Flows for packets that pass a router's port with a gateway, for the chassis where they do. */
  record GatewayPort(UUID routerPort) implements Layer {}

  /** Flows that only the gateways of a router's port have. */
  record Gateways(UUID routerPort) implements Layer {}

  /**
   * Flows that choose among gateways into a switch, for the chassis in the domains of their
   * routers.
   *
   * @param gateways their names; empty for the flows that all lists of the switch share
   */
  record Choice(UUID logicalSwitch, List<String> gateways) implements Layer {}

  /**
   * Flows for VMs' ports that are in the same port groups. Every chassis with such ports has them.
   *
   * @param set number of the set of groups
   */
  record Groups(long set) implements Layer {}

  /**
   * Flows of large address sets that many rules share, for the chassis with one of these rules.
   *
   * @param conjunction the ID that the flows are clauses of
   */
  record Sets(int conjunction) implements Layer {}

  /**
   * Flows of a load balancer group. Every chassis has them that has a switch or router with this
   * group.
   */
  record Services(UUID group) implements Layer {}

  /**
   * Flows by which routers balance connections to services. The gateways of these routers have
   * them.
   *
   * @param owner the load balancer group or the router that has the services
   */
  record RouterServices(UUID owner) implements Layer {}

  /** Flows of the ports of one chassis. */
  record Host(UUID chassis) implements Layer {}

  /** Flows for all chassis whose datapath has a capability, or for all without it. */
  record Datapaths(DatapathCapability capability, boolean capable) implements Layer {}

  /** Additional flows for chassis with the userspace datapath. */
  record Userspace() implements Layer {}

  /**
   * Additional flows for chassis without a capability, once their hosts have reported that. In a
   * cluster that is being updated no host has, because a chassis may still return to a member that
   * does not know these flows.
   */
  record Lacking(DatapathCapability capability) implements Layer {}

  /**
   * Flows of the tunnels between all chassis with an encapsulation of this type; each of these
   * chassis has them.
   */
  record Tunnels(String type) implements Layer {}

  /** Flows for those of these chassis that have such ports for the type. */
  record OwnTunnels(TunnelType type, TunnelPorts ports) implements Layer {}

  /**
   * Flows of the tunnels to a chassis, for those that share a network with it.
   *
   * @param chassis empty for all chassis of large networks
   * @param tunnels the layers of tunnels that the chassis with these flows have
   */
  record Peer(Optional<UUID> chassis, Set<Layer> tunnels) implements Layer {}

  /** One of the layers of tunnels of a chassis in transport zones. It has no flows. */
  record InZones(TransportZones zones) implements Layer {}

  /** Flows of the tunnels to hubs, for the chassis that have exactly these layers of tunnels. */
  record Ends(Set<Layer> tunnels) implements Layer {}

  /**
   * Flows for the chassis that can measure packets and have tunnels with this MTU.
   *
   * @param mtu in bytes, for the packets inside
   */
  record Measuring(int mtu) implements Layer {}

  /**
   * Flows for the chassis that can measure packets, and have a larger MTU only by probes.
   *
   * @param mtu in bytes, for the packets to the ends of tunnels that return no probes
   */
  record Unprobed(int mtu) implements Layer {}

  /** Flows that send by a protocol before all others, for the chassis that prefer it. */
  record PreferredTunnels(TunnelProtocol protocol) implements Layer {}

  /** Flows for the VTEPs of a switch with EVPN. They are all in its {@link Addressed} layers. */
  record Vteps(UUID logicalSwitch) implements Layer {}

  /**
   * Flows that name tunnel addresses, for those chassis of a layer of tunnels that have an address
   * of the same IP version.
   */
  record Addressed(Layer tunnels, Family family) implements Layer {}
}
