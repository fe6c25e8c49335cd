package io.heddle.feature.l3;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.set;

import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RouterInTables.RouterOwnBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.v1.LogicalRouterPort;
import java.util.List;
import java.util.UUID;

/**
 * A router with a gateway drops packets for closed ports of its addresses without an answer, as in
 * OVN. Otherwise each scan from outside would reach the controller. Services without back ends
 * still refuse their clients.
 */
public final class SilentGateways implements Feature {
  /** The routers for whose ports rows name a gateway, as keys. */
  private static final Relation<UUID, Boolean> ROUTERS =
      new Relation<>(
          "SILENT_ROUTERS",
          LogicalRouterPort.class,
          (uuid, network) -> {
            var row = network.get(LogicalRouterPort.class, uuid).orElseThrow();
            return GatewayChoice.namesGateways(uuid, row, network)
                ? List.of(new Relation.Pair<>(UUID.fromString(row.getLogicalRouter()), true))
                : List.of();
          });

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(ROUTERS);
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(Rule.fixed(SilentGateways::emit));
  }

  /** The action for packets that enter a router. */
  static Action mark(UUID router, Reads network) {
    return network.related(ROUTERS, router).isEmpty()
        ? clear(Flag.SILENT_ROUTER)
        : set(Flag.SILENT_ROUTER);
  }

  private static void emit(Emission.Sink out) {
    var packets = Match.ALL.and(Flag.SILENT_ROUTER, true);
    out.flow(
        new Layer.Pipeline(),
        Flow.of(Table.ROUTER_IN_OWN, RouterOwnBands.SILENT_GATEWAYS, packets));
  }
}
