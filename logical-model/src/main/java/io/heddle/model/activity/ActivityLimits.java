package io.heddle.model.activity;

import io.heddle.runtime.Timings;
import java.time.Duration;

/** Limits on reports of what members and hosts do. */
public final class ActivityLimits {
  /**
   * Maximum number of ports that a member reports, each with one reason: those with the most
   * packets.
   */
  public static final int PORTS = 100;

  /** Maximum number of rows of each type whose traffic is reported: the busiest. */
  public static final int TRAFFIC = 100;

  /** Time for another member to answer. */
  public static final Duration MEMBER_TIME = Timings.ANSWER;

  private ActivityLimits() {}
}
