package io.heddle.openflow.update;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Iterables;
import io.heddle.compiler.LargeNetworks;
import io.heddle.compiler.TestNetwork;
import io.heddle.model.store.Edit;
import io.heddle.plan.Plans.PlanChange;
import io.heddle.plan.Unit;
import io.heddle.plan.UnitKey;
import io.heddle.v1.Chassis;
import io.heddle.v1.LoadBalancer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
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
   * @param searched units that are searched for the conntrack zones of these connections
   */
  private record Cost(long queries, int flows, int ended, int searched) {}

  private static Cost ofChange(int services) {
    var world = LargeNetworks.services(services, SWITCHES, 2);
    var chassis = world.uuid(Chassis.class, "hv0");
    var row = LoadBalancer.newBuilder().putOptions("ct_flush", "true").build();
    world.commit(Edit.update(world.uuid(LoadBalancer.class, "lb0"), row, "options"));
    var reconciler = new Reconciler();
    var plan = world.network().plan(chassis).toList();
    reconciler.plan(new PlanChange(1, true, plan, List.of()));
    reconciler.resync(new FlowDump(), new Meters(), ZoneUses.NONE);
    long before = world.network().queriesRun();
    reconciler.plan(changed(world, chassis));
    long queries = world.network().queriesRun() - before;
    var bundle = reconciler.next();
    int searched = Iterables.size(reconciler.zoned());
    return new Cost(queries, bundle.count(), bundle.ended().size(), searched);
  }

  /** Changes one of two back ends, and returns what that changes for a chassis. */
  private static PlanChange changed(TestNetwork world, UUID chassis) {
    var row = LoadBalancer.newBuilder().putVips("172.16.0.1:80", "10.0.0.2:80,10.0.0.4:80").build();
    var step = world.commit(Edit.update(world.uuid(LoadBalancer.class, "lb0"), row, "vips"));
    var set = new ArrayList<Unit>();
    var removed = new ArrayList<UnitKey>();
    for (var layer : world.network().layers(chassis)) {
      if (step.units().containsKey(layer)) {
        set.addAll(step.units().get(layer).set());
        removed.addAll(step.units().get(layer).removed());
      }
    }
    return new PlanChange(2, false, set, removed);
  }

  @Test
  void itCostsTheSameBesideManyServices() {
    var few = ofChange(1_000);
    assertEquals(1, few.ended());
    assertEquals(few, ofChange(10_000));
  }
}
