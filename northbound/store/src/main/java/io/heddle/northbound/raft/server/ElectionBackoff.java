package io.heddle.northbound.raft.server;

import java.time.Duration;

/**
 * Lengthens the election timeout while elections follow each other. On an overloaded machine votes
 * and heartbeats take longer than the usual timeout, so each election would end before its result
 * counts, and cause the next one. Times are those of {@code Scheduler.nanos}.
 */
final class ElectionBackoff {
  /** Limit on the doublings of the timeout. */
  static final int DOUBLINGS = 3;

  /** Terms that begin without a longer timeout: the loss of a leader, and two split votes. */
  private static final int FREE = 3;

  /** A term that lasts this many usual timeouts, or twice the present one, ends the series. */
  private static final int STABLE = 10;

  private int terms;
  private long begun;

  /** Records the begin of a term. */
  synchronized void termBegins(Duration usual, long now) {
    terms = isOver(usual, now) ? 1 : terms + 1;
    begun = now;
  }

  synchronized Duration timeout(Duration usual, long now) {
    return isOver(usual, now) ? usual : usual.multipliedBy(factor());
  }

  private int factor() {
    return 1 << Math.min(Math.max(0, terms - FREE), DOUBLINGS);
  }

  private boolean isOver(Duration usual, long now) {
    return terms == 0 || now - begun > usual.toNanos() * Math.max(STABLE, 2L * factor());
  }
}
