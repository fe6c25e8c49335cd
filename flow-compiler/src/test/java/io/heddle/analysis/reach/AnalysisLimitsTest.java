package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.analysis.reach.sets.AnalysisLimits;
import io.heddle.model.Eventually;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.GuardResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Commits while the analysis is slow or reaches its time limit. */
class AnalysisLimitsTest extends GuardedNetwork {
  private static final String CLOSED = "rule=never-reaches from=outside to=group:db";

  private final CompletableFuture<Void> resume = new CompletableFuture<>();

  @AfterEach
  void resume() {
    resume.complete(null);
  }

  /** A change with enough work that the analysis looks at its clock. */
  private void addRules() {
    for (int i = 1; i <= 100; i++) {
      scene.perform(
          "row Acl port_groups=db direction=to-lport action=drop priority=%d match=ip4.src==192.0.2.%d&&tcp.dst>%d"
              .formatted(1000 + i, i, i));
    }
  }

  private List<String> objecting(Snapshot before) {
    return analyzer
        .objections(before, store.snapshot())
        .orTimeout(Eventually.PATIENCE.toSeconds(), TimeUnit.SECONDS)
        .join()
        .stream()
        .map(result -> result.getGuard() + ": " + result.getReason())
        .toList();
  }

  @Test
  void allGuardsObjectWhileTheAnalysisIsBeyondItsLimit() {
    scene.perform("row Guard name=open rule=never-reaches from=group:web to=port:app1");
    holds(CLOSED);
    var before = store.snapshot();
    time = limit -> Duration.ZERO;
    addRules();
    scene.perform("row Guard name=new " + CLOSED);
    var late =
        ": the analysis has reached its time limit, so the commit is unchecked; make the change or the network smaller, delete the guard, or set its action to warn";
    var all = List.of("g" + late, "new" + late, "open" + late);
    assertEquals(all, objecting(before));

    before = store.snapshot();
    scene.perform("switch unrelated");
    assertEquals(all, objecting(before), "also if no guard was decided before");
    before = store.snapshot();
    scene.perform("set Guard g action=warn");
    assertEquals(
        List.of(false, true, true),
        analyzer.objections(before, store.snapshot()).join().stream()
            .map(GuardResult::getRefuses)
            .toList());
  }

  @Test
  void aCommitDoesNotWaitLongForWarnings() {
    holds(CLOSED + " action=warn");
    var before = store.snapshot();
    time =
        limit -> {
          if (!limit.equals(AnalysisLimits.WARNING_TIME)) {
            resume.join();
          }
          return Duration.ofMillis(10);
        };
    scene.perform("switch unrelated");
    assertEquals(List.of("g: the commit did not wait for the analysis"), objecting(before));
  }

  @Test
  void aPlanNeitherDelaysChecksNorCostsThemTheirModel() {
    holds(CLOSED);
    long work = analyzer.queriesRun();
    var before = store.snapshot();
    addRules();
    var started = new CompletableFuture<Void>();
    time =
        limit -> {
          started.complete(null);
          resume.join();
          return Duration.ZERO;
        };
    var plan = analyzer.compare(before, store.snapshot());
    started.join();
    time = limit -> Eventually.NEVER;
    assertEquals(List.of(), objecting(before));
    resume();
    assertTrue(plan.join().getTruncated());
    assertTrue(analyzer.queriesRun() > work);
  }
}
