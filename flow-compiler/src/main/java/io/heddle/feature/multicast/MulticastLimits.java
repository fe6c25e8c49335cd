package io.heddle.feature.multicast;

import java.time.Duration;

/** Limits on the work for multicast groups. */
public final class MulticastLimits {
  /** Connected routers that forward the packets of each other. One host makes all copies. */
  public static final int CHAINED_ROUTERS = 16;

  /** Interval between commits of changed memberships. */
  public static final Duration TICK = Duration.ofMillis(100);

  /** Interval between checks for memberships that VMs no longer report. */
  public static final Duration SWEEP = Duration.ofSeconds(5);

  /** Memberships that begin or end with one commit. */
  public static final int EDITS_PER_COMMIT = 256;

  /**
   * Memberships of one port that wait to be written. Later ones are learned from the next report.
   */
  public static final int WAITING = 4_096;

  /** Interval between checks for due queries. */
  public static final Duration QUERY_TICK = Duration.ofSeconds(1);

  /** Switches that ask their VMs for groups within one {@link #QUERY_TICK}. */
  public static final int QUERIES_PER_TICK = 100;

  /** Longest time until a switch asks for the first time. */
  public static final Duration FIRST_QUERY = Duration.ofSeconds(10);

  private MulticastLimits() {}
}
