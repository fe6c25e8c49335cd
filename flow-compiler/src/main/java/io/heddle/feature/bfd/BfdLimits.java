package io.heddle.feature.bfd;

import java.time.Duration;

/** Limits and intervals of the monitoring of next hops. */
public final class BfdLimits {
  /**
   * Shortest interval between packets of a session, in both directions: each goes through a
   * controller.
   */
  public static final Duration SHORTEST_INTERVAL = Duration.ofMillis(100);

  /** Sessions that one member keeps. The oldest rows have them. */
  public static final int SESSIONS = 2_048;

  /** Shortest time between two checks for due packets. */
  static final Duration TICK = SHORTEST_INTERVAL.dividedBy(10);

  /** If a check is late by this much, the member may have missed packets itself. */
  static final Duration LATE = SHORTEST_INTERVAL;

  /**
   * How long a session that was up stays up at a new owner that has no connection to its switch
   * yet. This is longer than Open vSwitch waits before it tries to connect again.
   */
  static final Duration TAKEOVER = Duration.ofSeconds(15);

  /** How long a session that is not up must keep a new state before it is written. */
  static final Duration CALM = Duration.ofSeconds(1);

  /** If a session goes down again within this time, its next "up" is written later. */
  static final Duration MEMORY = Duration.ofMinutes(1);

  /** The first such delay; each further one is twice as long. */
  static final Duration FIRST_PENALTY = Duration.ofSeconds(1);

  static final Duration LONGEST_PENALTY = Duration.ofSeconds(30);

  private BfdLimits() {}
}
