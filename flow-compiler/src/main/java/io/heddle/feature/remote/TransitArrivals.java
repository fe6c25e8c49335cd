package io.heddle.feature.remote;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.neighbour.NeighbourReply;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.RemoteInBands;
import io.heddle.framework.flow.ArrivalTables.TunnelInBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.SwitchNeeds;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.SwitchAddress;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Routing.Attachment;
import io.heddle.framework.topology.Routing.PeerOf;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.net.Address;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Packets that another zone has routed to a port of a transit router in this one, and its requests
 * for the next hops there.
 */
final class TransitArrivals {
  /** The ports of transit routers that are not remote, with their router. */
  static final Relation<UUID, UUID> LOCAL_PORTS =
      Relation.toSubjects(
          "LOCAL_TRANSIT_PORTS",
          Domain.keys(TransitRouters.REMOTE_PORTS),
          (router, network) ->
              network.index(LogicalRouterPort.class, "logical_router", router.toString()).stream()
                  .filter(
                      port -> !network.related(TransitRouters.REMOTE_PORTS, router).contains(port))
                  .filter(port -> network.ask(new RouterPortOf(port)).isPresent()));

  /** Any host of the router may get frames for the switch behind a port without a gateway. */
  static final Relation<Layer, UUID> SWITCHES =
      Presence.DOMAIN_SWITCHES.part(
          new Relation<>(
              "SWITCHES_OF_TRANSIT_ROUTERS", Domain.keys(LOCAL_PORTS), TransitArrivals::switches));

  private TransitArrivals() {}

  private static List<Pair<Layer, UUID>> switches(UUID uuid, Reads network) {
    var port = network.ask(new RouterPortOf(uuid)).orElseThrow();
    return attached(port, network)
        .filter(at -> network.ask(new PlaceOf(uuid)).everywhere())
        .map(at -> new Pair<>(network.ask(new RouterDomain(port.router())), at.logicalSwitch()))
        .stream()
        .toList();
  }

  private static Optional<Port> attached(RouterPort port, Reads network) {
    return network
        .ask(new Attachment(port.name()))
        .filter(at -> port.peer().isEmpty())
        .flatMap(at -> network.ask(new PortOf(at)));
  }

  static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var port = network.ask(new RouterPortOf(uuid)).orElseThrow();
    var flows = new ArrayList<Flow>();
    network.ask(new PeerOf(uuid)).ifPresent(peer -> flows.addAll(toPeer(port, peer)));
    attached(port, network).ifPresent(at -> flows.addAll(toSwitch(port, at, network)));
    var layer = network.ask(new RouterDomain(port.router()));
    flows.forEach(flow -> out.flow(layer, flow));
    GatewayPort.of(uuid, network).ifPresent(to -> FromRemoteHosts.emitTransit(to, network, out));
  }

  /** The peer is the next hop of all packets, as within a zone. */
  private static List<Flow> toPeer(RouterPort port, RouterPort peer) {
    var flows = new ArrayList<Flow>();
    for (var family : Family.values()) {
      flows.add(answer(port, family.address(Bits.ZERO), 0, peer.mac()));
      flows.add(
          Flow.of(
                  Table.TUNNEL_IN,
                  TunnelInBands.TRANSIT,
                  family.of(arrived(port)),
                  clear(Flag.FROM_TUNNEL),
                  Action.mayReturn())
              .then(Stage.ROUTER_EGRESS));
    }
    return flows;
  }

  private static List<Flow> toSwitch(RouterPort port, Port at, Reads network) {
    var flows = new ArrayList<Flow>();
    var in = at.logicalSwitch();
    network.index(LogicalSwitchPort.class, "logical_switch", in.toString()).stream()
        .sorted()
        .flatMap(uuid -> network.ask(new Addressing.AddressesOf(uuid)).held().stream())
        .flatMap(held -> held.ips().stream())
        .distinct()
        .forEach(
            ip ->
                Addressing.owner(network, Addressing.PORTS_WITH_IP, new SwitchAddress(in, ip))
                    .map(owner -> Addressing.mac(network, owner, ip))
                    .ifPresent(mac -> flows.add(answer(port, ip, ip.bits(), mac))));
    if (network.ask(new PlaceOf(port.uuid())).everywhere()) {
      flows.add(
          Flow.of(Table.TUNNEL_IN, TunnelInBands.TRANSIT, arrived(port), FromRemoteHosts.into(at))
              .then(SwitchNeeds.afterRouters(in, network)));
    }
    return flows;
  }

  private static Match arrived(RouterPort port) {
    return Match.of(Field.DATAPATH, port.datapath()).and(Field.OUTPORT, port.key());
  }

  /** The controller answers, because the kernel cannot write neighbour advertisements. */
  private static Flow answer(RouterPort port, Address ip, int length, long mac) {
    var questions =
        new NeighbourReply(port.datapath(), port.key(), mac, true).questions(ip, length);
    return Flow.of(
        Table.REMOTE_IN,
        RemoteInBands.QUESTIONS,
        questions.and(Field.OUTPORT, port.key()),
        load(Field.ETH_DST, mac),
        Action.punt(Punt.TRANSIT_QUESTION, Meter.share(port.datapath(), port.key())));
  }
}
