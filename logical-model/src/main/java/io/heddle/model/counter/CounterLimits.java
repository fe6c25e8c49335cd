package io.heddle.model.counter;

import io.heddle.runtime.Timings;
import java.time.Duration;

/** Limits on reading counters, so that a silent host delays the answer only briefly. */
public final class CounterLimits {
  /** Time for a switch to send the counts. */
  public static final Duration SWITCH_TIME = Timings.ANSWER;

  /** Time for another member to send the counts of its switches. */
  public static final Duration MEMBER_TIME = SWITCH_TIME.plusSeconds(1);

  /** Number of flows up to which a switch is asked for each of them, and not for whole tables. */
  public static final int SINGLE_FLOWS = 32;

  /** Longest time for which a trace watches the counters of the switches. */
  public static final Duration WATCH_TIME = Duration.ofSeconds(60);

  /** Time between two readings of a host's traffic. */
  public static final Duration TRAFFIC_INTERVAL = Duration.ofSeconds(10);

  /** The same for a migrating VM, whose old interface takes its last counts with it. */
  public static final Duration MIGRATION_INTERVAL = Duration.ofSeconds(1);

  /** Addresses of one router's floating IPs and services that are counted separately. */
  public static final int ROUTER_ADDRESSES = 1_000;

  /** The busiest rows of each interval, whose rates are kept for plots. */
  public static final int PLOTTED_ROWS = 500;

  /** Intervals for which these rates are kept. */
  public static final int PLOTTED_INTERVALS = 60;

  private CounterLimits() {}
}
