package io.heddle.model.change;

import java.time.Duration;

/** Limits for the replies about plans and the history. */
public final class ChangeLimits {
  /** Bytes of the rows that a plan or a difference lists. */
  public static final int LISTED_BYTES = 32 << 20;

  /** New problems in a plan, and resolved ones. */
  public static final int LISTED_PROBLEMS = 1_000;

  /** Routes of BGP that a plan lists as announced, and as withdrawn. */
  public static final int LISTED_ROUTES = 100;

  /** Rows of other clients that a plan with an owner lists. */
  public static final int FOREIGN_ROWS = 20;

  /** Rows that are named for each commit of the history. */
  public static final int NAMED_ROWS = 3;

  /** Refused connections that a plan lists. */
  public static final int LISTED_CONNECTIONS = 1_000;

  /** Time in which a plan replays observed connections. */
  public static final Duration REPLAY_TIME = Duration.ofSeconds(30);

  private ChangeLimits() {}
}
