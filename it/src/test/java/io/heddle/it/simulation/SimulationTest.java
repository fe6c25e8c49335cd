package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.stream.LongStream;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@code -Dsimulation.seed=N} repeats one run, {@code -Dsimulation.seeds=N} runs so many, and
 * {@code -Dsimulation.lines=N} prints more of a failed one.
 */
class SimulationTest {
  /** {@link SimulationIT} runs the following seeds. */
  static final int SEEDS = 40;

  static LongStream seeds() {
    long first = Long.getLong("simulation.seed", 1);
    int usual = System.getProperty("simulation.seed") == null ? SEEDS : 1;
    return LongStream.range(first, first + Long.getLong("simulation.seeds", usual));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Execution(ExecutionMode.CONCURRENT)
  void theClusterKeepsItsPromises(long seed) {
    assertDoesNotThrow(() -> Simulation.run(seed));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 5})
  void oneSeedAlwaysGivesTheSameEvents(long seed) {
    var first = Simulation.run(seed);
    assertNotEquals(first.fingerprint(), Simulation.run(seed + 5).fingerprint());
    var again = Simulation.run(seed);
    assertEquals(String.join("\n", first.story()), String.join("\n", again.story()));
    assertEquals(first.fingerprint(), again.fingerprint());
  }
}
