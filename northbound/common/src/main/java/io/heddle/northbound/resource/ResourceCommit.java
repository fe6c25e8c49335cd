package io.heddle.northbound.resource;

import com.google.common.collect.Lists;
import com.google.protobuf.Message;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.ModelLimits;
import io.heddle.model.schema.SelectedRows;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.v1.Precondition;
import io.heddle.v1.Receipt;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.ResourceChange.Action;
import io.heddle.v1.ResourceResult;
import io.heddle.v1.Transaction;
import io.heddle.v1.UnchangedRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The transaction for a change of resources. Its preconditions name only the rows and addresses
 * that it depends on, so no address is given twice, and other commits do not hinder it.
 *
 * @param result without the receipt
 */
public record ResourceCommit(Transaction transaction, ResourceResult result) {
  /** Maximum number of attempts while other clients change the same rows. */
  public static final int ATTEMPTS = 50;

  /** Maximum number of resources in one change. */
  public static final int RESOURCES = 2_000;

  /**
   * Commits a change, and starts again after a conflict.
   *
   * @param fresh returns the cluster's newest rows
   * @param refusal makes the exception for a refusal by the store
   */
  public static ResourceResult run(
      ResourceChange change,
      Supplier<Snapshot> fresh,
      Supplier<UUID> uuids,
      Function<Transaction, Outcome> store,
      Function<Outcome.Refused, RuntimeException> refusal) {
    for (int i = 0; i < ATTEMPTS; i++) {
      var snapshot = fresh.get();
      var earlier = snapshot.receipts.of(change.getRequestId());
      if (earlier.isPresent()) {
        return result(change, snapshot).setReceipt(earlier.get()).build();
      }
      var commit = of(change, snapshot, uuids);
      var outcome =
          commit.transaction.getOperationsCount() > 0
              ? store.apply(commit.transaction)
              : new Outcome.Committed(
                  Receipt.newBuilder().setRevision(snapshot.revision()).build());
      if (outcome instanceof Outcome.Committed done) {
        return commit.result.toBuilder().setReceipt(done.receipt()).build();
      } else if (outcome instanceof Outcome.Refused refused
          && refused.reason() != Outcome.Reason.CONFLICT) {
        throw refusal.apply(refused);
      }
    }
    throw CommandFailure.refused(
        "other clients changed the same rows during each of " + ATTEMPTS + " attempts; try again");
  }

  public static ResourceCommit of(ResourceChange change, Snapshot base, Supplier<UUID> uuids) {
    if (change.getResourcesCount() > RESOURCES) {
      throw CommandFailure.invalid("one change has at most " + RESOURCES + " resources; divide it");
    }
    var transaction =
        Transaction.newBuilder()
            .setRequestId(change.getRequestId())
            .setConfirmWithinSeconds(change.getConfirmWithinSeconds());
    var notes = new ArrayList<String>();
    var rows = new Rows(base);
    for (var one :
        deletes(change) ? Lists.reverse(change.getResourcesList()) : change.getResourcesList()) {
      var draft = new Draft(rows, uuids, new ArrayList<>(), notes);
      draft(change.getAction(), Resources.typed(one), draft);
      var next = StateMachine.preview(rows.snapshot(), Edit.transaction(draft.operations()));
      if (next.outcome() instanceof Outcome.Refused refused) {
        throw CommandFailure.refused(refused.violations().get(0).toString());
      }
      transaction.addAllOperations(draft.operations());
      rows = new Rows(next.snapshot(), rows.read());
    }
    return new ResourceCommit(
        transaction.addAllPreconditions(preconditions(rows.read(), base)).build(),
        result(change, rows.snapshot()).addAllNotes(notes).build());
  }

  /** The transaction for a plan, which other commits must not make fail. */
  public Transaction planned() {
    return Edit.transaction(transaction.getOperationsList());
  }

  private static boolean deletes(ResourceChange change) {
    return change.getAction() == Action.DELETE || change.getAction() == Action.DELETE_IF_PRESENT;
  }

  private static <R extends Message> void draft(
      Action action, Resources.Typed<R> typed, Draft draft) {
    var kind = typed.kind();
    var wanted = typed.wanted();
    var rows = draft.rows();
    switch (action) {
      case CREATE -> kind.create(wanted, rows, draft);
      case UPDATE ->
          kind.update(
              wanted,
              kind.find(wanted, rows).orElseThrow(() -> kind.absent(wanted, rows)),
              rows,
              draft);
      case CREATE_IF_MISSING, CREATE_OR_UPDATE -> {
        var present = kind.find(wanted, rows);
        present.ifPresentOrElse(
            old -> kind.update(wanted, old, rows, draft), () -> kind.create(wanted, rows, draft));
        if (action == Action.CREATE_IF_MISSING
            && present.isPresent()
            && !draft.operations().isEmpty()) {
          throw CommandFailure.refused(
              wanted.getAllFields().values().iterator().next()
                  + " exists with other settings; --update changes them");
        }
      }
      case DELETE, DELETE_IF_PRESENT -> {
        if (kind.hasRows(wanted, rows)) {
          kind.delete(wanted, rows, draft);
        } else if (action == Action.DELETE) {
          throw kind.absent(wanted, rows);
        }
      }
      case UNRECOGNIZED -> throw CommandFailure.invalid("this release does not know the action");
    }
  }

  private static ResourceResult.Builder result(ResourceChange change, Snapshot after) {
    var result = ResourceResult.newBuilder();
    if (!deletes(change)) {
      change
          .getResourcesList()
          .forEach(
              one -> Resources.typed(one).find(new Rows(after)).ifPresent(result::addResources));
    }
    return result;
  }

  private static List<Precondition> preconditions(Set<UnchangedRows> read, Snapshot base) {
    if (FormatVersion.of(base) < FormatVersion.UNCHANGED_ROWS
        || read.size() > ModelLimits.PRECONDITIONS_PER_TRANSACTION) {
      return List.of(
          Precondition.newBuilder().setConfigurationRevision(base.history.newest()).build());
    }
    return read.stream()
        .map(some -> some.toBuilder().setCount(SelectedRows.of(some, base).orElseThrow().size()))
        // Only the existence of a switch matters, and a row that refers to a replaced one is
        // refused.
        .map(
            some ->
                some.getKind().equals("LogicalSwitch")
                        && !some.getField().endsWith(Mark.UPLINK.key())
                    ? some
                    : some.setRevision(base.revision()))
        .map(some -> Precondition.newBuilder().setRows(some).build())
        .toList();
  }
}
