package io.heddle.northbound.guard;

import io.heddle.runtime.Timings;
import java.time.Duration;

/** Limits of commits while there are guards. */
public final class GuardLimits {
  /** Transactions that wait for their check at one member. */
  public static final int WAITING = 4_096;

  /** Size of these transactions. */
  public static final int WAITING_BYTES = 64 << 20;

  /**
   * Time that the oldest of them has waited, from which on no further one is admitted. Its client
   * would probably give up before the check.
   */
  public static final Duration BACKLOG = Timings.CALL.dividedBy(2);

  /** Checks of one transaction, if other members commit each time before it does. */
  public static final int ATTEMPTS = 50;

  /** Time that a member holds back its transactions for one of another member. */
  public static final Duration YIELD = Duration.ofSeconds(1);

  private GuardLimits() {}
}
