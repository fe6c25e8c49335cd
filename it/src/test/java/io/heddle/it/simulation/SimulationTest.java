package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * {@code -Dsimulation.seed=N} repeats one run, {@code -Dsimulation.seeds=N} runs so many, and
 * {@code -Dsimulation.lines=N} prints more of a failed one.
 */
class SimulationTest {
  static LongStream seeds() {
    long first = Long.getLong("simulation.seed", 1);
    return LongStream.range(
        first,
        first
            + Long.getLong(
                "simulation.seeds", System.getProperty("simulation.seed") == null ? 20 : 1));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theClusterKeepsItsPromises(long seed) {
    assertDoesNotThrow(() -> Simulation.run(seed));
  }

  @Test
  void oneSeedAlwaysGivesTheSameEvents() {
    var first = Simulation.run(1);
    assertNotEquals(first.fingerprint(), Simulation.run(2).fingerprint());
    var again = Simulation.run(1);
    assertEquals(String.join("\n", first.story()), String.join("\n", again.story()));
    assertEquals(first.fingerprint(), again.fingerprint());
  }
}
