package io.heddle.feature.fabric;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Selects the tunnels to probe and detects the broken ones. */
class ProbeRoundsTest {
  private final ProbeRounds rounds = new ProbeRounds(TunnelCheckLimits.PROBES);

  private static Set<UUID> chassis(int count) {
    return LongStream.range(0, count).mapToObj(ProbeRoundsTest::one).collect(Collectors.toSet());
  }

  private static UUID one(long number) {
    return new UUID(0, number);
  }

  /** Runs a round in which only the tunnels of one chassis fail. */
  private void turn(UUID deaf) {
    for (var pair : rounds.next(pair -> true)) {
      if (!pair.from().equals(deaf) && !pair.to().equals(deaf)) {
        rounds.answered(pair);
      }
    }
  }

  @Test
  void probesEachTunnel() {
    rounds.chassis(chassis(5), chassis(5));
    var probed = new HashSet<ChassisPair>();
    for (int i = 0; i < 4; i++) {
      var pairs = rounds.next(pair -> true);
      assertEquals(5, pairs.size());
      pairs.forEach(rounds::answered);
      probed.addAll(pairs);
    }
    assertEquals(20, probed.size());
    assertEquals(Set.of(), rounds.broken());
  }

  @Test
  void oneLostProbeIsNotAProblem() {
    rounds.chassis(chassis(2), chassis(2));
    for (int i = 0; i < TunnelCheckLimits.LOST; i++) {
      rounds.next(pair -> true);
      assertEquals(Set.of(), rounds.broken());
    }
    rounds.next(pair -> true);
    assertEquals(
        Set.of(new ChassisPair(one(0), one(1)), new ChassisPair(one(1), one(0))), rounds.broken());
    rounds.answered(new ChassisPair(one(0), one(1)));
    assertEquals(Set.of(new ChassisPair(one(1), one(0))), rounds.broken());
    rounds.chassis(Set.of(one(0)), Set.of(one(0)));
    assertEquals(Set.of(), rounds.broken());
  }

  @Test
  void findsAnUnreachableChassisWithFewProbes() {
    rounds.chassis(chassis(1000), chassis(1000));
    var deaf = one(500);
    int turns = 0;
    while (rounds.broken().size() < TunnelCheckLimits.TOGETHER) {
      turn(deaf);
      assertTrue(++turns < 30, "not found");
    }
    assertTrue(
        rounds.broken().stream().allMatch(p -> p.from().equals(deaf) || p.to().equals(deaf)));
    for (int i = 0; i < 100; i++) {
      turn(deaf);
    }
    assertTrue(
        rounds.next(pair -> true).size()
            <= TunnelCheckLimits.PROBES + 2 * TunnelCheckLimits.OF_ONE_CHASSIS);
  }

  @Test
  void aNewChassisProbesOneOfItsPeersAtOnce() {
    rounds.chassis(chassis(1000), chassis(1000));
    turn(one(-1));
    rounds.chassis(chassis(1001), chassis(1001));
    var pairs = rounds.next(pair -> pair.to().equals(one(700)) || pair.from().equals(one(700)));
    assertEquals(TunnelCheckLimits.PROBES, pairs.size());
    assertTrue(pairs.contains(new ChassisPair(one(1000), one(700))));
  }

  @Test
  void aSingleChassisSendsNoProbes() {
    rounds.chassis(chassis(1), chassis(1));
    assertEquals(0, rounds.next(pair -> true).size());
    rounds.chassis(chassis(1), Set.of());
    assertEquals(0, rounds.next(pair -> true).size());
  }
}
