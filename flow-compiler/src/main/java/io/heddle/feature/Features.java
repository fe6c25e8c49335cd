package io.heddle.feature;

import io.heddle.feature.acl.AccessRules;
import io.heddle.feature.acl.AddressSetMembers;
import io.heddle.feature.acl.FilteredSwitches;
import io.heddle.feature.acl.Rejections;
import io.heddle.feature.announcement.AddressAnnouncements;
import io.heddle.feature.balancer.RouterServices;
import io.heddle.feature.balancer.SwitchServices;
import io.heddle.feature.bfd.WatchedNextHops;
import io.heddle.feature.bgp.RouteAnnouncements;
import io.heddle.feature.delegation.PrefixDelegation;
import io.heddle.feature.dhcp.Dhcp;
import io.heddle.feature.dhcp.MachineClients;
import io.heddle.feature.dhcp.Relays;
import io.heddle.feature.direct.DirectRouting;
import io.heddle.feature.dns.DnsQueries;
import io.heddle.feature.dns.MachineQueries;
import io.heddle.feature.dns.RoutedQueries;
import io.heddle.feature.drain.DrainedHosts;
import io.heddle.feature.evpn.EvpnAnnouncements;
import io.heddle.feature.evpn.EvpnBridging;
import io.heddle.feature.evpn.EvpnRouting;
import io.heddle.feature.fabric.EncryptedTunnels;
import io.heddle.feature.fabric.EscapedMacs;
import io.heddle.feature.fabric.LocalPorts;
import io.heddle.feature.fabric.PathMtu;
import io.heddle.feature.fabric.Ports;
import io.heddle.feature.fabric.PromisedMtus;
import io.heddle.feature.fabric.SenderKeys;
import io.heddle.feature.fabric.SharedTunnels;
import io.heddle.feature.fabric.TunnelProbes;
import io.heddle.feature.fabric.Tunnels;
import io.heddle.feature.function.NetworkFunctions;
import io.heddle.feature.gateway.GatewayPorts;
import io.heddle.feature.gateway.Heartbeats;
import io.heddle.feature.gateway.LinkHeartbeats;
import io.heddle.feature.gateway.PortAnnouncements;
import io.heddle.feature.gateway.ReplacedGateways;
import io.heddle.feature.gateway.ReturningGateways;
import io.heddle.feature.gateway.SharedPorts;
import io.heddle.feature.health.CheckedBackends;
import io.heddle.feature.l2.Flooding;
import io.heddle.feature.l2.ForwardingGroups;
import io.heddle.feature.l2.KnownUnicast;
import io.heddle.feature.l2.MacLearning;
import io.heddle.feature.l2.PortVlanTags;
import io.heddle.feature.l2.SwitchLinks;
import io.heddle.feature.l2.SwitchPipeline;
import io.heddle.feature.l2.UnknownRequests;
import io.heddle.feature.l2.VlanTags;
import io.heddle.feature.l3.LearnedRoutes;
import io.heddle.feature.l3.Martians;
import io.heddle.feature.l3.RemoteNextHops;
import io.heddle.feature.l3.RouterPipeline;
import io.heddle.feature.l3.RouterPolicies;
import io.heddle.feature.l3.RouterPorts;
import io.heddle.feature.l3.RoutingDaemons;
import io.heddle.feature.l3.StaticRoutes;
import io.heddle.feature.l3.SymmetricReplies;
import io.heddle.feature.limits.ExceededLimits;
import io.heddle.feature.limits.PacketInMeters;
import io.heddle.feature.limits.ProtocolMeters;
import io.heddle.feature.migration.Migrations;
import io.heddle.feature.mirror.Mirrors;
import io.heddle.feature.multicast.MulticastGroups;
import io.heddle.feature.multicast.MulticastRelay;
import io.heddle.feature.multicast.MulticastSnooping;
import io.heddle.feature.multicast.RemoteGroups;
import io.heddle.feature.nat.AddressTranslation;
import io.heddle.feature.neighbour.ArpProxy;
import io.heddle.feature.neighbour.MacBindings;
import io.heddle.feature.neighbour.NeighbourAnswers;
import io.heddle.feature.neighbour.Neighbours;
import io.heddle.feature.neighbour.Solicitations;
import io.heddle.feature.observation.Observation;
import io.heddle.feature.provider.ProviderNetworks;
import io.heddle.feature.provider.ProxyReplies;
import io.heddle.feature.provider.RoutingHosts;
import io.heddle.feature.qos.QosRules;
import io.heddle.feature.qos.Queues;
import io.heddle.feature.ra.MachineSolicitations;
import io.heddle.feature.ra.RouterAdvertisements;
import io.heddle.feature.remote.FromRemoteHosts;
import io.heddle.feature.remote.KeptTunnels;
import io.heddle.feature.remote.RemoteSwitches;
import io.heddle.feature.remote.RemoteTunnels;
import io.heddle.feature.remote.ToRemoteGateways;
import io.heddle.feature.security.PortSecurity;
import io.heddle.feature.sender.Senders;
import io.heddle.feature.virtual.VirtualAddresses;
import io.heddle.model.MemberMessenger;
import io.heddle.model.Ownership;
import io.heddle.model.Store;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Snapshot;
import io.heddle.plan.Feature;
import io.heddle.punt.PacketInDispatcher;
import io.heddle.punt.PacketIns;
import java.util.List;
import java.util.function.Function;

