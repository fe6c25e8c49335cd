package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.common.collect.Maps;
import io.heddle.model.Depth;
import io.heddle.model.Rotation;
import io.heddle.model.Thorough;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs consecutive seeds; {@link SimulationIT} runs the kept ones. {@code -Dheddle.random.seed=N}
 * repeats one run, and {@code -Dsimulation.lines=N} prints more of a failed one.
 */
@Order(1)
class SimulationTest {
  /** Together these have all kinds of {@link Setup.Event}. */
  private static final long[] EVENTFUL = {1_003, 1_011};

  /** Lives with events are long, so CI has only the kept ones. */
  static LongStream seeds() {
    var seeds =
        Rotation.seeds("SimulationTest", Depth.choose(3, Rotation.isSearch() ? 40 : 20, 1_000));
    if (Depth.isComplete() || Rotation.isSearch() || Long.getLong("heddle.random.seed") != null) {
      return seeds;
    }
    return LongStream.concat(
        Depth.isQuick() ? LongStream.empty() : LongStream.of(EVENTFUL),
        seeds.filter(seed -> Setup.of(seed).events().isEmpty()));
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
