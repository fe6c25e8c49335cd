package io.heddle.metrics;

import java.time.Duration;

/** Limits of the metrics. */
public final class MetricsLimits {
  /** Maximum number of access rules with a value of their own: those that dropped the most. */
  public static final int RULES = 500;

  /** Maximum number of health checks with a value of their own. The failing ones come first. */
  public static final int BACKENDS = 1_000;

  /** Maximum number of rows of each type whose traffic has values: the busiest. */
  public static final int TRAFFIC = 500;

  /** Minimum time between two readings of the switches' counters for access rules. */
  public static final Duration RULES_EVERY = Duration.ofSeconds(15);

  /** Simultaneous requests; further ones wait. */
  public static final int REQUESTS = 4;

  private MetricsLimits() {}
}
