package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Comparators;
import io.heddle.analysis.reach.network.AccessModel.Purpose;
import io.heddle.analysis.reach.sets.AnalysisLimits;
import io.heddle.model.Eventually;
import io.heddle.model.problem.Problems;
import io.heddle.model.store.Edit;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.AddressSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The first plan builds the model for plans, and guards build only that for checks. */
class FirstPlanTest extends GuardedNetwork {
  private static final String GUARD = "row Guard name=g rule=never-reaches from=any to=group:db";
  private static final String NOTE = "set LogicalSwitch front external_ids.owner=";

  @Test
  void eachModelIsBuiltOnceByItsFirstUse() {
    try (var unused = new GuardWatch(store, analyzer, new Problems())) {
      scene.perform(SQL);
      assertEquals(0, analyzer.queriesRun());
      assertEquals(0, analyzer.queriesOfPlans());
    }
    assertEquals(List.of(), sentences(NOTE + "me"));
    long first = analyzer.queriesOfPlans();
    assertEquals(List.of(), sentences(NOTE + "you"));
    long second = analyzer.queriesOfPlans() - first;
    assertTrue(second < first / 4, second + " after " + first);
    assertEquals(0, analyzer.queriesRun());
  }

  /** Each member has a watch, so this also holds for a member that becomes the leader. */
  @Test
  void guardsAtTheStartBuildTheirModelBeforeTheFirstCommit() {
    scene.perform(GUARD);
    try (var unused = new GuardWatch(store, analyzer, new Problems())) {
      assertTrue(analyzer.queriesRun() > 0);
    }
    long built = analyzer.queriesRun();
    var before = store.snapshot();
    scene.perform(NOTE + "me");
    assertEquals(List.of(), analyzer.objections(before, store.snapshot()).join());
    long check = analyzer.queriesRun() - built;
    assertTrue(check < built / 4, check + " after " + built);
    assertEquals(0, analyzer.queriesOfPlans());
  }

  @Test
  void aPlanIsAFirstOneAgainAfterTheNetworkHasDoubled() {
    scene.perform(GUARD);
    var limits = new CopyOnWriteArrayList<Duration>();
    var progress = new CopyOnWriteArrayList<OptionalInt>();
    time =
        limit -> {
          limits.add(limit);
          progress.add(analyzer.firstPlan());
          return Eventually.NEVER;
        };
    var firsts = new ArrayList<Boolean>();
    var shown = new ArrayList<Boolean>();
    for (int plan = 0; plan < 4; plan++) {
      if (plan == 2) {
        addRows(AnalysisLimits.ROWS_FOR_PROGRESS);
      }
      limits.clear();
      progress.clear();
      assertFalse(change(NOTE + plan).getTruncated());
      firsts.add(limits.contains(AnalysisLimits.FIRST_PLAN_TIME));
      // The check of the guard asks for its time limit at the end of the plan.
      shown.add(progress.stream().anyMatch(OptionalInt::isPresent));
      assertEquals(OptionalInt.empty(), analyzer.firstPlan());
    }
    assertEquals(List.of(true, false, true, false), firsts);
    assertEquals(List.of(false, false, true, false), shown);
  }

  private void addRows(int count) {
    var sets =
        IntStream.range(0, count)
            .mapToObj(n -> Edit.put(AddressSet.newBuilder().setName("set" + n).build()));
    store.commit(Edit.observation(sets.toList())).join();
  }

  @Test
  void theProgressRisesInSmallSteps() {
    var before = store.snapshot();
    scene.perform(SQL);
    var percents = new ArrayList<Integer>();
    UntimedAnalysis.model()
        .answer(
            Purpose.PLAN,
            model -> AccessDifference.between(model, before, store.snapshot(), percents::add));
    assertTrue(Comparators.isInOrder(percents, Comparator.naturalOrder()), percents::toString);
    assertEquals(0, percents.get(0));
    assertEquals(100, percents.get(percents.size() - 1));
    assertTrue(percents.stream().distinct().count() > 10, percents::toString);
  }

  @Test
  void theModelStaysWithoutFurtherPlans() {
    var clock = new VirtualTime(1);
    try (var idle = new Analyzer(limit -> Eventually.NEVER, clock.process())) {
      var plan = idle.compare(store.snapshot(), store.snapshot());
      assertTrue(clock.runUntil(plan::isDone, Duration.ofMinutes(1)));
      long built = idle.queriesOfPlans();
      assertTrue(built > 0);
      clock.runFor(AnalysisLimits.IDLE.multipliedBy(3));
      assertEquals(built, idle.queriesOfPlans());
    }
  }
}
