package io.heddle.northbound.guard;

import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.analysis.GuardText;
import io.heddle.model.apply.GuardAdmission;
import io.heddle.model.apply.PrunedGuards;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.schema.Violation;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Outcome.Reason;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.AuditLog;
import io.heddle.model.store.LastCommits;
import io.heddle.model.store.Store;
import io.heddle.model.store.Store.Listener;
import io.heddle.model.store.Store.Subscription;
import io.heddle.model.store.Store.UnavailableException;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Guard;
import io.heddle.v1.GuardResult;
import io.heddle.v1.Transaction;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks transactions against the guards before it commits them. The state machine refuses a
 * transaction if the configuration has changed since its check, or if it had none and there are
 * guards ({@link GuardAdmission}). Then it is checked again, so no commit of any member can come
 * between a check and its commit. Without guards, transactions go straight to the store. A commit
 * that is cancelled before the end of its check never reaches the store.
 */
public final class GuardedStore implements Store {
  private static final Logger LOG = LoggerFactory.getLogger(GuardedStore.class);

  private final Store store;
  private final AccessAnalysis analysis;
  private final Turns turns;
  private final CheckQueue checks;

  public GuardedStore(
      Store store, AccessAnalysis analysis, MemberMessenger messenger, Scheduler scheduler) {
    this.store = store;
    this.analysis = analysis;
    this.turns = new Turns(messenger, scheduler);
    this.checks = new CheckQueue(GuardLimits.BACKLOG, scheduler);
  }

  @Override
  public CompletableFuture<Outcome> commit(Transaction transaction) {
    return commit(transaction, store::commit, Runnable::run);
  }

  @Override
  public CompletableFuture<Outcome> commit(Transaction transaction, Executor answering) {
    return commit(transaction, unchecked -> store.commit(unchecked, answering), answering);
  }

  private CompletableFuture<Outcome> commit(
      Transaction transaction,
      Function<Transaction, CompletableFuture<Outcome>> directly,
      Executor answering) {
    if (!GuardAdmission.isChecked(transaction)) {
      return directly.apply(transaction);
    }
    // Heartbeats of agents, tests of the store and deletions of guards must not wait for checks.
    boolean harmless =
        transaction.getOvsdb().getSouthbound()
            || transaction.getSerializedSize() == 0
            || deletesOnlyGuards(transaction);
    var result = new CompletableFuture<Outcome>();
    if (harmless || store.snapshot().rows(Guard.class).isEmpty()) {
      var unchecked = directly.apply(transaction);
      BackgroundTasks.whenComplete(
          unchecked,
          (outcome, failure) -> {
            if (isStale(outcome)) {
              queue(transaction, result, answering);
            } else {
              complete(result, outcome, failure);
            }
          });
      return BackgroundTasks.cancelling(result, unchecked);
    }
    queue(transaction, result, answering);
    return result;
  }

  private static void complete(
      CompletableFuture<Outcome> result, Outcome outcome, Throwable failure) {
    if (failure == null) {
      result.complete(outcome);
    } else {
      result.completeExceptionally(failure);
    }
  }

  private static boolean deletesOnlyGuards(Transaction transaction) {
    return transaction.getOperationsCount() > 0
        && transaction.getOperationsList().stream()
            .allMatch(
                operation ->
                    operation.getDelete().getKind().equals(Guard.getDescriptor().getName()));
  }

  private static boolean isStale(Outcome outcome) {
    return outcome instanceof Outcome.Refused refused && refused.reason() == Reason.STALE;
  }

  private void queue(
      Transaction transaction, CompletableFuture<Outcome> result, Executor answering) {
    checks.add(
        transaction.getSerializedSize(),
        result,
        () -> {
          var last =
              turns
                  .othersDone()
                  .thenComposeAsync(turn -> attempt(transaction, result), checks.thread())
                  .thenComposeAsync(
                      outcome ->
                          isStale(outcome)
                              ? again(transaction, result)
                              : CompletableFuture.completedFuture(outcome),
                      checks.thread());
          checks.continuesUntil(last);
          BackgroundTasks.whenComplete(
              last, (outcome, failure) -> complete(result, outcome, failure), answering);
        });
  }

