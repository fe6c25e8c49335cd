package io.heddle.openflow.update;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Iterables;
import io.heddle.compiler.FollowedNetwork;
import io.heddle.compiler.LargeNetworks;
import io.heddle.model.Depth;
import io.heddle.model.store.Edit;
import io.heddle.v1.LoadBalancer;
import org.junit.jupiter.api.Test;

/**
 * A changed back end costs the same, however many services there are: few queries are run and few
 * flows sent. The connections with the back end before end, for which only the flows of ports and
 * switches are searched.
 */
class ChangedServiceTest {
  private static final int SWITCHES = 20;

  /**
   * The cost of a changed back end for one switch.
   *
   * @param queries queries that the compiler runs
   * @param flows deleted and added flows
   * @param ended back ends whose connections end
   * @param searched flows that are searched for the conntrack zones of these connections
   */
  private record Cost(long queries, int flows, int ended, int searched) {}

  private static Cost ofChange(int services) {
    var world = LargeNetworks.services(services, SWITCHES, 2);
    var row = LoadBalancer.newBuilder().putOptions("ct_flush", "true").build();
    world.commit(Edit.update(world.uuid(LoadBalancer.class, "lb0"), row, "options"));
    var reconciler = new Reconciler();
    var followed = new FollowedNetwork(world);
    followed.follow("hv0", reconciler.plan()::take);
    reconciler.resync(new FlowDump(), new Meters(), ZoneUses.NONE);
    long before = world.network().queriesRun();
    var other =
        LoadBalancer.newBuilder().putVips("172.16.0.1:80", "10.0.0.2:80,10.0.0.4:80").build();
    followed.commit(Edit.update(world.uuid(LoadBalancer.class, "lb0"), other, "vips"));
    long queries = world.network().queriesRun() - before;
    var bundle = reconciler.next();
    int searched = Iterables.size(reconciler.plan().zoned());
    return new Cost(queries, bundle.count(), bundle.ended().size(), searched);
  }

  @Test
  void itCostsTheSameBesideManyServices() {
    var few = ofChange(Depth.choose(100, 1_000));
    assertEquals(1, few.ended());
    assertEquals(few, ofChange(Depth.choose(500, 10_000)));
  }
}
