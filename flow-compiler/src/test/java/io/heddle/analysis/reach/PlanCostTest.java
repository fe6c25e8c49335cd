package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.analysis.reach.network.AccessModel.Purpose;
import io.heddle.analysis.reach.network.Packets;
import io.heddle.compiler.Tenants;
import io.heddle.model.MemoryStore;
import io.heddle.model.Work;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.v1.Operation;
import java.util.List;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** A plan follows the packets of one tenant, which stands for all that look alike. */
class PlanCostTest {
  @Test
  void thePlanOfARuleGrowsWithTheTenantsNotWithTheirSquare() {
    long few = cost(8).bytes();
    long many = cost(32).bytes();
    assertTrue(many < 5 * few, many + " bytes instead of " + few);
  }

  @Test
  void aFurtherTenantTakesNoWalk() {
    long each = (cost(40).operations() - cost(8).operations()) / 32;
    assertTrue(each < 100, each + " operations for each tenant");
  }

  /**
   * @param operations on sets of packets
   */
  private record Cost(long bytes, long operations) {}

  /** Returns the work of a plan after the first one. */
  private static Cost cost(int tenants) {
    var store = new MemoryStore();
    commit(store, Tenants.cloud(0));
    for (int t = 0; t < tenants; t++) {
      commit(store, Tenants.unbound(t, false, 1));
    }
    var model = UntimedAnalysis.model();
    var work = new Work();
    LongSupplier operations =
        () ->
            model.answer(
                Purpose.OTHER, now -> now.read(store.snapshot(), Packets::space).operations());
    long earlier = 0;
    for (int t = 0; t < 2; t++) {
      earlier = operations.getAsLong();
      var before = store.snapshot();
      var match = "outport == @g" + t + " && tcp.dst == 5432";
      commit(store, List.of(Tenants.rule("g" + t, "to-lport", 1002, match, "allow-related")));
      work.take();
      var report =
          work.of(
              () ->
                  model.answer(
                      Purpose.PLAN,
                      now -> AccessDifference.between(now, before, store.snapshot())));
      assertTrue(report.getChangesCount() > 0, report::toString);
    }
    return new Cost(work.take(), operations.getAsLong() - earlier);
  }

  private static void commit(MemoryStore store, List<Operation> rows) {
    assertInstanceOf(Outcome.Committed.class, store.commit(Edit.observation(rows)).join());
  }
}
