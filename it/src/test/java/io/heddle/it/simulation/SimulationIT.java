package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.v1.Nat;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the simulation's power to find faults. {@link SimulationTest} can repeat any seed. */
@Tag("long")
class SimulationIT {
  /** A branch that so many seeds miss is not tested reliably. */
  private static final int SEARCH = 400;

  /** If the kept seeds miss a branch, a search follows. Its seeds are fixed, so it repeats. */
  @Test
  void seedsReachAllRareBranches() {
    var seeds = new RareBranchSeeds();
    RareBranchSeeds.KEPT.forEach(seeds::run);
    var missed = seeds.missing();
    for (long seed = 1; seed <= SEARCH && !seeds.missing().isEmpty(); seed++) {
      seeds.run(seed);
    }
    assertEquals(Set.of(), seeds.missing(), "no seed has reached these");
    if (!missed.isEmpty()) {
      System.out.printf(
          "The kept seeds miss %s. Set RareBranchSeeds.KEPT to %s.%n", missed, seeds.cover());
    }
  }

  /** A row of Nat can add or move a floating IP. */
  @Test
  void aPartThatMissesAKindOfRowIsFound() {
    var failure =
        assertThrows(
            AssertionError.class,
            () ->
                LongStream.range(1, 1_000)
                    .mapToObj(
                        seed ->
                            new Setup(
                                seed,
                                3,
                                3,
                                false,
                                Set.of(),
                                Set.of(Workload.Kind.GATEWAYS),
                                Set.of()))
                    .forEach(
                        setup ->
                            Simulation.run(
                                setup, cluster -> cluster.log().hide(Nat.class, "Announcer"))));
    var first = failure.getMessage().lines().findFirst().orElseThrow();
    assertTrue(first.matches(".*only old members have \\[hv. sends .*"), first);
  }

  @Test
  void aRecoveryWithoutAJumpIsFound() {
    assertFound(
        Setup.Event.RECOVERY,
        cluster -> cluster.log().forgetTheJump(),
        "revision \\d+ is used again");
  }

  @Test
  void anUpgradeThatIgnoresStoppedMembersIsFound() {
    assertFound(
        Setup.Event.UPGRADE,
        SimulatedCluster::hideStoppedMembers,
        "m\\d does not support format version .*");
  }

  @Test
  void aTimerThatMissesUnconfirmedCommitsIsFound() {
    assertFound(
        Setup.Event.VARIED_COMMITS,
        cluster -> cluster.log().mute("OverdueCommits"),
        ".* still waits for its confirmation.*");
  }

  private static void assertFound(
      Setup.Event event, Consumer<SimulatedCluster> defect, String fault) {
    var failure =
        assertThrows(
            AssertionError.class,
            () ->
                LongStream.rangeClosed(1, SEARCH)
                    .mapToObj(
                        seed -> new Setup(seed, 3, 3, false, Set.of(), Set.of(), Set.of(event)))
                    .forEach(setup -> Simulation.run(setup, defect)));
    var first = failure.getMessage().lines().findFirst().orElseThrow();
    System.out.println(first);
    assertTrue(first.matches("seed \\d+: " + fault), first);
  }
}
