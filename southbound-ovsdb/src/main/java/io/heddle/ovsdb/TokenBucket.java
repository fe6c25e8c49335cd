package io.heddle.ovsdb;

import io.heddle.runtime.Scheduler;
import java.time.Duration;

/** A token bucket: allows a burst, then a fixed rate per second. Not thread-safe. */
final class TokenBucket {
  private final long intervalNanos;
  private final long burstNanos;
  private final Scheduler scheduler;

  /** When the next one would be due at an even rate. */
  private long due;

  TokenBucket(int burst, int perSecond, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.intervalNanos = Duration.ofSeconds(1).toNanos() / perSecond;
    this.burstNanos = intervalNanos * burst;
    this.due = scheduler.nanos() - burstNanos;
  }

  /** Returns how long to wait, or zero after taking a token. */
  Duration take() {
    long now = scheduler.nanos();
    due = Math.max(due, now - burstNanos);
    if (due > now) {
      return Duration.ofNanos(due - now);
    }
    due += intervalNanos;
    return Duration.ZERO;
  }
}
