package io.heddle.feature.neighbour;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.load;

import com.google.common.collect.Lists;
import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.RoutingTables.LocateNetworkBands;
import io.heddle.framework.flow.RoutingTables.NeighbourBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.MixedHops;
import io.heddle.framework.pipeline.ProviderAddresses;
import io.heddle.framework.pipeline.SwitchNeeds;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.Claim;
import io.heddle.framework.topology.Addressing.SwitchAddress;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.ConnectedDatapaths;
import io.heddle.framework.topology.ConnectedDatapaths.AtHome;
import io.heddle.framework.topology.ConnectedDatapaths.DomainOf;
import io.heddle.framework.topology.ConnectedDatapaths.Home;
import io.heddle.framework.topology.ConnectedDatapaths.Routed;
import io.heddle.framework.topology.ConnectedDatapaths.Transit;
import io.heddle.framework.topology.Nodes;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Segments.Members;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.net.Address;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Finds the MAC address of a routed packet's next hop. Chassis that have ports of the switch know
 * the addresses of all its ports. Other chassis send the packet to the designated chassis of the
 * switch, or directly to the port's chassis if that is another one. All chassis know the addresses
 * of routers, including those of routers in linked switches.
 */
public final class Neighbours implements Feature {
  private static final Action NOT_FROM_TUNNEL = clear(Flag.FROM_TUNNEL);

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(Addressing.PORTS_WITH_IP), Neighbours::emitAddress),
        Rule.forEach(Domain.keys(Nodes.ROUTER_PORTS_OF), Neighbours::emitDesignated));
  }

  private static void emitAddress(SwitchAddress address, Reads network, Emission.Sink out) {
    if (!network.ask(new Routed(address.logicalSwitch()))) {
      return;
    }
    var owner = Addressing.owner(network, Addressing.PORTS_WITH_IP, address).orElseThrow();
    if (ProviderAddresses.rival(owner, address.ip(), network).isPresent()) {
      return;
    }
    emitElsewhere(address, owner, network, out);
    if (owner.router()) {
      emitToLinked(address.ip(), owner, network, out);
    }
    if (owner.router() && !network.ask(new Transit(address.logicalSwitch()))) {
      // The switch's only router receives packets to its own address before they get here.
      return;
    }
    var layer = ConnectedDatapaths.layer(network, owner);
    var layers = Presence.about(owner, address.ip(), layer, network);
    for (var flow :
        known(NeighbourBands.PORTS, address.logicalSwitch(), address.ip(), owner, network)) {
      for (int i = 0; i < layers.size(); i++) {
        out.flow(layers.get(i), flow);
      }
    }
  }

  private static List<Flow> known(
      Priority priority, UUID logicalSwitch, Address ip, Topology.Port owner, Reads network) {
    return Lists.transform(
        nexthop(logicalSwitch, ip, network),
        match ->
            Flow.of(
                    Table.NEIGHBOUR,
                    priority,
                    match,
                    load(Field.ETH_DST, Addressing.mac(network, owner, ip)),
                    // The packet may have come by a tunnel, but not yet within this switch.
                    NOT_FROM_TUNNEL)
                .then(SwitchNeeds.afterRouters(logicalSwitch, network)));
  }

  /**
   * Makes a router's address known in linked switches. If several routers have it, the oldest wins.
   */
  private static void emitToLinked(
      Address ip, Topology.Port owner, Reads network, Emission.Sink out) {
    if (network.ask(new Members(owner.logicalSwitch())).size() == 1) {
      return;
    }
    var routed =
        network.ask(new Members(owner.logicalSwitch())).stream()
            .filter(member -> network.ask(new Routed(member)))
            .toList();
    for (var other : routed) {
      boolean first =
          routed.stream()
              .filter(member -> !member.equals(other))
              .flatMap(
                  member ->
                      network
                          .related(Addressing.PORTS_WITH_IP, new SwitchAddress(member, ip))
                          .stream())
              .filter(claim -> network.ask(new PortOf(claim.port())).orElseThrow().router())
              .min(Comparator.naturalOrder())
              .map(Claim::port)
              .equals(Optional.of(owner.uuid()));
      if (first) {
        known(NeighbourBands.LINKED_PORTS, other, ip, owner, network)
            .forEach(flow -> out.flow(network.ask(new DomainOf(other)), flow));
      }
    }
  }

  private static List<Match> nexthop(UUID logicalSwitch, Address ip, Reads network) {
    var here = Match.of(Field.DATAPATH, network.ask(new DatapathKey(logicalSwitch)));
    return MixedHops.to(ip, logicalSwitch, here, network);
  }

  private static void emitDesignated(UUID logicalSwitch, Reads network, Emission.Sink out) {
    network
        .ask(new Home(logicalSwitch))
        .ifPresent(
            home ->
                out.flow(
                    network.ask(new DomainOf(logicalSwitch)),
                    Flow.of(
                            Table.LOCATE_NETWORK,
                            LocateNetworkBands.DESIGNATED_CHASSIS,
                            Match.of(Field.DATAPATH, network.ask(new DatapathKey(logicalSwitch))),
                            load(Field.CHASSIS, network.ask(new ChassisKey(home))))
                        .then(Stage.TRANSMISSION)));
  }

  /** Emits the chassis of a port that is not on the designated chassis of its switch. */
  private static void emitElsewhere(
      SwitchAddress address, Topology.Port owner, Reads network, Emission.Sink out) {
    var logicalSwitch = address.logicalSwitch();
    var placed = network.ask(new WhereaboutsOf(owner.uuid())).placed();
    if (placed.isEmpty()) {
      return;
    }
    var at = placed.get().binding();
    if (network.ask(new AtHome(new Site(logicalSwitch, at.chassis())))) {
      return;
    }
    for (var match : nexthop(logicalSwitch, address.ip(), network)) {
      out.flow(
          network.ask(new DomainOf(logicalSwitch)),
          Flow.of(
                  Table.LOCATE_NETWORK,
                  LocateNetworkBands.PORTS_ELSEWHERE,
                  match,
                  load(Field.CHASSIS, at.chassisKey()))
              .then(Stage.TRANSMISSION));
    }
  }
}
