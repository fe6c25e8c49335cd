package io.heddle.northbound.raft.server;

import java.time.Duration;

/**
 * Decides when a failed log is opened again. A disk may have room and still fail, so the pauses
 * double while failures follow each other. Times are those of {@code Scheduler.nanos}.
 */
final class ReopeningPauses {
  static final Duration SHORTEST = Duration.ofSeconds(2);
  private static final Duration LONGEST = Duration.ofMinutes(1);

  private long pause;
  private long triedAt;

  boolean isDue(long now) {
    return pause == 0 || now - triedAt >= pause;
  }

  void tried(long now) {
    boolean again = pause > 0 && now - triedAt < 2 * LONGEST.toNanos();
    pause = again ? Math.min(2 * pause, LONGEST.toNanos()) : SHORTEST.toNanos();
    triedAt = now;
  }

  /** A full disk explains the failure, so the next attempt comes as soon as it has room. */
  void reset() {
    pause = 0;
  }
}
