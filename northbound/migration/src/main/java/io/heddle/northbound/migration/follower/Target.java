package io.heddle.northbound.migration.follower;

import io.heddle.model.relation.OperationResult;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.v1.Transaction;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.UnaryOperator;

/** The rows into which OVN's are copied: those of the store, or of a trial. */
public interface Target {
  Snapshot snapshot();

  /**
   * @throws IOException if the outcome is unknown
   */
  Outcome commit(Transaction transaction) throws IOException;

  static Target of(Store store) {
    return of(store, transaction -> transaction);
  }

  /**
   * @param completion is applied to each transaction
   */
  static Target of(Store store, UnaryOperator<Transaction> completion) {
    return new Target() {
      @Override
      public Snapshot snapshot() {
        return store.snapshot();
      }

      @Override
      public Outcome commit(Transaction transaction) throws IOException {
        try {
          return store.commit(completion.apply(transaction)).get();
        } catch (ExecutionException e) {
          throw new IOException(e.getCause().getMessage(), e);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new InterruptedIOException("interrupted");
        }
      }
    };
  }

  /** Commits a transaction, and returns the reason if it is refused. */
  default Optional<String> refusal(Transaction transaction) throws IOException {
    return reason(commit(transaction));
  }

  /** Returns why a transaction was refused; empty if it was committed. */
  static Optional<String> reason(Outcome outcome) {
    if (outcome instanceof Outcome.Executed executed) {
      return executed.results().stream()
          .filter(OperationResult.Failed.class::isInstance)
          .map(failed -> ((OperationResult.Failed) failed).error().details())
          .findFirst();
    }
    return outcome instanceof Outcome.Refused refused
        ? Optional.of(refused.violations().get(0).toString())
        : Optional.empty();
  }
}
