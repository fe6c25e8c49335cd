package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.analysis.reach.network.AnalysisLimits;
import io.heddle.model.progress.Progress;
import io.heddle.model.store.Edit;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.LogicalSwitch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The model for plans is built in the background. */
class WarmUpTest extends GuardedNetwork {
  @Test
  void itWaitsForTheHostsAndThenSavesTheFirstPlanItsWork() throws Exception {
    for (int i = 0; i < 25; i++) {
      scene.perform("switch s" + i);
      scene.perform("port p%1$d on s%1$d at hv1 addresses \"0a:01 10.1.%1$d.2\"".formatted(i));
    }
    var progress = new Progress();
    var host = UUID.randomUUID();
    long revision = store.snapshot().revision();
    progress.compiled(revision);
    progress.divided(1, Set.of(), Set.of(host), Set.of());
    progress.configuring(Map.of(), revision);
    try (var warmUp = new WarmUp(store, progress, analyzer, Duration.ofMillis(10))) {
      assertThrows(TimeoutException.class, () -> warmUp.finished().get(200, TimeUnit.MILLISECONDS));
      assertEquals(0, analyzer.queriesOfPlans());
      progress.installed(host, revision);
      warmUp.finished().get(2, TimeUnit.MINUTES);
    }
    long prepared = analyzer.queriesOfPlans();
    assertEquals(List.of(), sentences("set LogicalSwitch s1 external_ids.owner=me"));
    long plan = analyzer.queriesOfPlans() - prepared;
    assertTrue(plan < prepared / 10, () -> plan + " after " + prepared);
  }

  @Test
  void aVeryLargeNetworkGetsNoModelBeforeItsFirstPlan() throws Exception {
    var switches =
        IntStream.rangeClosed(0, AnalysisLimits.WARM_UP_SWITCHES)
            .mapToObj(i -> Edit.put(LogicalSwitch.newBuilder().setName("many" + i).build()));
    store.commit(Edit.transaction(switches.toList())).join();
    var progress = new Progress();
    progress.compiled(store.snapshot().revision());
    progress.divided(1, Set.of(), Set.of(), Set.of());
    try (var warmUp = new WarmUp(store, progress, analyzer, Duration.ofMillis(10))) {
      warmUp.finished().get(2, TimeUnit.MINUTES);
    }
    assertEquals(0, analyzer.queriesOfPlans());
  }

  @Test
  void theModelStaysWithoutPlansAndGuards() {
    var clock = new VirtualTime(1);
    try (var idle = new Analyzer(clock.process())) {
      var prepared = idle.prepare(store.snapshot(), Integer.MAX_VALUE);
      assertTrue(clock.runUntil(prepared::isDone, Duration.ofMinutes(1)));
      long built = idle.queriesOfPlans();
      assertTrue(built > 0);
      clock.runFor(AnalysisLimits.IDLE.multipliedBy(3));
      assertEquals(built, idle.queriesOfPlans());
    }
  }
}
