package io.heddle.model.observation;

import io.heddle.runtime.Timings;
import java.time.Duration;

/** Limits on the observation of connections. */
public final class ObservationLimits {
  /** Samples per second that a meter of a host lets pass, unless an option sets another rate. */
  public static final int RATE = 100;

  public static final int MOST_RATE = 10_000;

  /** The highest value of the option observe_one_in. */
  public static final int MOST_ONE_IN = 1_000;

  /** Where no connections are tracked, one in this many UDP datagrams stands for a connection. */
  public static final int DATAGRAMS_ONE_IN = 64;

  /** Datagrams per second that a member reads. */
  public static final int RECORDS_PER_SECOND = 20_000;

  /** Sums that a member keeps for accepted connections, and as many for all others. */
  public static final int SUMS = 10_000;

  /** How many of these one port may have, so that a scan does not displace all others. */
  public static final int SUMS_PER_SENDER = 1_000;

  /** Ports of one address, or addresses that fail, which one source tries in a scan. */
  public static final int SCAN = 20;

  /** Time without a sample after which a sum is forgotten. */
  public static final Duration AGE = Duration.ofHours(1);

  /** Connections in a report, unless the query sets a limit. */
  public static final int REPORT = 100;

  public static final int MOST_REPORT = 1_000;

  /** Time for other members to send their sums. */
  public static final Duration MEMBER_TIME = Timings.ANSWER;

  /** The same for all its sums, for a plan, a suggestion or the map. */
  public static final Duration TRAFFIC_TIME = MEMBER_TIME.multipliedBy(3);

  private ObservationLimits() {}
}
