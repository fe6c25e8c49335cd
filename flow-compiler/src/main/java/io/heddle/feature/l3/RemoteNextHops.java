package io.heddle.feature.l3;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.fabric.NextHopMacs;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.l3.Routes.HopIpv6;
import io.heddle.framework.flow.ArrivalTables.TunnelInBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.RoutingTables.NeighbourBands;
import io.heddle.framework.flow.RoutingTables.ToGatewayBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.MixedHops;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Topology.Port;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Flows for packets whose IPv6 next hop another chassis has to resolve. The address does not fit
 * into a MAC address, so the destination MAC contains the key of a route or policy with this next
 * hop.
 */
public final class RemoteNextHops implements Feature {

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(Routes.HOPS_IPV6), RemoteNextHops::emitOfRoutes),
        Rule.forEach(Domain.keys(Policies.HOPS_IPV6), RemoteNextHops::emitOfPolicies),
        Rule.forEach(Domain.keys(LearnedRoutes.HOPS_IPV6), RemoteNextHops::emitOfLearned));
  }

  private static void emitOfRoutes(HopIpv6 hop, Reads network, Emission.Sink out) {
    emit(hop, least(hop, Routes.HOPS_IPV6, network), network, out);
  }

  private static void emitOfPolicies(HopIpv6 hop, Reads network, Emission.Sink out) {
    if (network.related(Routes.HOPS_IPV6, hop).isEmpty()) {
      emit(hop, least(hop, Policies.HOPS_IPV6, network), network, out);
    }
  }

  private static void emitOfLearned(HopIpv6 hop, Reads network, Emission.Sink out) {
    if (network.related(Routes.HOPS_IPV6, hop).isEmpty()
        && network.related(Policies.HOPS_IPV6, hop).isEmpty()) {
      emit(hop, least(hop, LearnedRoutes.HOPS_IPV6, network), network, out);
    }
  }

  private static int least(HopIpv6 hop, Relation<HopIpv6, Integer> keys, Reads network) {
    return network.related(keys, hop).stream().min(Comparator.naturalOrder()).orElseThrow();
  }

  private static void emit(HopIpv6 hop, int key, Reads network, Emission.Sink out) {
    var port = network.ask(new RouterPortOf(hop.routerPort())).orElseThrow();
    var attached =
        port.peer().isEmpty() ? Routing.attached(port.name(), network) : Optional.<Port>empty();
    if (attached.isEmpty()) {
      return;
    }
    var here = Match.of(Field.DATAPATH, attached.get().datapath());
    long mac = NextHopMacs.IPV6 | key;
    out.flow(
        network.ask(new RouterDomain(port.router())),
        Flow.of(
                Table.NEIGHBOUR,
                NeighbourBands.NAMED_NEXT_HOPS,
                MixedHops.to(
                    hop.nexthop(), hop.packets(), here.and(Field.INPORT, attached.get().key())),
                NextHopMacs.search(key))
            .then(Table.LOCATE_NETWORK));
    // The other flows tell routers apart by their MAC addresses, so only the owner has them.
    var claimed = new Addressing.Mac(attached.get().logicalSwitch(), port.mac());
    if (Addressing.owner(network, Addressing.PORTS_WITH_MAC, claimed)
        .filter(owner -> owner.router() && !owner.equals(attached.get()))
        .isPresent()) {
      return;
    }
    if (!network.ask(new PlaceOf(hop.routerPort())).list().isEmpty(network)) {
      var leaving =
          MixedHops.to(hop.nexthop(), hop.packets(), here.and(Field.ETH_SRC, port.mac()))
              .and(Flag.BY_GATEWAY, true);
      out.flow(
          network.ask(new RouterDomain(port.router())),
          Flow.of(
                  Table.TO_GATEWAY,
                  ToGatewayBands.NAMED_NEXT_HOPS,
                  leaving,
                  NextHopMacs.search(key))
              .then(Stage.TRANSMISSION));
    }
    var arrived = new ArrayList<>(MixedHops.set(hop.nexthop(), hop.packets()));
    arrived.add(NextHopMacs.MAY_RETURN);
    out.flow(
        new Layer.Datapath(attached.get().logicalSwitch()),
        Flow.of(
                Table.TUNNEL_IN,
                TunnelInBands.NAMED_NEXT_HOPS,
                hop.packets()
                    .of(here)
                    .and(Field.ETH_SRC, port.mac())
                    .and(Field.ETH_DST, mac)
                    .and(Field.OUTPORT, ReservedPorts.NEXTHOP),
                arrived)
            .then(Stage.NEXT_HOP));
  }
}
