package io.heddle.feature.health;

import java.time.Duration;

/** Limits and intervals of the health checks of back ends. */
public final class HealthLimits {
  /** Interval between looks for due probes. */
  static final Duration TICK = Duration.ofMillis(50);

  /** Part of the time that updates of all checks may take, as one of this many. */
  static final int UPDATES_SHARE = 10;

  /** New checks per second that begin at once; the first probes of others are spread. */
  public static final int STARTS = 1_000;

  /** Time before a probe to a host that is not connected is tried again. */
  static final Duration RETRY = Duration.ofSeconds(1);

  /** Time for a switch to return an echo. Without it, a missing answer means nothing. */
  public static final Duration ECHO = Duration.ofSeconds(1);

  static final int EDITS_PER_COMMIT = 256;

  private HealthLimits() {}
}
