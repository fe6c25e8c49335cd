package io.heddle.compiler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.HashMultiset;
import io.heddle.feature.Features;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.plan.Unit;
import io.heddle.framework.plan.UnitKey;
import io.heddle.model.DeltaReplay;
import io.heddle.model.Depth;
import io.heddle.model.FirstRows;
import io.heddle.model.Seeds;
import io.heddle.model.problem.Problem;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.packets.Liveness;
import io.heddle.runtime.Threshold;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * After any history, the incremental compiler has exactly the result of a new compilation, and
 * registers are written before they are read.
 */
class IncrementalTest {
  private static final int COMMITS =
      Integer.getInteger("heddle.random.commits", Depth.choose(40, 150));

  @ParameterizedTest
  @Seeds(3)
  void incrementalEqualsFromScratch(long seed) {
    var history = new RandomHistory(new Random(seed));
    var network = new Network(Features.ALL);
    var snapshot = FirstRows.NEW_STORE;
    var liveness = new Liveness();
    var followed = new Followed();
    followed.take(network.update(snapshot, List.of()));
    var before = state(network);
    for (int i = 0; i < COMMITS || snapshot.revision() <= COMMITS / 3; i++) {
      assertTrue(i < 10 * COMMITS, "too few transactions were committed");
      var transaction = Edit.observation(i == 0 ? history.beginning() : history.next(snapshot));
      var applied = DeltaReplay.apply(snapshot, transaction);
      if (applied.outcome() instanceof Outcome.Refused) {
        continue;
      }
      followed.take(network.update(applied.snapshot(), applied.changes()));
      var after = state(network);
      assertEquals(network(applied.snapshot()), after, "seed " + seed + " commit " + i);
      assertEquals(after.flows(), followed.flows(), "steps, seed " + seed + " commit " + i);
      assertEquals(HashMultiset.create(network.problems()), followed.problems);
      checkPlans(network);
      network.problems().forEach(IncrementalTest::checkNoFault);
      if (i % 10 == 0) {
        var back =
            applied.changes().stream()
                .map(
                    c ->
                        new io.heddle.model.state.Change(
                            c.kind(), c.uuid(), /* before= */ c.after(), /* after= */ c.before()))
                .toList();
        after.flows().values().forEach(liveness::check);
        followed.take(network.update(snapshot, back));
        assertEquals(before, state(network), "undoing, seed " + seed + " commit " + i);
        followed.take(network.update(applied.snapshot(), applied.changes()));
      }
      snapshot = applied.snapshot();
      before = after;
    }
  }

  @ParameterizedTest
  @Seeds(1)
  void soItDoesIfAllRulesShareTheirSets(long seed) {
    Threshold.lower(Set.of(Threshold.SMALL_ADDRESS_SET, Threshold.SCOPES_OF_SET));
    try {
      incrementalEqualsFromScratch(seed);
    } finally {
      Threshold.lower(Set.of());
    }
  }

  /** Everything that a network exposes, in a form that can be compared. */
  private record State(
      Map<UUID, Set<Flow>> flows,
      Map<UUID, Set<Layer>> layers,
      Map<UUID, Long> hashes,
      Set<String> problems) {}

  private static State network(Snapshot snapshot) {
    return state(Network.of(Features.ALL, snapshot));
  }

  private static State state(Network network) {
    var layers = new HashMap<UUID, Set<Layer>>();
    network.chassis().forEach(c -> layers.put(c, Set.copyOf(network.layers(c))));
    var problems = new HashSet<String>();
    network.problems().forEach(p -> problems.add(p.toString()));
    return new State(flows(network), layers, network.hashes().chassis(), problems);
  }

  private static Map<UUID, Set<Flow>> flows(Network network) {
    var flows = new HashMap<UUID, Set<Flow>>();
    for (var chassis : network.chassis()) {
      var of = new HashSet<Flow>();
      network.plan(chassis).forEach(unit -> of.addAll(unit.flows()));
      flows.put(chassis, of);
    }
    return flows;
  }

  /** The state of a follower that sees only the steps. */
  private static final class Followed {
    private final Map<Layer, Map<UnitKey, Unit>> units = new HashMap<>();
    private final Map<UUID, Set<Layer>> layers = new HashMap<>();

    private final HashMultiset<Problem> problems = HashMultiset.create();

    void take(Network.Step step) {
      problems.addAll(step.problems().added());
      step.problems().removed().forEach(problem -> assertTrue(problems.remove(problem)));
      step.units()
          .forEach(
              (layer, changes) -> {
                var inLayer = units.computeIfAbsent(layer, l -> new HashMap<>());
                changes.set().forEach(unit -> inLayer.put(unit.key(), unit));
                changes.removed().forEach(inLayer::remove);
              });
      step.placements()
          .forEach(
              (chassis, replaced) -> {
                var own = layers.computeIfAbsent(chassis, first -> new HashSet<>());
                replaced.gained().forEach(layer -> assertTrue(own.add(layer)));
                replaced.lost().forEach(layer -> assertTrue(own.remove(layer)));
              });
      layers.values().removeIf(Set::isEmpty);
    }

    Map<UUID, Set<Flow>> flows() {
      var flows = new HashMap<UUID, Set<Flow>>();
      layers.forEach(
          (chassis, all) -> {
            var of = new HashSet<Flow>();
            all.forEach(
                l -> units.getOrDefault(l, Map.of()).values().forEach(u -> of.addAll(u.flows())));
            flows.put(chassis, of);
          });
      return flows;
    }
  }

  /**
   * An internal fault hides flows from the incremental and the full compilation alike, so comparing
   * them would not find it.
   */
  private static void checkNoFault(Problem problem) {
    assertFalse(problem.message().contains("internal fault"), problem::toString);
  }

  /** No two flows of a chassis may have the same table, priority and match, or the same cookie. */
  private static void checkPlans(Network network) {
    for (var chassis : network.chassis()) {
      var keys = new HashSet<Flow.Key>();
      var cookies = new HashSet<Long>();
      network
          .plan(chassis)
          .flatMap(unit -> unit.flows().stream())
          .forEach(
              flow -> {
                assertTrue(keys.add(flow.key()), () -> "two flows for " + flow);
                assertTrue(cookies.add(flow.cookie()), () -> "one cookie twice: " + flow);
              });
    }
  }
}
