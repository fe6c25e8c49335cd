package io.heddle.northbound.raft.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** {@code make storm FAULTS=clock} moves the clocks of real members. */
class ClockJumpsTest {
  private long elapsedMillis;
  private long offsetMillis = 1_800_000_000_000L;
  private long pauseBefore;
  private long pauseAfter;

  private final ClockJumps jumps =
      new ClockJumps(this::readWallClock, () -> TimeUnit.MILLISECONDS.toNanos(elapsedMillis));

  @Test
  void reportsEachJumpBackOnce() {
    assertFalse(jumps.wentBack());
    offsetMillis += 86_400_000;
    assertFalse(jumps.wentBack());
    offsetMillis -= 1_000;
    assertTrue(jumps.wentBack());
    assertFalse(jumps.wentBack());
  }

  @Test
  void aPauseOfTheProcessIsNoJump() {
    pauseBefore = 30_000;
    assertFalse(jumps.wentBack());
    pauseBefore = 0;
    pauseAfter = 30_000;
    assertFalse(jumps.wentBack());
    pauseAfter = 0;
    assertFalse(jumps.wentBack());
  }

  private long readWallClock() {
    elapsedMillis += pauseBefore;
    long wall = elapsedMillis + offsetMillis;
    elapsedMillis += pauseAfter;
    return wall;
  }
}