  /** Repeats the check of a transaction, for which the other members now wait. */
  private CompletableFuture<Outcome> again(Transaction transaction, CompletableFuture<?> result) {
    return again(transaction, result, 1).whenComplete((outcome, failure) -> turns.done());
  }

  private CompletableFuture<Outcome> again(
      Transaction transaction, CompletableFuture<?> result, int attempts) {
    if (attempts == GuardLimits.ATTEMPTS) {
      return CompletableFuture.failedFuture(
          UnavailableException.untouched(
              "the store is busy: other commits came first " + GuardLimits.ATTEMPTS + " times"));
    }
    turns.ask();
    return attempt(transaction, result)
        .thenCompose(
            outcome ->
                isStale(outcome)
                    ? again(transaction, result, attempts + 1)
                    : CompletableFuture.completedFuture(outcome));
  }

  /**
   * @param result only to notice its cancellation
   */
  private CompletableFuture<Outcome> attempt(Transaction transaction, CompletableFuture<?> result) {
    return store
        .fresh()
        .thenComposeAsync(
            before -> {
              requireWanted(result);
              var applied = StateMachine.preview(before, transaction);
              return GuardAdmission.needsCheck(before, transaction, applied)
                  ? analysis
                      .objections(before, applied.snapshot())
                      .thenCompose(
                          found ->
                              PrunedGuards.added(
                                  found,
                                  before,
                                  transaction,
                                  applied.snapshot(),
                                  kept -> analysis.objections(before, kept)))
                      .thenCompose(objections -> decide(transaction, before, objections, result))
                  : write(transaction, result);
            },
            checks.thread());
  }

  private CompletableFuture<Outcome> decide(
      Transaction transaction,
      Snapshot before,
      List<GuardResult> objections,
      CompletableFuture<?> result) {
    var refusing = objections.stream().filter(GuardResult::getRefuses).toList();
    if (!refusing.isEmpty()) {
      LOG.info(
          "Refused a transaction of {}: {}",
          transaction.getOrigin().getDoor(),
          GuardText.sentence(refusing.get(0)));
      var violations =
          refusing.stream()
              .map(guard -> new Violation(-1, "", "", GuardText.sentence(guard)))
              .toList();
      return CompletableFuture.completedFuture(
          new Outcome.Refused(Reason.GUARD, violations, refusing));
    }
    var checked =
        transaction.toBuilder().setChecked(GuardAdmission.checkedIn(before, transaction)).build();
    return write(checked, result)
        .thenApply(outcome -> withWarnings(transaction, outcome, objections));
  }

  private static Outcome withWarnings(
      Transaction transaction, Outcome outcome, List<GuardResult> objections) {
    var warnings = objections.stream().map(GuardText::sentence).toList();
    if (!(outcome instanceof Outcome.Refused)) {
      warnings.forEach(
          warning ->
              LOG.warn(
                  "After a transaction of {}, {}", transaction.getOrigin().getDoor(), warning));
    }
    return outcome instanceof Outcome.Committed committed
        ? new Outcome.Committed(committed.receipt().toBuilder().addAllWarnings(warnings).build())
        : outcome;
  }

  private CompletableFuture<Outcome> write(Transaction transaction, CompletableFuture<?> result) {
    requireWanted(result);
    var commit = store.commit(transaction, Runnable::run);
    BackgroundTasks.whenCancelled(result, () -> commit.cancel(false));
    return commit;
  }

  private static void requireWanted(CompletableFuture<?> result) {
    if (result.isCancelled()) {
      throw UnavailableException.untouched("the client has cancelled the commit");
    }
  }

  @Override
  public Snapshot snapshot() {
    return store.snapshot();
  }

  @Override
  public CompletableFuture<Snapshot> fresh() {
    return store.fresh();
  }

  @Override
  public Subscription subscribe(Listener listener) {
    return store.subscribe(listener);
  }

  @Override
  public Subscription listen(Listener listener) {
    return store.listen(listener);
  }

  @Override
  public LastCommits lastCommits() {
    return store.lastCommits();
  }

  @Override
  public AuditLog audit() {
    return store.audit();
  }

  /** Takes no more transactions for checks. The underlying store is closed by its creator. */
  @Override
  public void close() {
    checks.close();
    turns.close();
  }
}
