package io.heddle.runtime;

import java.time.Duration;

/** Exponential backoff: each pause is twice as long as the last, up to a limit. Not thread-safe. */
public final class Backoff {
  private final Duration first;
  private final Duration longest;
  private Duration current = Duration.ZERO;

  public Backoff(Duration first, Duration longest) {
    this.first = first;
    this.longest = longest;
  }

  /** Counts a failure, and returns the pause before the next attempt. */
  public Duration next() {
    if (current.isZero()) {
      current = first;
    } else {
      var twice = current.multipliedBy(2);
      current = twice.compareTo(longest) < 0 ? twice : longest;
    }
    return current;
  }

  /** The pause after the last failure; zero if there was no failure since the last reset. */
  public Duration current() {
    return current;
  }

  public void reset() {
    current = Duration.ZERO;
  }
}
