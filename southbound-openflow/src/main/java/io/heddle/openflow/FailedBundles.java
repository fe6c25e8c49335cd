package io.heddle.openflow;

import io.heddle.runtime.Backoff;
import java.time.Duration;

/** Counts consecutive failed bundles. */
final class FailedBundles {
  /** Number of consecutive failures after which the next attempt is delayed. */
  private static final int IN_A_ROW = 8;

  private final Backoff backoff = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(30));
  private int count;

  /** Resets the count after a successful bundle. */
  void over() {
    count = 0;
    backoff.reset();
  }

  void add() {
    count++;
    backoff.next();
  }

  boolean few() {
    return count <= IN_A_ROW;
  }

  /** Delay before the next attempt, doubled with each failure. */
  long restNanos() {
    return backoff.current().toNanos();
  }
}
