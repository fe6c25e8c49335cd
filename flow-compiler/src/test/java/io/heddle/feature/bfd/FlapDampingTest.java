package io.heddle.feature.bfd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class FlapDampingTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  @Test
  void writesFirstChangesAtOnce() {
    var damping = new FlapDamping(BfdState.DOWN, 0);
    assertTrue(damping.due("", 0));
    assertTrue(damping.due("admin_down", 0));
    assertFalse(damping.due("down", 0));
    assertTrue(damping.setState(BfdState.UP, 1));
    assertTrue(damping.due("down", 1));
    assertTrue(damping.setState(BfdState.DOWN, 2));
    assertTrue(damping.due("up", 2));
  }

  @Test
  void doesNotWriteShortStates() {
    var damping = new FlapDamping(BfdState.DOWN, 0);
    damping.setState(BfdState.INIT, SECOND);
    assertFalse(damping.due("down", SECOND));
    assertFalse(damping.due("down", 2 * SECOND - 1));
    assertTrue(damping.due("down", 2 * SECOND));
  }

  /** The peer goes down and up twice a second for an hour. */
  @Test
  void aFlappingSessionCausesFewCommits() {
    var damping = new FlapDamping(BfdState.DOWN, 0);
    var told = "down";
    int commits = 0;
    for (long now = 0; now < 3_600 * SECOND; now += SECOND / 100) {
      damping.setState(now / (SECOND / 4) % 2 == 0 ? BfdState.DOWN : BfdState.UP, now);
      if (damping.due(told, now)) {
        if (told.equals("up")) {
          damping.wentDown(now);
        }
        told = told.equals("up") ? "down" : "up";
        commits++;
      }
    }
    assertTrue(commits < 150, commits + " commits");
    assertFalse(told.isEmpty());
  }

  @Test
  void eachFailureDelaysTheReturnToUp() {
    var damping = new FlapDamping(BfdState.UP, 0);
    long now = 0;
    for (int penalty : new int[] {0, 1, 2, 4, 8, 16, 30, 30}) {
      damping.setState(BfdState.DOWN, ++now);
      damping.wentDown(now);
      damping.setState(BfdState.UP, ++now);
      assertEquals(penalty == 0, damping.due("down", now));
      now += penalty * SECOND;
      assertTrue(damping.due("down", now), "after " + penalty + " s");
    }
    now += 60 * SECOND;
    damping.wentDown(now);
    damping.setState(BfdState.DOWN, now);
    damping.setState(BfdState.UP, ++now);
    assertTrue(damping.due("down", now));
  }

  @Test
  void repeatedAttemptsToWriteOneFailureAreNoFlapping() {
    var damping = new FlapDamping(BfdState.UP, 0);
    damping.setState(BfdState.DOWN, 1);
    damping.wentDown(2);
    damping.wentDown(3);
    damping.setState(BfdState.UP, 4);

    assertTrue(damping.due("down", 4));
  }
}
