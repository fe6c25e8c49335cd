package io.heddle.compiler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.feature.Features;
import io.heddle.model.MemoryStore;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.store.Edit;
import io.heddle.packets.TestScene;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.BgpRoute;
import io.heddle.v1.Operation;
import io.heddle.v1.PlannedRoutes;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A plan names the networks that peers would gain or lose. */
class PlannedRoutesTest {
  private static Operation route(int id, String prefix, String nextHop) {
    var row = BgpRoute.newBuilder().setLogicalRouter("r").setIpPrefix(prefix).addNexthops(nextHop);
    return Edit.put(new UUID(1, id), row.build());
  }

  @Test
  void aNetworkIsWithdrawnWithItsLastRoute() {
    var store = new MemoryStore();
    var scene = new TestScene(store, TestScene.Witness.NOBODY);
    scene.perform("row BgpPeer name=spine address=192.0.2.254 local_as=65000");
    scene.perform("row LogicalRouter name=r options.dynamic-routing=true");
    var first =
        List.of(
            route(1, "10.1.0.0/16", "192.0.2.1"),
            route(2, "10.1.0.0/16", "192.0.2.2"),
            route(3, "10.3.0.0/16", "192.0.2.1"));
    store.commit(Edit.transaction(first)).join();
    var change =
        List.of(route(1, "10.2.0.0/16", "192.0.2.1"), route(3, "10.2.0.0/16", "192.0.2.3"));

    try (var compiler =
        new CompileLoop(
            store,
            Features.ALL,
            new Progress(),
            new Problems(),
            new Announcements(),
            Scheduler.system())) {
      assertEquals(
          PlannedRoutes.newBuilder()
              .setAnnounced(1)
              .addFirstAnnounced("10.2.0.0/16")
              .setWithdrawn(1)
              .addFirstWithdrawn("10.3.0.0/16")
              .build(),
          new Reach(compiler)
              .forecast(Edit.transaction(change), store.snapshot().revision())
              .join()
              .routes());
    }
  }
}
