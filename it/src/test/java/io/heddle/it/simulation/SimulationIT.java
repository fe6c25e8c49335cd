package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The seeds after those of {@link SimulationTest}, which can repeat any of them. */
class SimulationIT {
  private static final int LAST_SEED = 200;

  static LongStream seeds() {
    return LongStream.rangeClosed(SimulationTest.SEEDS + 1, LAST_SEED);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theClusterKeepsItsPromises(long seed) {
    assertDoesNotThrow(() -> Simulation.run(seed));
  }
}
