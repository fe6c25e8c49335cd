package io.heddle.model.apply;

import io.heddle.model.schema.Column;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.Violation;
import io.heddle.model.state.Configuration;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Outcome.Reason;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.TransactionResult;
import io.heddle.v1.Guard;
import io.heddle.v1.GuardCheck;
import io.heddle.v1.Transaction;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lets a transaction change the configuration only in the state in which it was checked against the
 * guards. The check itself is not a part of the state machine, because it has a time limit, and
 * members would disagree about its result.
 */
public final class GuardAdmission {
  private GuardAdmission() {}

  /**
   * Whether a transaction with this result must be checked. Facts, restores, the changes that a
   * migration copies from OVN, and commits that only delete guards need no check.
   */
  public static boolean needsCheck(
      Snapshot before, Transaction transaction, TransactionResult applied) {
    return !(before.rows(Guard.class).isEmpty() && applied.snapshot().rows(Guard.class).isEmpty())
        && isChecked(transaction)
        && Configuration.changes(applied.changes()).stream()
            .anyMatch(change -> change.kind().type() != Guard.class || change.after().isPresent());
  }

  /** Whether guards apply to a transaction, whatever it changes. */
  public static boolean isChecked(Transaction transaction) {
    return !transaction.getObservation()
        && transaction.getBackup().isEmpty()
        && !transaction.getOvsdb().hasImported()
        && !transaction.getChecked().getExempt();
  }

  /** The mark of a transaction that was checked in this state. */
  public static GuardCheck checkedIn(Snapshot snapshot, Transaction transaction) {
    var check = GuardCheck.newBuilder().setConfigurationRevision(snapshot.history.newest());
    return (selectsByFacts(transaction) ? check.setRevision(snapshot.revision()) : check).build();
  }

  /** Such a transaction may change other rows after the next fact. */
  private static boolean selectsByFacts(Transaction transaction) {
    return transaction.getOvsdb().getOperationsList().stream()
        .flatMap(
            operation ->
                Stream.of(
                    operation.getUpdate().getWhereList(),
                    operation.getMutate().getWhereList(),
                    operation.getDelete().getWhereList()))
        .flatMap(List::stream)
        .map(clause -> clause.getComparison().getColumn())
        .anyMatch(FACTS::contains);
  }

  /** The names of columns that change without a change of the configuration. */
  private static final Set<String> FACTS =
      Stream.concat(
              Stream.of("_version", "nb_cfg"),
              Schema.rows().kinds().stream()
                  .flatMap(kind -> kind.columns().stream())
                  .filter(Column::observed)
                  .map(Column::name))
          .collect(Collectors.toUnmodifiableSet());

  static TransactionResult follow(
      Snapshot before, Transaction transaction, TransactionResult applied) {
    if (!needsCheck(before, transaction, applied)
        || (transaction.hasChecked()
            && transaction.getChecked().equals(checkedIn(before, transaction)))) {
      return applied;
    }
    var why =
        new Violation(
            -1, "", "", "the transaction was not checked against the guards in the present state");
    return new TransactionResult(
        before, List.of(), new Outcome.Refused(Reason.STALE, List.of(why)));
  }
}
