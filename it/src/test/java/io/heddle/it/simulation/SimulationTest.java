package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.common.collect.Maps;
import io.heddle.model.Depth;
import io.heddle.model.SeedBudget;
import io.heddle.model.Thorough;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs fresh seeds; {@link SimulationIT} runs the kept ones. {@code -Dheddle.random.seed=N} repeats
 * one run, and {@code -Dsimulation.lines=N} prints more of a failed one.
 */
@Order(1)
class SimulationTest {
  private static final SeedBudget BUDGET =
      Depth.choose(
          new SeedBudget(3, Duration.ZERO),
          new SeedBudget(60, Duration.ofMinutes(3)),
          new SeedBudget(1_000, Duration.ZERO));

  /** Together these have all kinds of {@link Setup.Event}. */
  private static final long[] EVENTFUL = {1_003, 1_011};

  /** Lives with events are long, so only the complete form has fresh ones. */
  static LongStream seeds() {
    if (Depth.isComplete() || Long.getLong("heddle.random.seed") != null) {
      return BUDGET.seeds("SimulationTest");
    }
    return LongStream.concat(
        Depth.isQuick() ? LongStream.empty() : LongStream.of(EVENTFUL),
        BUDGET.seeds("SimulationTest").filter(seed -> Setup.of(seed).events().isEmpty()));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theClusterKeepsItsPromises(long seed) {
    assertDoesNotThrow(() -> Simulation.run(seed));
  }

  /** Seed 1 runs a cloud, and seed 5 a migration from OVN. */
  @Test
  @Thorough
  void oneSeedAlwaysGivesTheSameEvents() {
    var traces = Maps.toMap(List.of(1L, 5L), Simulation::run);
    assertNotEquals(traces.get(1L).fingerprint(), traces.get(5L).fingerprint());
    for (long seed : traces.keySet()) {
      var first = traces.get(seed);
      var again = Simulation.run(seed);
      assertEquals(String.join("\n", first.story()), String.join("\n", again.story()));
      assertEquals(first.fingerprint(), again.fingerprint());
    }
  }
}
