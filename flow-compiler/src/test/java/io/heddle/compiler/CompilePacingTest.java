package io.heddle.compiler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CompilePacingTest {
  /** The duration of a run for one or a few rows. */
  private static final long QUICK = CompilePacing.EACH / 100;

  private final CompilePacing pace = new CompilePacing();

  @Test
  void occasionalChangesCompileAtOnce() {
    long now = 5;
    for (int i = 0; i < 100; i++) {
      assertEquals(0, pace.pause(now));
      pace.ran(now, now + CompilePacing.BURST / 20, 1, 100, 0);
      now += CompilePacing.BURST / 2;
    }
  }

  @Test
  void aFewSimultaneousChangesCompileAtOnce() {
    long cost = CompilePacing.EACH + CompilePacing.RUNNING * QUICK;
    for (int i = 0; i < CompilePacing.BURST / cost; i++) {
      assertEquals(0, pace.pause(i * QUICK));
      pace.ran(i * QUICK, (i + 1) * QUICK, 1, 1, 0);
    }
  }

  /** Each change has five rows, and is followed by the commits of sb_cfg, up and hv_cfg. */
  @Test
  void aClientThatWaitsForEachChangeIsNeverPaused() {
    long millisecond = TimeUnit.MILLISECONDS.toNanos(1);
    long now = 0;
    for (int change = 0; change < 1_000; change++) {
      for (int rows : new int[] {5, 1, 1, 1}) {
        assertEquals(0, pace.pause(now), "change " + change);
        pace.ran(now, now + rows * millisecond / 5, 1, rows, 0);
        now += 3 * millisecond;
      }
    }
  }

  @Test
  void aShortPauseFollowsALongRun() {
    assertEquals(0, pace.pause(0));
    pace.ran(0, 50 * CompilePacing.BURST, 1, 1, 0);
    assertEquals(CompilePacing.BURST, pace.pause(50 * CompilePacing.BURST));
    assertEquals(0, pace.pause(51 * CompilePacing.BURST));
  }

  @Test
  void longRunsForLearnedRoutesCauseNoPause() {
    long run = CompilePacing.GATHERING;
    for (int i = 0; i < 100; i++) {
      assertEquals(0, pace.pause(i * run));
      pace.ran(i * run, (i + 1) * run, 2, 1, 100);
    }
  }

  @Test
  void sustainedLoadUsesAThirdOfTheTime() {
    double share = share(CompilePacing.BURST / 4, CompilePacing.BURST / 4);
    assertTrue(share > 0.25 && share < 0.36, () -> "it ran for " + share + " of the time");
  }

  @Test
  void batchesChangesOnlyUnderLoad() {
    double often = share(QUICK, CompilePacing.EACH * 11 / 10) / QUICK * CompilePacing.EACH;
    assertTrue(often > 0.89 && often < 0.93, () -> "it ran " + often + " times in EACH");
  }

  @Test
  void batchesGrowWithTheRateOfChanges() {
    for (long apart :
        new long[] {CompilePacing.EACH / 2, CompilePacing.EACH / 10, CompilePacing.EACH / 1_000}) {
      double often = share(QUICK, apart) / QUICK * CompilePacing.GATHERING;
      assertTrue(often > 0.9 && often < 1.25, () -> "it ran " + often + " times in GATHERING");
    }
  }

  /**
   * The fraction of the time that runs take.
   *
   * @param step the duration of a run
   * @param apart the time between two changes of rows
   */
  private double share(long step, long apart) {
    long running = 0;
    long taken = 0;
    long now = 0;
    while (now < 500 * CompilePacing.BURST) {
      now = Math.max(now + pace.pause(now), (taken + 1) * apart);
      int rows = (int) (now / apart - taken);
      taken += rows;
      pace.ran(now, now + step, rows, rows, 0);
      now += step;
      running += step;
    }
    return (double) running / now;
  }
}
