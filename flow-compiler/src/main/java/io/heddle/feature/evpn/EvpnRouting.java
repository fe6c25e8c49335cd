package io.heddle.feature.evpn;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.evpn.OwnVteps.OwnAt;
import io.heddle.feature.gateway.Gateways;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.RoutedInBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.EvpnSwitches;
import io.heddle.framework.topology.Nodes;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Topology;
import io.heddle.model.bgp.Announcement;
import io.heddle.model.bgp.EvpnCommunities;
import io.heddle.model.bgp.EvpnHost;
import io.heddle.model.bgp.EvpnNlri;
import io.heddle.model.bgp.EvpnSwitch;
import io.heddle.model.bgp.RoutingOptions;
import io.heddle.model.net.Community;
import io.heddle.model.net.Prefix;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Joins a router with a VRF of the fabric by routes of type 5 (RFC 9136 section 4.4.1). As in OVN,
 * the router has a port in a switch with the VRF's VNI, so routed packets are frames of that
 * switch. They arrive for a MAC address of the host, which gives them to the router that it serves
 * there.
 */
public final class EvpnRouting implements Feature {
  @Override
  public Coverage coverage() {
    return new Coverage.Doubted(new EvpnBridging.Bypasses());
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(OwnVteps.SITES), EvpnRouting::emit),
        Rule.forEach(Domain.keys(EvpnSwitches.CONNECTED), EvpnRouting::report));
  }

  /** A router's port in a switch with a VNI for routers. */
  public record Exit(RouterPort port, UUID logicalSwitch) {
    /**
     * The hosts that should get the packets for a network.
     *
     * @param holders the hosts that have the network, which take the packets themselves if they can
     */
    public List<UUID> entrances(Set<UUID> holders, Reads network) {
      var own = holders.stream().filter(chassis -> serves(chassis, network)).sorted().toList();
      boolean distributed = network.ask(new Gateways.PlaceOf(port.uuid())).everywhere();
      return distributed && !own.isEmpty()
          ? own
          : network.ask(new OwnVteps.EntrancesOf(port.uuid(), logicalSwitch)).stream()
              .filter(chassis -> serves(chassis, network))
              .toList();
    }

    /** The route that leads a network to one of the {@link #entrances}. */
    public Announcement route(
        Prefix prefix,
        UUID chassis,
        long metric,
        List<Community> communities,
        String source,
        Reads network) {
      var own = network.ask(new OwnAt(new Site(logicalSwitch, chassis))).orElseThrow();
      var mac = EvpnCommunities.routerMac(EvpnHost.routerMac(own.address()));
      return new Announcement(
          "",
          new EvpnNlri.Network(own.distinguisher(), 0, prefix, own.vni(), false),
          own.attributes(List.of(mac)).withMetric(metric).withCommunities(communities),
          source);
    }

    private boolean serves(UUID chassis, Reads network) {
      return network.ask(new PortAt(new Site(logicalSwitch, chassis))).equals(Optional.of(port));
    }
  }

  /** The exits of a router with {@code options:dynamic-routing}. */
  public record ExitsOf(UUID router) implements Query<List<Exit>> {
    @Override
    public List<Exit> answer(Reads network) {
      return network.index(LogicalRouterPort.class, "logical_router", router.toString()).stream()
          .sorted()
          .flatMap(uuid -> network.ask(new Routing.RouterPortOf(uuid)).stream())
          .flatMap(
              port ->
                  Routing.switchBehind(port.uuid(), network).map(to -> new Exit(port, to)).stream())
          .filter(exit -> network.ask(new PortsIn(exit.logicalSwitch())).contains(exit.port()))
          .toList();
    }
  }

  /** Whether a router's port is an {@link Exit}. */
  public static boolean isExit(RouterPort port, Reads network) {
    return network.ask(new ExitsOf(port.router())).stream()
        .anyMatch(exit -> exit.port().equals(port));
  }

  /** The ports of such routers in a switch, the oldest first; none if it announces machines. */
  private record PortsIn(UUID logicalSwitch) implements Query<List<RouterPort>> {
    @Override
    public List<RouterPort> answer(Reads network) {
      if (EvpnSwitches.of(logicalSwitch, network).filter(EvpnSwitch::isRouted).isEmpty()) {
        return List.of();
      }
      return network.related(Nodes.ROUTER_PORTS_OF, logicalSwitch).stream()
          .flatMap(link -> network.row(LogicalSwitchPort.class, link).stream())
          .sorted(Routing.FIRST)
          .flatMap(link -> network.ask(new Routing.RouterPortBehind(link.uuid())).stream())
          .filter(
              port ->
                  network
                      .get(LogicalRouter.class, port.router())
                      .flatMap(RoutingOptions::of)
                      .isPresent())
          .toList();
    }
  }

  /**
   * The port that gets the routed packets of a VNI on a host. A VTEP has one MAC address for them,
   * so there is only one. Ports of which the host is a gateway come first.
   */
  private record PortAt(Site site) implements Query<Optional<RouterPort>> {
    @Override
    public Optional<RouterPort> answer(Reads network) {
      if (network.ask(new OwnAt(site)).isEmpty()) {
        return Optional.empty();
      }
      var ports = network.ask(new PortsIn(site.logicalSwitch()));
      Function<RouterPort, Gateways.Place> place =
          port -> network.ask(new Gateways.PlaceOf(port.uuid()));
      return Stream.concat(
              ports.stream()
                  .filter(
                      port ->
                          network
                              .ask(new Gateways.Active(port.uuid()))
                              .equals(Optional.of(site.chassis()))),
              ports.stream()
                  .filter(
                      port ->
                          place.apply(port).everywhere()
                              || place.apply(port).chassis(network).contains(site.chassis())))
          .findFirst();
    }
  }

  private static void emit(Site site, Reads network, Emission.Sink out) {
    network
        .ask(new PortAt(site))
        .ifPresent(
            port -> {
              var own = network.ask(new OwnAt(site)).orElseThrow();
              var routed =
                  Match.of(
                          Field.DATAPATH,
                          network.ask(new Topology.DatapathKey(site.logicalSwitch())))
                      .and(Field.ETH_DST, EvpnHost.routerMac(own.address()).low());
              out.flow(
                  new Layer.Host(site.chassis()),
                  Flow.of(
                          Table.ROUTED_IN,
                          RoutedInBands.VTEPS,
                          routed,
                          Action.load(Field.ETH_DST, port.mac()))
                      .then(Stage.SWITCH_ADMISSION));
            });
  }

  private static void report(UUID logicalSwitch, Reads network, Emission.Sink out) {
    var ports = network.ask(new PortsIn(logicalSwitch));
    for (var port : ports) {
      if (ports.size() > 1
          && !network.ask(new OwnVteps.EntrancesOf(port.uuid(), logicalSwitch)).isEmpty()
          && new Exit(port, logicalSwitch).entrances(Set.of(), network).isEmpty()) {
        out.problem(
            "LogicalRouterPort",
            port.name(),
            "announces no routes by EVPN: its hosts serve another port in this VNI; give it a gateway chassis of its own");
      }
    }
  }
}
