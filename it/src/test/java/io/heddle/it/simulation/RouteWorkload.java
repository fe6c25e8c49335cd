package io.heddle.it.simulation;

import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouter;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/** A second router begins and ends learning, so that the leader writes routes during faults. */
final class RouteWorkload implements Workload {
  @Override
  public void change(RandomGenerator random) {}

  @Override
  public List<String> lacking(Snapshot rows) {
    var learns =
        rows.byName(LogicalRouter.class, "learner")
            .orElseThrow()
            .getOptionsOrThrow("dynamic-routing");
    return Workload.expect(
        "the next hops of the second router",
        learns.equals("true") ? RouteInvariant.nextHops(rows, Tenant.ROUTER) : Set.of(),
        RouteInvariant.nextHops(rows, "learner"));
  }
}
