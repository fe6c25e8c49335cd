package io.heddle.northbound.resource;

import com.google.common.collect.Maps;
import io.heddle.model.schema.ModelLimits;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.SelectedRows;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.rule.AddedAccess;
import io.heddle.northbound.resource.stored.Implied;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.v1.ChangePlan;
import io.heddle.v1.Dns;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Precondition;
import io.heddle.v1.Receipt;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.ResourceResult;
import io.heddle.v1.RowDifference;
import io.heddle.v1.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The transaction for a change of resources. Its preconditions name only the rows and addresses
 * that it depends on, so no address is given twice, and other commits do not hinder it.
 *
 * @param result without the receipt
 * @param after the rows with the change
 * @param differences the resources, and the request's own rows, that differ
 * @param basis the last revision that changed the configuration before it
 */
public record ResourceCommit(
    Transaction transaction,
    ResourceResult result,
    Snapshot after,
    List<RowDifference> differences,
    long basis) {
  /** Maximum number of attempts while other clients change the same rows. */
  public static final int ATTEMPTS = 50;

  /** Maximum number of resources in one change. */
  public static final int RESOURCES = 20_000;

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
    var rows = new Rows(base);
    var declaration = new Declaration(new Request(change, rows), rows, uuids);
    declaration.run();
    var transaction = transaction(declaration);
    var after = declaration.rows().snapshot();
    var differences =
        transaction.getOperationsCount() == 0
            ? List.<RowDifference>of()
            : ResourceDifferences.of(declaration);
    var result =
        result(change, after)
            .addAllNotes(declaration.notes())
            .setDifference(
                ResourceDifferences.listed(
                    differences.stream().map(ResourceDifferences::withoutValues).toList()));
    return new ResourceCommit(
        transaction, result.build(), after, differences, base.history.newest());
  }

  static Transaction transaction(Declaration declaration) {
    var change = declaration.request().change();
    var transaction =
        Transaction.newBuilder()
            .setRequestId(change.getRequestId())
            .setConfirmWithinSeconds(change.getConfirmWithinSeconds())
            .setKeepObserved(change.getKeepObserved())
            .addAllPrunedGuards(declaration.request().prunedGuards())
            .addAllOperations(declaration.edits().operations());
    int operations = transaction.getOperationsCount();
    int most = ModelLimits.OPERATIONS_PER_LARGE_TRANSACTION;
    if (operations > most) {
      throw CommandFailure.refused(
          "the change writes %d rows, but one commit has at most %d; divide it"
              .formatted(operations, most));
    }
    if (operations > 0) {
      transaction.addAllPreconditions(preconditions(declaration));
    }
    transaction.setLarge(
        operations > ModelLimits.OPERATIONS_PER_TRANSACTION
            || transaction.getPreconditionsCount() > ModelLimits.PRECONDITIONS_PER_TRANSACTION);
    return transaction.build();
  }

  /** The transaction for a plan, which other commits must not make fail. */
  public Transaction planned() {
    return Transaction.newBuilder()
        .addAllOperations(transaction.getOperationsList())
        .addAllPrunedGuards(transaction.getPrunedGuardsList())
        .setLarge(transaction.getLarge())
        .setKeepObserved(transaction.getKeepObserved())
        .build();
  }

  /**
   * Adds the resources, the notes and the rows of other clients to the plan of {@link #planned}.
   */
  public ChangePlan explained(ChangePlan plan, ResourceChange change) {
    var owners = Request.owners(change);
    var rows = new Rows(after).unrecorded();
    var explained =
        plan.toBuilder().setOwner(String.join(", ", owners)).addAllNotes(result.getNotesList());
    if (!owners.isEmpty()) {
      Optional.of(OtherClients.staying(rows, owners))
          .filter(foreign -> foreign.getAdded() > 0)
          .ifPresent(explained::setForeignRows);
      owners.stream()
          .flatMap(owner -> AddedAccess.of(rows, owner).stream())
          .distinct()
          .forEach(explained::addAddedAccess);
    }
    if (differences.stream().anyMatch(one -> one.getUuid().isEmpty())) {
      var withFields =
          Maps.uniqueIndex(
              plan.getDifference().getRowsList(), row -> row.getKind() + row.getUuid());
      explained.setResources(
          ResourceDifferences.listed(
              differences.stream()
                  .map(one -> withFields.getOrDefault(one.getKind() + one.getUuid(), one))
                  .toList()));
    }
    if (change.getSavePlan()) {
      explained.setSaved(
          planned().toBuilder()
              .addPreconditions(Precondition.newBuilder().setConfigurationRevision(basis)));
    }
    return explained.build();
  }

  private static ResourceResult.Builder result(ResourceChange change, Snapshot after) {
    var result = ResourceResult.newBuilder();
    var rows = new Rows(after).unrecorded();
    if (!Request.deletes(change)) {
      change.getResourcesList().stream()
          .filter(one -> !one.hasRow())
          .forEach(one -> Resources.typed(one).find(rows).ifPresent(result::addResources));
    }
    return result;
  }

  private static List<Precondition> preconditions(Declaration declaration) {
    var base = declaration.base().snapshot();
    // No other client can refer to a row that this change creates.
    var read =
        declaration.base().read().stream()
            .filter(some -> !declaration.creates(some.getValue()))
            .toList();
    var unselected =
        Stream.concat(
                declaration.edits().touchedRows().filter(ResourceCommit::hasNoIndex),
                declaration.edits().rawChanges().flatMap(change -> change.before().stream()))
            .toList();
    if (read.size() + unselected.size() > ModelLimits.PRECONDITIONS_PER_LARGE_TRANSACTION) {
      return List.of(
          Precondition.newBuilder().setConfigurationRevision(base.history.newest()).build());
    }
    boolean many = read.size() > ModelLimits.PRECONDITIONS_PER_TRANSACTION;
    var selected = new SelectedRows(base);
    var preconditions = new ArrayList<Precondition>();
    for (var some : read) {
      var rows = selected.of(some).orElseThrow();
      var unchanged = some.toBuilder().setCount(rows.size());
      // Only the existence of a switch matters, and a row that refers to a replaced one is refused.
      // Of thousands of ports, some always go up or down.
      boolean counted =
          some.getKind().equals("LogicalSwitch")
              ? !some.getField().endsWith(Mark.UPLINK.key())
              : many && some.getKind().equals("LogicalSwitchPort");
      if (!counted || rows.stream().anyMatch(row -> declaration.edits().touches(row.uuid()))) {
        unchanged.setRevision(base.revision());
      }
      preconditions.add(Precondition.newBuilder().setRows(unchanged).build());
    }
    unselected.forEach(
        row -> preconditions.add(Edit.unchanged(row.kind().type(), row.uuid(), row.version())));
    return preconditions;
  }

  /** Whether a change finds the row without a selection that a precondition could name. */
  private static boolean hasNoIndex(Row row) {
    return row.value() instanceof Dns
        || (row.value() instanceof LogicalSwitchPort port && Implied.has(port));
  }
}