/** All features of the flow compiler. */
public final class Features {
  public static final List<Feature> ALL =
      List.of(
          new SwitchPipeline(),
          new VlanTags(),
          new PortVlanTags(),
          new Ports(),
          new LocalPorts(),
          new Migrations(),
          new VirtualAddresses(),
          new Senders(),
          new PortSecurity(),
          new FilteredSwitches(),
          new AccessRules(),
          new Rejections(),
          new AddressSetMembers(),
          new QosRules(),
          new Queues(),
          new Mirrors(),
          new NetworkFunctions(),
          new SwitchServices(),
          new RouterServices(),
          new CheckedBackends(),
          new NeighbourAnswers(),
          new Solicitations(),
          new ArpProxy(),
          new RouterAdvertisements(),
          new MachineSolicitations(),
          new Dhcp(),
          new MachineClients(),
          new Relays(),
          new PrefixDelegation(),
          new DnsQueries(),
          new MachineQueries(),
          new RoutedQueries(),
          new KnownUnicast(),
          new ForwardingGroups(),
          new MacLearning(),
          new Flooding(),
          new UnknownRequests(),
          new SwitchLinks(),
          new MulticastSnooping(),
          new MulticastGroups(),
          new MulticastRelay(),
          new ProviderNetworks(),
          new RoutingHosts(),
          new ProxyReplies(),
          new DirectRouting(),
          new GatewayPorts(),
          new Heartbeats(),
          new AddressAnnouncements(),
          new LinkHeartbeats(),
          new SharedPorts(),
          new PortAnnouncements(),
          new ReturningGateways(),
          new ReplacedGateways(),
          new AddressTranslation(),
          new Tunnels(),
          new SenderKeys(),
          new EscapedMacs(),
          new SharedTunnels(),
          new TunnelProbes(),
          new EncryptedTunnels(),
          new RemoteTunnels(),
          new KeptTunnels(),
          new RemoteSwitches(),
          new ToRemoteGateways(),
          new FromRemoteHosts(),
          new RemoteGroups(),
          new EvpnBridging(),
          new EvpnAnnouncements(),
          new EvpnRouting(),
          new RouterPipeline(),
          new Martians(),
          new RouterPorts(),
          new StaticRoutes(),
          new LearnedRoutes(),
          new RouteAnnouncements(),
          new DrainedHosts(),
          new SymmetricReplies(),
          new WatchedNextHops(),
          new RouterPolicies(),
          new RemoteNextHops(),
          new RoutingDaemons(),
          new Neighbours(),
          new MacBindings(),
          new PathMtu(),
          new PromisedMtus(),
          new Observation(),
          new PacketInMeters(),
          new ProtocolMeters(),
          new ExceededLimits());

  private Features() {}

  /** Starts the handlers of all packet-ins in real time, for tests. */
  public static PacketInDispatcher packetIns(
      Store store,
      Problems problems,
      LossyTunnels tunnels,
      MemberMessenger memberMessenger,
      Function<Snapshot, Ownership> ownership) {
    return new PacketInDispatcher(
        registered(), store, problems, tunnels, memberMessenger, ownership);
  }

  /** Starts only the handlers whose replies follow from the packet and the rows, for tests. */
  public static PacketInDispatcher replies(Store store) {
    return PacketInDispatcher.replying(registered(), store);
  }

  /** The handlers of all packet-ins. */
  public static List<PacketIns> registered() {
    return ALL.stream().flatMap(feature -> feature.packetIns().stream()).toList();
  }
}
