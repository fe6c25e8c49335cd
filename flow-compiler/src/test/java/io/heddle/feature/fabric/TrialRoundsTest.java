package io.heddle.feature.fabric;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TrialRoundsTest {
  private static final Set<Integer> ALL =
      IntStream.rangeClosed(1, 20).boxed().collect(Collectors.toSet());

  private final TrialRounds rounds = new TrialRounds();
  private long now;

  /** Runs rounds for ten seconds. Some chassis block the new tunnel, and some are switched off. */
  private void run(Set<Integer> blocking, Set<Integer> off) {
    for (int i = 0; i < 200; i++) {
      now += TunnelCheckLimits.TRIAL_TICK.toNanos();
      rounds.targets(ALL);
      for (int key : rounds.next(now)) {
        if (!off.contains(key) && !blocking.contains(key)) {
          rounds.answeredByNew(key);
        } else if (!off.contains(key) && rounds.isInDoubt(key)) {
          rounds.answeredByOld(key);
        }
      }
    }
  }

  @Test
  void aChassisThatIsSwitchedOffDoesNotStopTheChange() {
    run(Set.of(), Set.of(1, 2, 3, 4, 5));
    assertTrue(rounds.hasCarried() && rounds.loseNothing());
    assertEquals(Set.of(), rounds.blocked());
  }

  @Test
  void oneBlockedTunnelStopsItUntilItIsRepaired() {
    run(Set.of(17), Set.of(3));
    assertFalse(rounds.loseNothing());
    assertEquals(Set.of(17), rounds.blocked());
    run(Set.of(), Set.of(3, 17));
    assertFalse(rounds.loseNothing(), "the host may only be restarting");
    run(Set.of(), Set.of(3));
    assertTrue(rounds.loseNothing());
  }
}
