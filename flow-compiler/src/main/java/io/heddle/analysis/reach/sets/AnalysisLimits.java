package io.heddle.analysis.reach.sets;

import io.heddle.runtime.Timings;
import java.time.Duration;

/** Limits of the analysis of all packets. */
public final class AnalysisLimits {
  /** Time for one question. */
  public static final Duration TIME = Timings.CALL.minusSeconds(10);

  /** Time for the first question of a kind, which builds the model that later ones only update. */
  public static final Duration FIRST_TIME = Duration.ofMinutes(2);

  /** Time for a later plan, which may need parts of the model that no earlier one has built. */
  public static final Duration PLAN_TIME = FIRST_TIME;

  /** Time for a first plan. It builds the model for all switches and routers. */
  public static final Duration FIRST_PLAN_TIME = Timings.RESTORE;

  /** Rows of the configuration from which a first plan reports its progress. */
  public static final int ROWS_FOR_PROGRESS = 1_000;

  /** Time that a commit waits for its check if all guards about packets only warn. */
  public static final Duration WARNING_TIME = Duration.ofSeconds(5);

  /** BDD nodes of one model, some 30 bytes each. They also take at most an eighth of the heap. */
  public static final int NODES = 16_000_000;

  /** Routers on one path. */
  public static final int ROUTERS_ON_PATH = 16;

  /** Routers on all paths from one router's port to one destination. */
  public static final int ROUTERS_ON_ALL_PATHS = 20_000;

  /** Sentences in a plan. */
  public static final int CHANGES = 100;

  /** Pairs of a switch and a destination, and pairs of groups, that a plan compares. */
  public static final int COMPARISONS = 30_000;

  /** Pairs of groups whose replies a plan compares. */
  public static final int REPLY_COMPARISONS = 2_000;

  /** ACLs that one verification lists. */
  public static final int UNUSED_ACLS = 1_000;

  /**
   * Time that the model for checks of commits stays in memory after a question, if there are no
   * guards.
   */
  public static final Duration IDLE = Duration.ofMinutes(10);

  private AnalysisLimits() {}
}
