package io.heddle.northbound.raft.server;

import io.heddle.runtime.Backoff;
import java.time.Duration;

/**
 * Decides when a failed log is opened again. A disk may have room and still fail, so the pauses
 * double while failures follow each other. Times are those of {@code Scheduler.nanos}.
 */
final class ReopeningPauses {
  static final Duration SHORTEST = Duration.ofSeconds(2);
  private static final Duration LONGEST = Duration.ofMinutes(1);

  private final Backoff backoff = new Backoff(SHORTEST, LONGEST);
  private long triedAt;

  boolean isDue(long now) {
    return backoff.current().isZero() || now - triedAt >= backoff.current().toNanos();
  }

  void tried(long now) {
    if (now - triedAt >= 2 * LONGEST.toNanos()) {
      backoff.reset();
    }
    backoff.next();
    triedAt = now;
  }

  /** A full disk explains the failure, so the next attempt comes as soon as it has room. */
  void reset() {
    backoff.reset();
  }
}
