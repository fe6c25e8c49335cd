package io.heddle.feature.l3;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RouterInTables.RouterPortBands;
import io.heddle.framework.flow.RoutingTables.ActiveGatewayBands;
import io.heddle.framework.flow.RoutingTables.NeighbourBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.TunnelErrorBands;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Routing.Attachment;
import io.heddle.framework.topology.Routing.PeerOf;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import java.util.Optional;
import java.util.UUID;

/**
 * Links between two routers ({@code peer}). A packet crosses a link on the chassis where it is,
 * unless a router at one end is on one chassis and translates addresses. Packets enter such a
 * router on its chassis, and pass the tables of gateways when they leave it.
 */
public final class PeerLinks {
  private PeerLinks() {}

  /** The chassis that translates packets at a port with a peer, if there is one. */
  public record GatewayOf(UUID routerPort) implements Query<Optional<UUID>> {
    @Override
    public Optional<UUID> answer(Reads network) {
      return network
          .ask(new PeerOf(routerPort))
          .flatMap(peer -> network.ask(new RouterPortOf(routerPort)))
          .filter(port -> network.ask(new Translates(port.router())))
          .flatMap(
              port -> network.ask(new PlaceOf(routerPort)).chassis(network).stream().findFirst());
    }
  }

  /** A chassis has the flows of a router only if the router has a port in a switch. */
  private record Translates(UUID router) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network.get(LogicalRouter.class, router).orElseThrow().getNatZone() != 0
          && GatewayChoice.ofRouter(router, network).isPresent()
          && network.index(LogicalRouterPort.class, "logical_router", router.toString()).stream()
              .flatMap(port -> network.ask(new RouterPortOf(port)).stream())
              .anyMatch(port -> network.ask(new Attachment(port.name())).isPresent());
    }
  }

  /**
   * Emits the way from a port to its peer.
   *
   * @param table where packets leave the router
   * @param layer that of the router
   */
  static void emit(
      RouterPort port,
      RouterPort peer,
      Table table,
      Layer layer,
      Reads network,
      Emission.Sink out) {
    var router = Match.of(Field.DATAPATH, port.datapath());
    var leaving = router.and(Field.OUTPORT, port.key());
    var here = network.ask(new GatewayOf(port.uuid()));
    var there = network.ask(new GatewayOf(peer.uuid()));
    if (here.isEmpty() && there.isEmpty()) {
      out.flow(
          layer, Flow.of(table, RouterPortBands.PORTS, leaving, RouterEntrance.by(peer, network)));
      return;
    }
    var passage = new Passage(port);
    var packets = passage.packets();
    out.flow(
        layer,
        Flow.of(table, RouterPortBands.PORTS, leaving, passage.begin()).then(Stage.NEXT_HOP));
    if (here.isPresent()) {
      out.flow(
          new Layer.Host(here.get()),
          Flow.of(Table.ACTIVE_GATEWAY, ActiveGatewayBands.GATEWAYS, packets).then(Table.GATEWAY));
    }
    out.flow(there.<Layer>map(Layer.Host::new).orElse(layer), passage.end(peer, network));
    if (there.isEmpty()) {
      return;
    }
    for (var family : Family.values()) {
      var actions = Passage.to(there.get(), family, network);
      out.flow(
          layer,
          Flow.of(Table.NEIGHBOUR, NeighbourBands.PASSAGES, family.of(packets), actions)
              .then(Stage.TRANSMISSION));
    }
    out.flow(
        layer,
        Flow.of(Table.TUNNEL_ERROR, TunnelErrorBands.PORTS, router.and(Field.INPORT, port.key()))
            .then(Stage.ROUTER_ERRORS));
  }
}
