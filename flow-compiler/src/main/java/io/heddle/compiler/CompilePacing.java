package io.heddle.compiler;

import io.heddle.runtime.Scheduler;
import java.util.concurrent.TimeUnit;

/**
 * Decides when the compiler may run again. It runs at once unless it was running for more than a
 * third of the recent time, or changes arrive faster than they could be compiled one by one. Single
 * changes never wait; the more changes arrive, the longer they are collected. Compiling many
 * changes together costs little more than compiling one, and leaves the processors to the store.
 */
final class CompilePacing {
  /** Maximum credit and longest pause, in nanoseconds without a run. */
  static final long BURST = TimeUnit.MILLISECONDS.toNanos(200);

  /**
   * Minimum cost per commit, however short the run: a small run mostly loads its code and data into
   * the processor's caches again. A client that waits for each of its changes causes some four
   * commits in 10 ms, and must stay below this rate. In nanoseconds.
   */
  static final long EACH = TimeUnit.MILLISECONDS.toNanos(1);

  /**
   * Limit on that cost, so that changes are not collected for longer under lasting load. In
   * nanoseconds.
   */
  static final long GATHERING = TimeUnit.MILLISECONDS.toNanos(50);

  /** Additional cost per nanosecond of a run. */
  static final long RUNNING = 2;

  private long credit = BURST;
  private long since;
  private boolean started;

  /**
   * Returns how long to wait before the next run.
   *
   * @param now time by {@link Scheduler#nanos}
   * @return nanoseconds; 0 to run at once
   */
  long pause(long now) {
    gain(now);
    return Math.max(0, -credit);
  }

  /**
   * Records a run, its begin and end, and the numbers of commits and of changed rows.
   *
   * @param learned further rows, of learned routes. Their share of the run counts as a pause, so
   *     that they make no other change wait; their writer limits their rate
   */
  void ran(long begun, long ended, long commits, int rows, int learned) {
    long excused = (ended - begun) / Math.max(1, rows + learned) * learned;
    gain(begun + excused);
    long gathered = Math.min(GATHERING, Math.min(commits, rows) * EACH);
    credit = Math.max(-BURST, credit - gathered - RUNNING * (ended - begun - excused));
    since = ended;
  }

  private void gain(long now) {
    if (started && now > since) {
      credit = Math.min(BURST, credit + (now - since));
    }
    started = true;
    since = now;
  }
}
