package io.heddle.feature.l3;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.flow.Field;
import io.heddle.flow.Flag;
import io.heddle.flow.Flow;
import io.heddle.flow.Match;
import io.heddle.flow.RouterInTables.RouterOwnBands;
import io.heddle.flow.Table;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.plan.Coverage;
import io.heddle.plan.Emission;
import io.heddle.plan.Feature;
import io.heddle.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.topology.Routing;
import io.heddle.v1.LogicalRouterPort;
import java.util.List;
import java.util.UUID;

/**
 * A router with a gateway drops packets for closed ports of its addresses without an answer, as in
 * OVN. Otherwise each scan from outside would reach the controller. Services without back ends
 * still refuse their clients.
 */
public final class SilentGateways implements Feature {
  /** The ports of each router for which rows name a gateway. */
  private static final Relation<UUID, UUID> PORTS =
      new Relation<>(
          "SILENT_GATEWAY_PORTS",
          LogicalRouterPort.class,
          (uuid, network) -> {
            var row = network.get(LogicalRouterPort.class, uuid).orElseThrow();
            return GatewayChoice.namesGateways(uuid, row, network)
                ? List.of(new Relation.Pair<>(UUID.fromString(row.getLogicalRouter()), uuid))
                : List.of();
          });

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(PORTS);
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(Rule.forEach(Domain.keys(PORTS), SilentGateways::emit));
  }

  private static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var router = network.ask(new Routing.RouterOf(uuid));
    if (router.enabled()) {
      var packets = Match.of(Field.DATAPATH, router.datapath()).and(Flag.NO_BACK_END, false);
      out.flow(
          network.ask(new RouterDomain(uuid)),
          Flow.of(Table.ROUTER_IN_OWN, RouterOwnBands.SILENT_GATEWAYS, packets));
    }
  }
}
