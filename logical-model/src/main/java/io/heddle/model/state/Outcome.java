package io.heddle.model.state;

import io.heddle.model.relation.OperationResult;
import io.heddle.model.schema.ModelLimits;
import io.heddle.model.schema.Violation;
import io.heddle.v1.GuardResult;
import io.heddle.v1.Receipt;
import java.util.List;

/** Outcome of a transaction. */
public sealed interface Outcome {
  /** The transaction is in effect from the receipt's revision on. */
  record Committed(Receipt receipt) implements Outcome {}

  /**
   * Outcome of an {@code OvsdbTransaction}: one result per operation, and one more if the commit
   * failed. The transaction is in effect from the revision on, or has no effect if an operation
   * failed or a wait was not met.
   */
  record Executed(long revision, List<OperationResult> results) implements Outcome {}

  /**
   * The transaction was rejected and has no effect.
   *
   * @param guards those that refuse it, if that is the reason
   */
  record Refused(Reason reason, List<Violation> violations, List<GuardResult> guards)
      implements Outcome {
    public Refused(Reason reason, List<Violation> violations) {
      this(reason, violations, List.of());
    }
  }

  enum Reason {
    /** The transaction is invalid, by itself or together with the existing rows. */
    INVALID,
    /** A precondition failed: a row or the store has another version than expected. */
    CONFLICT,
    /** The transaction exceeds one of {@link ModelLimits}. */
    LIMIT,
    /** The transaction would break a guard, or leave it undecided. */
    GUARD,
    /** There are guards, and the transaction was not checked against them in the present state. */
    STALE,
    /** The transaction must keep the observed connections, and would not or may not. */
    TRAFFIC
  }
}
