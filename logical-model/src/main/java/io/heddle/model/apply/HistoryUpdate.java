package io.heddle.model.apply;

import io.heddle.model.replay.OldRule;
import io.heddle.model.state.Change;
import io.heddle.model.state.Configuration;
import io.heddle.model.state.History;
import io.heddle.model.state.PastCommit;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.TransactionResult;
import io.heddle.v1.Transaction;
import io.heddle.v1.UnconfirmedCommit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Gives the snapshot after a transaction its {@link History}. */
final class HistoryUpdate {
  private HistoryUpdate() {}

  @SuppressWarnings("ReferenceEquality") // A refused transaction returns the same snapshot.
  static TransactionResult follow(
      Snapshot before, Transaction transaction, TransactionResult applied) {
    var after = applied.snapshot();
    if (after == before) {
      return applied;
    }
    var history = before.history;
    boolean recovery = transaction.getObservation() && !transaction.getBackup().isEmpty();
    if (before.rules().has(OldRule.NO_HISTORY) || recovery) {
      history = History.after(after.revision());
    } else if (!transaction.getObservation()) {
      history = next(history, after, transaction, Configuration.changes(applied.changes()));
    }
    return new TransactionResult(after.with(history), applied.changes(), applied.outcome());
  }

  private static History next(
      History history, Snapshot after, Transaction transaction, List<Change> changes) {
    var added =
        changes.isEmpty()
            ? Optional.<PastCommit>empty()
            : Optional.of(PastCommit.of(after.revision(), transaction, changes));
    var next = added.isPresent() ? history.with(added.get()) : history;
    if (history.held().isEmpty() && after.rows(UnconfirmedCommit.class).isEmpty()) {
      return next;
    }
    return next.holding(
        Stream.concat(history.held().stream(), added.stream())
            .filter(commit -> Confirmations.deadline(after, commit.revision()).isPresent())
            .toList());
  }
}
