package io.heddle.runtime;

import java.time.Duration;

/** The durations that several parts share, or from which they derive their own. */
public final class Timings {
  /** How long a part collects commits before it follows them. */
  public static final Duration GATHERING = Duration.ofMillis(20);

  /** The pause before a failed request to the store is repeated. */
  public static final Duration RETRY = Duration.ofMillis(500);

  /** The time between two reports of a member to the others. */
  public static final Duration REPORT = Duration.ofMillis(500);

  /** The time for a member or a switch to answer a question. */
  public static final Duration ANSWER = Duration.ofSeconds(2);

  /** The time between the packets by which a switch knows that it has a controller. */
  public static final Duration HEARTBEAT = Duration.ofSeconds(1);

  /** Open vSwitch revalidates its cached flows, and reads their counters, this often. */
  public static final Duration REVALIDATION = Duration.ofMillis(500);

  /** How long a member or a connection must last before hosts move because of it. */
  public static final Duration STEADY = Duration.ofSeconds(5);

  /** How long a client waits for an ordinary call. The server's work must end earlier. */
  public static final Duration CALL = Duration.ofSeconds(30);

  /** The time for the largest restore or import. */
  public static final Duration RESTORE = Duration.ofMinutes(10);

  /** How long a dropped connection is reported as a problem. */
  public static final Duration REPORTED = Duration.ofMinutes(1);

  /** The time for a southbound to close its connections. */
  public static final Duration CLOSING = Duration.ofSeconds(5);

  private Timings() {}
}
