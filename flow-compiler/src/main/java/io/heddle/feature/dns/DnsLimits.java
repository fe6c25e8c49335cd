package io.heddle.feature.dns;

import io.heddle.runtime.Timings;
import java.time.Duration;

/** Limits on the queries that the controller reads. */
public final class DnsLimits {
  /** Interval in which queries are counted. */
  public static final Duration INTERVAL = Duration.ofSeconds(2);

  /**
   * Queries of a port within an {@link #INTERVAL} that start a {@link Bypass}. This is a little
   * less than the rate of {@link io.heddle.framework.flow.Meter#DNS}, which drops queries.
   */
  public static final int OF_PORT = 1_800;

  /** The same for all ports of a host; a little less than the host's limit on all packet-ins. */
  public static final int OF_HOST = 3_600;

  /** Ports with fewer queries get no bypass, even on such a host. */
  public static final int OF_PORT_ON_BUSY_HOST = 720;

  /** The most sockets or addresses of a port that get a bypass each, instead of a wider one. */
  public static final int SENDERS = 16;

  /** How long a bypass lasts unless the controller renews it. */
  public static final Duration BYPASS = Duration.ofSeconds(10);

  /**
   * The first part of this time. Afterwards the controller gets copies, for more than two
   * intervals, to see whether the flood goes on.
   */
  static final Duration UNCOUNTED = Duration.ofSeconds(5);

  /** Time without a heartbeat after which queries go to the resolver. */
  static final Duration SILENCE = Timings.HEARTBEAT.multipliedBy(2);

  /** Until then the controllers get copies, so that a deputy or a slow owner can answer. */
  static final Duration COPIES = Timings.HEARTBEAT.multipliedBy(15);

  private DnsLimits() {}
}
