package io.heddle.feature.dns;

import io.heddle.runtime.Timings;
import java.time.Duration;

/** Limits on the queries that the controller reads. */
public final class DnsLimits {
  /**
   * Queries for other names that a port sends within an {@link #INTERVAL}. Further queries of the
   * port go directly to the resolver. This is less than the rate of {@link
   * io.heddle.framework.flow.Meter#DNS}, which drops queries.
   */
  public static final int OTHER_NAMES = 2_000;

  /** Interval in which these queries are counted. */
  public static final Duration INTERVAL = Duration.ofSeconds(5);

  /** How long the queries of such a port go directly to the resolver. */
  public static final Duration DIRECTLY = Duration.ofMinutes(5);

  /** Time without a heartbeat after which queries go to the resolver. */
  static final Duration SILENCE = Timings.HEARTBEAT.multipliedBy(2);

  /** Until then the controllers get copies, so that a deputy or a slow owner can answer. */
  static final Duration COPIES = Timings.HEARTBEAT.multipliedBy(15);

  private DnsLimits() {}
}
