package io.heddle.northbound.raft.state;

import com.google.protobuf.InvalidProtocolBufferException;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Violation;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.TransactionResult;
import io.heddle.northbound.raft.state.SpeculativeExecution.Step;
import io.heddle.v1.Transaction;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the transactions of the log. A fault refuses the transaction, on all members alike.
 *
 * @param formatVersion the newest format version that this build supports
 * @param acceptsOverlong see {@link StateMachine#apply(Snapshot, Transaction, boolean)}
 */
public record ExecutionRules(int formatVersion, boolean acceptsOverlong) {
  /** The rules of this build in a new data folder. */
  public static final ExecutionRules USUAL = new ExecutionRules(FormatVersion.VERSION, false);

  private static final Logger LOG = LoggerFactory.getLogger(ExecutionRules.class);

  Step execute(Snapshot before, byte[] bytes) {
    try {
      return execute(before, Transaction.parseFrom(bytes));
    } catch (InvalidProtocolBufferException e) {
      return refused(before, "the transaction does not parse: " + e.getMessage());
    }
  }

  Step execute(Snapshot before, Transaction transaction) {
    try {
      return new Step(transaction, StateMachine.apply(before, transaction, acceptsOverlong));
    } catch (RuntimeException e) {
      LOG.error("A transaction was refused because it could not be applied", e);
      return refused(before, "the transaction could not be applied: " + e);
    }
  }

  static Step refused(Snapshot before, String why) {
    var outcome =
        new Outcome.Refused(Outcome.Reason.INVALID, List.of(new Violation(-1, "", "", why)));
    return new Step(
        Transaction.getDefaultInstance(), new TransactionResult(before, List.of(), outcome));
  }
}
