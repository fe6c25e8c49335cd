package io.heddle.northbound.migration.follower;

import io.heddle.v1.LogicalRouter;
import java.util.Set;

/** Records what Heddle needs to find the connection tracking zones of OVN's routers on a host. */
final class RouterZones extends WholeStep {
  private final OvnNetwork network;

  RouterZones(OvnNetwork network) {
    super(Set.of(OvnNetwork.DATAPATH, OvnNetwork.LOGICAL_FLOW), Set.of(LogicalRouter.class));
    this.network = network;
  }

  @Override
  void compareAll(Round round) {
    var next = round.migration().toBuilder().clearRouterDatapaths();
    for (var router : round.snapshot().rows(LogicalRouter.class).keySet()) {
      network
          .datapath(router)
          .ifPresent(
              datapath -> next.putRouterDatapaths(datapath.uuid().toString(), router.toString()));
    }
    round.replace(
        next.setCommonZone(!network.southbound().rows(OvnNetwork.LOGICAL_FLOW).isEmpty()).build());
  }
}
