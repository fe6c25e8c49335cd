package io.heddle.feature.remote;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.l3.Passage;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.RoutingTables.LocateNetworkBands;
import io.heddle.framework.flow.RoutingTables.ToGatewayBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.SwitchInTables.FromRouterBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.RemoteOutBands;
import io.heddle.framework.pipeline.SwitchNeeds;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.ConnectedDatapaths.DomainOf;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Routing.PeerOf;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;

/**
 * Sends packets that leave a router by a gateway port to a gateway that speaks OVN's dialect. OVN's
 * gateway only translates their addresses: they arrive in the router, for the port "cr-NAME", and
 * have the MAC address of their next hop already. So the router's other hosts get the flows that
 * find it.
 *
 * <p>Only the gateway can ask for a next hop that is not known yet. Such packets go to it as frames
 * for the router's port, as they do with {@code redirect-type=bridged}, and it routes them again.
 * So do all packets of a port without {@code options:redirect-tnl-key}.
 */
public final class ToRemoteGateways implements Feature {
  private static final Match REDIRECTED = Match.ALL.and(Flag.REDIRECTED, true);

  /** The ports of routers with such a gateway, or with a peer on one, each mapped to itself. */
  private static final Relation<UUID, UUID> PORTS =
      new Relation<>(
          "PORTS_WITH_OVN_GATEWAYS",
          Domain.rowsWhile(Remotes.ALL, LogicalRouterPort.class),
          (uuid, network) -> isRemote(uuid, network) ? List.of(new Pair<>(uuid, uuid)) : List.of());

  /** Those of these ports whose next hops all hosts of the router find, by their switch. */
  private static final Relation<UUID, UUID> REDIRECTING =
      ofRedirecting(
          "REDIRECTING_PORTS",
          (to, network) -> new Pair<>(to.at().logicalSwitch(), to.port().uuid()));

  private static final List<Relation<?, ?>> EXPORTS =
      List.of(
          PORTS,
          REDIRECTING,
          Presence.DOMAIN_SWITCHES.part(
              ofRedirecting(
                  "SWITCHES_OF_REDIRECTING_PORTS",
                  (to, network) ->
                      new Pair<>(domain(to.port(), network), to.at().logicalSwitch()))),
          Presence.DOMAIN_LAYERS.part(
              ToRemoteGateways.<Layer, Layer>ofRedirecting(
                  "LAYERS_OF_REDIRECTING_PORTS",
                  (to, network) ->
                      new Pair<>(
                          domain(to.port(), network), new Layer.GatewayPort(to.port().uuid())))),
          SwitchNeeds.of(
              "NEEDS_OF_REDIRECTING_PORTS",
              Domain.keys(REDIRECTING),
              (uuid, network) -> Set.of(Need.REDIRECTED)));

  private static boolean isRemote(UUID port, Reads network) {
    var there = network.ask(new PeerOf(port)).map(RouterPort::uuid).orElse(port);
    return Remotes.among(network.ask(new PlaceOf(there)).chassis(network), network);
  }

  private static <K, V> Relation<K, V> ofRedirecting(
      String name, BiFunction<GatewayPort, Reads, Pair<K, V>> pair) {
    return new Relation<>(
        name,
        Domain.keys(PORTS),
        (uuid, network) ->
            GatewayPort.of(uuid, network).filter(to -> to.redirect().isPresent()).stream()
                .map(to -> pair.apply(to, network))
                .toList());
  }

  private static Layer domain(RouterPort port, Reads network) {
    return network.ask(new RouterDomain(port.router()));
  }

  @Override
  public List<Relation<?, ?>> exports() {
    return EXPORTS;
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(Remotes.ALL), (once, network, out) -> emit(out)),
        Rule.forEach(Domain.keys(REDIRECTING), ToRemoteGateways::emitSwitch),
        Rule.forEach(Domain.keys(PORTS), ToRemoteGateways::emitPort));
  }

  /** Takes packets out of the switch again after the search for their next hop. */
  private static void emit(Emission.Sink out) {
    out.flow(
        new Layer.Pipeline(),
        Flow.of(
                Table.FROM_ROUTER,
                FromRouterBands.REDIRECTED,
                REDIRECTED,
                // The next hop is known, so the controller has nothing to do.
                load(Field.PUNT, 0),
                load(Field.OUTPORT, ReservedPorts.NEXTHOP))
            .then(Stage.TRANSMISSION));
    out.flow(
        new Layer.Pipeline(),
        Flow.of(
                Table.LOCATE_NETWORK,
                LocateNetworkBands.REDIRECTED,
                REDIRECTED,
                Action.clear(Flag.REDIRECTED))
            .then(Stage.TRANSMISSION));
  }

  private static void emitSwitch(UUID logicalSwitch, Reads network, Emission.Sink out) {
    var here = Match.of(Field.DATAPATH, network.ask(new DatapathKey(logicalSwitch)));
    out.flow(
        network.ask(new DomainOf(logicalSwitch)),
        Flow.of(Table.FROM_ROUTER, FromRouterBands.OTHERS, here)
            .then(SwitchNeeds.entrance(logicalSwitch, network)));
  }

  private static void emitPort(UUID uuid, Reads network, Emission.Sink out) {
    GatewayPort.of(uuid, network).ifPresent(to -> emit(to, network, out));
    network
        .ask(new PeerOf(uuid))
        .ifPresent(
            peer -> {
              var port = network.ask(new RouterPortOf(uuid)).orElseThrow();
              out.flow(
                  domain(port, network),
                  sent(
                      RemoteOutBands.GATEWAYS,
                      new Passage(port).packets(),
                      port.key(),
                      load(Field.ETH_SRC, port.mac()),
                      load(Field.ETH_DST, peer.mac())));
            });
  }

  private static void emit(GatewayPort to, Reads network, Emission.Sink out) {
    var layer = domain(to.port(), network);
    out.flow(
        layer,
        sent(
            RemoteOutBands.GATEWAYS,
            to.leaving(),
            to.at().key(),
            load(Field.ETH_DST, to.port().mac())));
    if (to.redirect().isEmpty()) {
      return;
    }
    out.flow(
        layer,
        sent(
            RemoteOutBands.GATEWAYS.top(),
            to.leaving().and(REDIRECTED),
            to.redirect().getAsInt(),
            Action.ctClear(),
            load(Field.DATAPATH, to.port().datapath())));
    for (var gateway : to.remote(network)) {
      var packets =
          to.leaving()
              .and(Field.CHASSIS, network.ask(new ChassisKey(gateway)))
              .and(Flag.BY_GATEWAY, true);
      out.flow(
          layer,
          Flow.of(Table.TO_GATEWAY, ToGatewayBands.REDIRECTED, packets, Action.set(Flag.REDIRECTED))
              .then(Table.NEIGHBOUR));
    }
  }

  /** Packets have no input port, as after VXLAN: OVN drops those that leave by the same one. */
  private static Flow sent(Priority priority, Match packets, int outport, Action... changes) {
    var actions = new ArrayList<>(List.of(changes));
    actions.add(load(Field.INPORT, 0));
    actions.add(load(Field.OUTPORT, outport));
    return Flow.of(
            Table.REMOTE_OUT, priority, packets.and(Field.OUTPORT, ReservedPorts.NEXTHOP), actions)
        .then(Table.REMOTE_TUNNEL);
  }
}
