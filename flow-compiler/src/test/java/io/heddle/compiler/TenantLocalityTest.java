package io.heddle.compiler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import io.heddle.model.Depth;
import io.heddle.model.Work;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.state.Change;
import io.heddle.model.store.Edit;
import io.heddle.v1.Operation;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compiling a tenant costs the same whatever the number of other {@link Tenants}. */
class TenantLocalityTest {
  /** Enough tenants to use most batches of a gateway's announcements, which one flow lists. */
  private static final int FEW = 100;

  private static final int MANY = Depth.choose(170, 280);

  /** The flow of one such batch grows by one frame for every 64 tenants. */
  private static final int BYTES_PER_OTHER_TENANT = 1_500;

  private final TestNetwork world = new TestNetwork();

  private record Cost(long queries, long adding, long deleting) {}

  @Test
  void aTenantCostsTheSameInALargerCloud() {
    world.commit(Edit.observation(Tenants.cloud(2)));
    world.observe(Tenants.connect("hv0"));
    addTenants(0, FEW);
    var small = costOfOneMore();
    addTenants(FEW, MANY);
    var large = costOfOneMore();
    long slack = (long) BYTES_PER_OTHER_TENANT * (MANY - FEW);
    assertEquals(small.queries(), large.queries());
    assertTrue(large.adding() <= small.adding() + slack, small + " and " + large);
    assertTrue(large.deleting() <= small.deleting() + slack, small + " and " + large);
  }

  private static List<Operation> tenant(int number) {
    return Tenants.tenant(number, number % 2 == 0, "hv0", "hv1");
  }

  private void addTenants(int first, int end) {
    world.commit(
        Edit.observation(
            IntStream.range(first, end).boxed().flatMap(t -> tenant(t).stream()).toList()));
  }

  /** The least of several repetitions, because the first ones load classes and grow tables. */
  private Cost costOfOneMore() {
    var before = world.snapshot();
    var added = StateMachine.apply(before, Edit.observation(tenant(1_000)));
    var undo = Lists.reverse(added.changes()).stream().map(Change::inverse).toList();
    var network = world.network();
    var work = new Work();
    var least = new Cost(0, Long.MAX_VALUE, Long.MAX_VALUE);
    for (int round = 0; round < 3; round++) {
      long queries = network.queriesRun();
      work.run(() -> network.update(added.snapshot(), added.changes()));
      long adding = work.take();
      work.run(() -> network.update(before, undo));
      least =
          new Cost(
              network.queriesRun() - queries,
              Math.min(least.adding(), adding),
              Math.min(least.deleting(), work.take()));
    }
    assertTrue(least.queries() > 0, added.outcome()::toString);
    return least;
  }
}
