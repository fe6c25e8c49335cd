package io.heddle.feature.evpn;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.evpn.OwnVteps.Own;
import io.heddle.feature.evpn.OwnVteps.OwnAt;
import io.heddle.feature.neighbour.SecondMac;
import io.heddle.flow.IpAddress;
import io.heddle.model.bgp.Announcement;
import io.heddle.model.bgp.Attributes;
import io.heddle.model.bgp.EvpnCommunities;
import io.heddle.model.bgp.EvpnNlri;
import io.heddle.model.bgp.EvpnSwitch;
import io.heddle.model.net.Address;
import io.heddle.plan.Coverage;
import io.heddle.plan.Emission;
import io.heddle.plan.Feature;
import io.heddle.plan.Feature.Rule;
import io.heddle.topology.Addressing;
import io.heddle.topology.Addressing.Mac;
import io.heddle.topology.EvpnSwitches;
import io.heddle.topology.Nodes;
import io.heddle.topology.Routing;
import io.heddle.topology.Topology;
import io.heddle.topology.Topology.Port;
import io.heddle.topology.Topology.Site;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;

/**
 * Announces each host of a switch as a VTEP (type 3), and the addresses of the switch's VMs at
 * their hosts (type 2). The MAC addresses of routers are always announced: the fabric would
 * otherwise flood their frames, and each host would route a copy.
 */
public final class EvpnAnnouncements implements Feature {
  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(OwnVteps.SITES), EvpnAnnouncements::emitHost),
        Rule.forEach(Domain.keys(EvpnSwitches.CONNECTED), EvpnAnnouncements::emitRouters));
  }

  private static void emitHost(Site site, Reads network, Emission.Sink out) {
    var own = network.ask(new OwnAt(site)).orElseThrow();
    var tunnel =
        new Attributes.PmsiTunnel(EvpnNlri.Floods.INGRESS_REPLICATION, own.vni(), own.address());
    out.announce(
        new Announcement(
            "",
            new EvpnNlri.Floods(own.distinguisher(), 0, own.address()),
            own.attributes(List.of()).withTunnel(tunnel),
            "host " + network.ask(new Topology.ChassisName(site.chassis()))));
    var settings = EvpnSwitches.of(site.logicalSwitch(), network).orElseThrow();
    if (settings.isRouted()) {
      return;
    }
    for (var uuid : network.related(Topology.PORTS_AT, site)) {
      var placed = network.ask(new Topology.WhereaboutsOf(uuid)).placed().orElseThrow();
      if (placed.binding().chassis().equals(site.chassis())) {
        emitPort(placed.port(), own, settings, network, out);
      }
    }
  }

  private static void emitRouters(UUID uuid, Reads network, Emission.Sink out) {
    var settings = EvpnSwitches.of(uuid, network).orElseThrow();
    for (var link : network.related(Nodes.ROUTER_PORTS_OF, uuid)) {
      var port = network.ask(new Topology.PortOf(link)).orElseThrow();
      var behind = network.ask(new Routing.RouterPortBehind(link)).orElseThrow();
      for (var chassis : network.ask(new OwnVteps.EntrancesOf(behind.uuid(), uuid))) {
        network
            .ask(new OwnAt(new Site(uuid, chassis)))
            .ifPresent(own -> emitPort(port, own, settings, network, out));
      }
    }
  }

  private static void emitPort(
      Port port, Own own, EvpnSwitch settings, Reads network, Emission.Sink out) {
    for (var held : network.ask(new Addressing.AddressesOf(port.uuid())).held()) {
      if (!Addressing.owns(port, held.mac(), network)) {
        continue;
      }
      var communities = communities(port, held.mac(), network);
      if (settings.announcesMacs() || port.router()) {
        out.announce(route(port, own, held.mac(), Optional.empty(), communities));
      }
      for (var ip : settings.announcesIps() ? held.ips() : List.<IpAddress>of()) {
        var address = new Addressing.Address(port.logicalSwitch(), ip);
        if (Addressing.owner(network, Addressing.PORTS_WITH_IP, address)
            .equals(Optional.of(port))) {
          out.announce(route(port, own, held.mac(), Optional.of(ip), communities));
        }
      }
      if (port.router()) {
        out.announce(route(port, own, SecondMac.of(held.mac()), Optional.empty(), communities));
      }
    }
  }

  /** A VM that has come from the fabric outbids the route of its former VTEP. */
  private static List<Long> communities(Port port, long mac, Reads network) {
    if (port.router()) {
      return List.of(EvpnCommunities.DEFAULT_GATEWAY);
    }
    return network.first(Vteps.WITH_MAC, new Mac(port.logicalSwitch(), mac)).stream()
        .map(former -> EvpnCommunities.mobility(former.sequence() + 1))
        .toList();
  }

  private static Announcement route(
      Port port, Own own, long mac, Optional<IpAddress> ip, List<Long> communities) {
    var address =
        ip.map(one -> new Address(one.family().width(), one.bits().high(), one.bits().low()));
    var nlri =
        new EvpnNlri.Machine(
            own.distinguisher(), 0, Address.mac(mac), address, own.vni(), OptionalInt.empty());
    return own.route(nlri, communities, "port " + port.name());
  }
}
