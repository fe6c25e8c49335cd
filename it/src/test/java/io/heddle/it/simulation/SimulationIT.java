package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Maps;
import io.heddle.v1.NbGlobal;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** The seeds after those of {@link SimulationTest}, which can repeat any of them. */
class SimulationIT {
  private static final int LAST_SEED = 200;

  @TestFactory
  Stream<DynamicTest> theClusterKeepsItsPromises() {
    var before = Sweep.branches();
    var seeds =
        LongStream.rangeClosed(SimulationTest.SEEDS + 1, LAST_SEED)
            .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> Simulation.run(seed)));
    var reached =
        DynamicTest.dynamicTest(
            "all rare branches",
            () ->
                assertEquals(
                    Map.of(),
                    Maps.difference(before, Sweep.branches()).entriesInCommon(),
                    "no seed has reached these"));
    return Stream.concat(seeds, Stream.of(reached));
  }

  /** The option strict_filters can move a floating IP. */
  @Test
  void aPartThatMissesAKindOfRowIsFound() {
    var failure =
        assertThrows(
            AssertionError.class,
            () ->
                LongStream.range(1, 1_000)
                    .mapToObj(
                        seed ->
                            new Setup(seed, 3, 3, false, Set.of(), Set.of(Workload.Kind.GATEWAYS)))
                    .forEach(
                        setup ->
                            Simulation.run(
                                setup,
                                cluster -> cluster.log().hide(NbGlobal.class, "Announcer"))));
    var first = failure.getMessage().lines().findFirst().orElseThrow();
    assertTrue(first.matches(".*only old members have \\[hv. sends .*"), first);
  }
}
