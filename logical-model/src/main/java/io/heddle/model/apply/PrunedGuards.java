package io.heddle.model.apply;

import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.Guard;
import io.heddle.v1.GuardResult;
import io.heddle.v1.Operation;
import io.heddle.v1.Transaction;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Guards that a commit deletes only because its file lacks them. They still judge that commit,
 * because a slip that removes a rule from a file may remove its guard too.
 */
public final class PrunedGuards {
  private static final String HINT =
      "the commit would prune this guard; to give it up, delete it by name first";

  private PrunedGuards() {}

  /**
   * Adds the objections of the pruned guards to those of the others.
   *
   * @param after the result of the transaction
   * @param analysis returns the objections to a result
   */
  public static CompletableFuture<List<GuardResult>> added(
      List<GuardResult> objections,
      Snapshot before,
      Transaction transaction,
      Snapshot after,
      Function<Snapshot, CompletableFuture<List<GuardResult>>> analysis) {
    var pruned = pruned(before, transaction, after);
    if (pruned.isEmpty()) {
      return CompletableFuture.completedFuture(objections);
    }
    var puts = pruned.stream().map(row -> Edit.put(row.uuid(), row.value())).toList();
    var kept = StateMachine.preview(after, Edit.observation(puts));
    if (kept.outcome() instanceof Outcome.Refused refused) {
      return CompletableFuture.failedFuture(
          new IllegalStateException(HINT + ": " + refused.violations()));
    }
    var names = pruned.stream().map(Row::name).collect(Collectors.toSet());
    return analysis
        .apply(kept.snapshot())
        .thenApply(
            all ->
                Stream.concat(
                        objections.stream(),
                        all.stream()
                            .filter(result -> names.contains(result.getGuard()))
                            .map(PrunedGuards::withHint))
                    .toList());
  }

  /** Leaves out the limits of deletions, which outlast every kind of deletion. */
  private static List<Row> pruned(Snapshot before, Transaction transaction, Snapshot after) {
    if (transaction.getOwner().isEmpty() && transaction.getPrunedGuardsCount() == 0) {
      return List.of();
    }
    var kind = Schema.rows().kind(Guard.class);
    var named =
        Stream.concat(
                after.rows(Guard.class).values().stream(),
                transaction.getOperationsList().stream()
                    .map(Operation::getDelete)
                    .filter(ref -> ref.getKind().equals(kind.name()))
                    .flatMap(ref -> before.find(kind, ref).stream())
                    .filter(row -> !transaction.getPrunedGuardsList().contains(row.name())))
            .map(Row::name)
            .collect(Collectors.toSet());
    return before.rows(Guard.class).values().stream()
        .filter(row -> !named.contains(row.name()) && after.row(Guard.class, row.uuid()).isEmpty())
        .filter(row -> !row.as(Guard.class).getRule().equals("deletes-at-most"))
        .toList();
  }

  private static GuardResult withHint(GuardResult result) {
    var reason = result.getReason().isEmpty() ? HINT : result.getReason() + "; " + HINT;
    return result.toBuilder().setReason(reason).build();
  }
}
