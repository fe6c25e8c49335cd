package io.heddle.feature.evpn;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.evpn.OwnVteps.Own;
import io.heddle.feature.evpn.OwnVteps.OwnAt;
import io.heddle.feature.gateway.Gateways;
import io.heddle.feature.neighbour.SecondMac;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.Mac;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.EvpnSwitches;
import io.heddle.framework.topology.Nodes;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.model.bgp.Announcement;
import io.heddle.model.bgp.Attributes;
import io.heddle.model.bgp.EvpnCommunities;
import io.heddle.model.bgp.EvpnNlri;
import io.heddle.model.bgp.EvpnSwitch;
import io.heddle.model.net.Address;
import io.heddle.v1.AnnouncedMac;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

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
    for (long tag : tags(site.logicalSwitch(), own, network)) {
      out.announce(
          new Announcement(
              "",
              new EvpnNlri.Floods(own.distinguisher(), tag, own.address()),
              own.attributes(List.of()).withTunnel(tunnel),
              "host " + network.ask(new Topology.ChassisName(site.chassis()))));
    }
    var settings = EvpnSwitches.of(site.logicalSwitch(), network).orElseThrow();
    if (settings.isRouted()) {
      return;
    }
    for (var uuid : network.related(BoundPorts.PORTS_AT, site)) {
      var placed = network.ask(new BoundPorts.WhereaboutsOf(uuid)).placed().orElseThrow();
      if (placed.binding().chassis().equals(site.chassis())) {
        emitPort(placed.port(), own, true, settings, network, out);
      }
    }
  }

  private static void emitRouters(UUID uuid, Reads network, Emission.Sink out) {
    var settings = EvpnSwitches.of(uuid, network).orElseThrow();
    for (var link : network.related(Nodes.ROUTER_PORTS_OF, uuid)) {
      var port = network.ask(new Topology.PortOf(link)).orElseThrow();
      var behind = network.ask(new Routing.RouterPortBehind(link)).orElseThrow();
      boolean moves = !network.ask(new Gateways.PlaceOf(behind.uuid())).everywhere();
      for (var chassis : network.ask(new OwnVteps.EntrancesOf(behind.uuid(), uuid))) {
        network
            .ask(new OwnAt(new Site(uuid, chassis)))
            .ifPresent(own -> emitPort(port, own, moves, settings, network, out));
      }
    }
  }

  /**
   * @param moves whether one host at a time has the port
   */
  private static void emitPort(
      Port port, Own own, boolean moves, EvpnSwitch settings, Reads network, Emission.Sink out) {
    BiConsumer<Long, Optional<Address>> announce =
        (mac, ip) -> {
          var communities = new ArrayList<Long>();
          if (port.router()) {
            communities.add(EvpnCommunities.DEFAULT_GATEWAY);
          }
          long sequence = moves ? sequence(port, own, mac, network) : 0;
          if (sequence > 0) {
            communities.add(EvpnCommunities.mobility(sequence));
          }
          for (long tag : tags(port.logicalSwitch(), own, network)) {
            out.announce(own.route(machine(own, tag, mac, ip), communities, "port " + port.name()));
          }
        };
    for (var held : network.ask(new Addressing.AddressesOf(port.uuid())).held()) {
      if (!Addressing.owns(port, held.mac(), network)
          || isStaticElsewhere(port, held.mac(), network, out)) {
        continue;
      }
      if (settings.announcesMacs() || port.router()) {
        announce.accept(held.mac(), Optional.empty());
      }
      for (var ip : settings.announcesIps() ? held.ips() : List.<Address>of()) {
        var address = new Addressing.SwitchAddress(port.logicalSwitch(), ip);
        if (Addressing.owner(network, Addressing.PORTS_WITH_IP, address)
            .equals(Optional.of(port))) {
          announce.accept(held.mac(), Optional.of(ip));
        }
      }
      if (port.router()) {
        announce.accept(SecondMac.of(held.mac()), Optional.empty());
      }
    }
  }

  /**
   * An address outbids the route of its former place, which is another host or a VTEP of the fabric
   * (RFC 7432 section 15). The leader then stores the new place and number, which changes no route.
   */
  private static long sequence(Port port, Own own, long mac, Reads network) {
    var ofHosts =
        network
            .values(AnnouncedMac.class, "vni,mac", own.vni() + "," + Address.mac(mac))
            .map(
                last ->
                    Integer.toUnsignedLong(last.getSequence())
                        + (last.getVtep().equals(own.address().toString()) ? 0 : 1));
    var ofFabric =
        network.first(Vteps.WITH_MAC, new Mac(port.logicalSwitch(), mac)).stream()
            .filter(former -> !port.router())
            .map(former -> former.sequence() + 1);
    return Stream.concat(ofHosts, ofFabric).max(Comparator.naturalOrder()).orElse(0L);
  }

  /** Such an address cannot move, and the operator must be alerted (RFC 7432 section 15.2). */
  private static boolean isStaticElsewhere(Port port, long mac, Reads network, Emission.Sink out) {
    var route =
        network
            .first(Vteps.WITH_MAC, new Mac(port.logicalSwitch(), mac))
            .filter(one -> one.sticky() && !port.router());
    route.ifPresent(
        one ->
            out.problem(
                "LogicalSwitchPort",
                port.name(),
                "is not announced by EVPN, because the VTEP %s has %s as a static address; change one of the two"
                    .formatted(one.vtep().address().toString(), Address.mac(mac))));
    return route.isPresent();
  }

  private static List<Long> tags(UUID logicalSwitch, Own own, Reads network) {
    return network.ask(new Vteps.DialectOf(logicalSwitch)).tags(own.vni());
  }

  private static EvpnNlri machine(Own own, long tag, long mac, Optional<Address> ip) {
    var address = ip.map(one -> new Address(one.bits(), one.high(), one.low()));
    return new EvpnNlri.Machine(
        own.distinguisher(), tag, Address.mac(mac), address, own.vni(), OptionalInt.empty());
  }
}
