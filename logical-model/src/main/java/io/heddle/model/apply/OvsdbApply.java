package io.heddle.model.apply;

import io.heddle.model.migration.Migrations;
import io.heddle.model.ovn.OvnDatabase;
import io.heddle.model.ovn.northbound.OvnWrites;
import io.heddle.model.relation.Execution;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.relation.OperationResult;
import io.heddle.model.relation.OvsdbError;
import io.heddle.model.relation.TransactionBudget;
import io.heddle.model.replay.OldRule;
import io.heddle.model.schema.ModelLimits;
import io.heddle.model.state.Draft;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.TransactionResult;
import io.heddle.v1.OvsdbTransaction;
import io.heddle.v1.Receipt;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies a transaction of an OVSDB client. The operations run on the OVN tables, and their changes
 * are then translated into changes of Heddle's rows. A pure function, like the rest of the state
 * machine.
 */
final class OvsdbApply {
  private static final TransactionBudget ALLOWANCE =
      new TransactionBudget(
          ModelLimits.OVSDB_SELECTED_ROWS_PER_TRANSACTION,
          ModelLimits.OVSDB_COMPARISONS_PER_TRANSACTION);

  private OvsdbApply() {}

  static TransactionResult apply(Snapshot before, OvsdbTransaction transaction) {
    if (transaction.hasImported()) {
      return imported(before, transaction);
    }
    if (transaction.getOperationsCount() > ModelLimits.OVSDB_OPERATIONS_PER_TRANSACTION) {
      return refused(
          before,
          List.of(),
          OvsdbError.RESOURCES_EXHAUSTED,
          "more than " + ModelLimits.OVSDB_OPERATIONS_PER_TRANSACTION + " operations");
    }
    var allowance =
        before.rules().has(OldRule.UNBOUNDED_SEARCHES) ? TransactionBudget.UNLIMITED : ALLOWANCE;
    var database = transaction.getSouthbound() ? OvnDatabase.SOUTHBOUND : OvnDatabase.NORTHBOUND;
    var execution = database.execute(before, OperationMessages.read(transaction), allowance);
    if (execution.changes().isEmpty()) {
      return unchanged(before, execution.results());
    }
    var refusal = database.refusal(before, execution.changes());
    if (refusal.isPresent()) {
      return refused(before, execution.results(), refusal.get().error(), refusal.get().details());
    }
    var following = Migrations.refusal(before).filter(why -> database == OvnDatabase.NORTHBOUND);
    if (following.isPresent()) {
      return refused(before, execution.results(), OvsdbError.NOT_ALLOWED, following.get());
    }
    var draft = new Draft(before, writer(database));
    write(database.writes(before, execution.changes()), draft);
    return settle(before, execution, draft);
  }

  /** Copies changes of OVN's own database. A whole network arrives at once, so it has no limits. */
  private static TransactionResult imported(Snapshot before, OvsdbTransaction transaction) {
    long follower = transaction.getImported().getFollower();
    if (Migrations.of(before).filter(row -> row.getFollower() == follower).isEmpty()) {
      return refused(before, List.of(), OvsdbError.NOT_OWNER, "this member does not follow OVN");
    }
    var database = OvnDatabase.NORTHBOUND;
    var execution =
        database.execute(before, OperationMessages.read(transaction), TransactionBudget.UNLIMITED);
    if (!execution.committed()) {
      return unchanged(before, execution.results());
    }
    var draft = new Draft(before, Draft.Writer.IMPORT);
    var keys = new ImportedKeys(before, draft, transaction.getImported().getKeysList());
    keys.reserve();
    write(database.writes(before, execution.changes()), draft);
    keys.write();
    return settle(before, execution, draft);
  }

  private static void write(List<OvnWrites.Write> writes, Draft draft) {
    for (var write : writes) {
      if (write.row().isPresent()) {
        draft.put(0, write.kind(), write.uuid(), write.row().get());
      } else {
        draft.delete(0, write.kind(), write.uuid());
      }
    }
  }

  private static TransactionResult settle(Snapshot before, Execution execution, Draft draft) {
    var violations = draft.settle();
    if (!violations.isEmpty()) {
      var why = violations.get(0).toString();
      return refused(before, execution.results(), OvsdbError.CONSTRAINT_VIOLATION, why);
    }
    var changes = draft.changes();
    long revision = changes.isEmpty() ? before.revision() : before.revision() + 1;
    var after = draft.seal(revision, "", Receipt.getDefaultInstance());
    return new TransactionResult(
        after, changes, new Outcome.Executed(revision, execution.results()));
  }

  /**
   * Southbound writes are fully validated, unlike northbound ones: Heddle also writes to these
   * rows, and an accepted duplicate would make its own writes fail.
   */
  private static Draft.Writer writer(OvnDatabase database) {
    return database == OvnDatabase.SOUTHBOUND ? Draft.Writer.OBSERVER : Draft.Writer.OVN;
  }

  private static TransactionResult unchanged(Snapshot before, List<OperationResult> results) {
    return new TransactionResult(
        before, List.of(), new Outcome.Executed(before.revision(), results));
  }

  /** Rejects a transaction because of Heddle's own limits, such as exhausted tunnel keys. */
  private static TransactionResult refused(
      Snapshot before, List<OperationResult> results, String error, String details) {
    var told = new ArrayList<>(results);
    told.add(new OperationResult.Failed(OvsdbError.of(error, details)));
    return unchanged(before, told);
  }
}
