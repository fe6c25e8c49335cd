package io.heddle.feature.fabric;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two chassis with a tunnel between them. */
class LongProbesTest {
  private static final UUID ONE = new UUID(0, 1);
  private static final UUID OTHER = new UUID(0, 2);
  private static final ChassisPair PAIR = new ChassisPair(ONE, OTHER);

  private final LongProbes probes = new LongProbes(new Random(1));

  @BeforeEach
  void connect() {
    probes.chassis(Set.of(ONE), Set.of(ONE, OTHER));
  }

  /** Runs enough rounds to find a fault. */
  private void rounds(boolean returnsShort, boolean returnsLong) {
    for (int i = 0; i <= TunnelCheckLimits.LOST + 1; i++) {
      for (var pair : probes.next(pair -> true)) {
        var path = Optional.of(probes.path(pair));
        if (returnsShort) {
          probes.answered(pair, path, false);
        }
        if (returnsLong) {
          probes.answered(pair, path, true);
        }
      }
    }
  }

  @Test
  void aTunnelThatLosesOnlyLongPacketsIsNarrow() {
    rounds(true, true);
    assertEquals(Set.of(), probes.narrow());
    assertEquals(Set.of(), probes.suspects());
    rounds(true, false);
    assertEquals(Set.of(PAIR), probes.narrow());
    assertEquals(Set.of(PAIR), probes.suspects());
    rounds(false, false);
    assertEquals(Set.of(), probes.narrow(), "it is broken");
    rounds(true, true);
    assertEquals(Set.of(), probes.narrow());
    assertEquals(Set.of(), probes.suspects());
  }

  @Test
  void longProbesDoNotPileUpInAStalledConnection() {
    int sent = 0;
    for (int i = 0; i < 10; i++) {
      sent += probes.next(pair -> true).size();
    }
    assertEquals(2, sent);

    probes.answered(PAIR, Optional.empty(), false);
    assertEquals(List.of(PAIR), probes.next(pair -> true));
    assertEquals(Set.of(), probes.narrow());
  }

  @Test
  void aDisconnectedChassisIsForgotten() {
    rounds(true, false);
    probes.forget(ONE);
    assertEquals(Set.of(), probes.suspects());
  }
}
