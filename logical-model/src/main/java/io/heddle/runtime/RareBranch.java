package io.heddle.runtime;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Marks code that only faults and races reach. The seeds of the simulation must reach each mark.
 */
public enum RareBranch {
  BATCH_REFUSED,
  BATCH_WITHOUT_OUTCOME,
  JOIN_QUEUE_FULL,
  ALL_OWNERS_LOST,
  OWNER_CUT_OFF,
  MOVE_POSTPONED,
  MEMBER_REMOVED,
  DEPUTY_SERVES,
  DEPUTY_HOLDS_ANSWER,
  GATEWAY_REPLACED,
  BFD_SESSION_RESUMED,
  CHECKED_PORT_MOVED,
  MEMBERSHIP_EXPIRED,
  LEARNED_ROUTES_UNWRITTEN;

  private final AtomicLong times = new AtomicLong();

  public void reach() {
    times.incrementAndGet();
  }

  /** How often this process has reached the mark. */
  public long times() {
    return times.get();
  }
}
