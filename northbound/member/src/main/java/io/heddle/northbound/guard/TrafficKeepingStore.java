package io.heddle.northbound.guard;

import io.heddle.model.analysis.Forecast;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.change.TrafficForecast;
import io.heddle.model.observation.ConnectionReader;
import io.heddle.model.observation.Traffic;
import io.heddle.model.schema.Violation;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Outcome.Reason;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.AuditLog;
import io.heddle.model.store.LastCommits;
import io.heddle.model.store.Store;
import io.heddle.northbound.view.TrafficView;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Pool;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.PlannedTraffic;
import io.heddle.v1.Transaction;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Refuses a transaction with {@code keep_observed} if an observed connection would fail, or if the
 * samples cannot tell. Other transactions go straight to the store. Commits of other clients
 * between the check and the commit are not considered, because they would starve a long check.
 */
public final class TrafficKeepingStore implements Store {
  /** Connections that a refusal names. */
  private static final int NAMED = 10;

  private final Store store;
  private final Reachability compiler;
  private final ConnectionReader observed;
  private final Scheduler scheduler;

  private final Pool checks;

  /** One check at a time, because each keeps a second version of the flows. */
  private CompletableFuture<Boolean> last = CompletableFuture.completedFuture(true);

  public TrafficKeepingStore(
      Store store, Reachability compiler, ConnectionReader observed, Scheduler scheduler) {
    this.store = store;
    this.compiler = compiler;
    this.observed = observed;
    this.scheduler = scheduler;
    this.checks = scheduler.pool("heddle-replay", 1);
  }

  @Override
  public CompletableFuture<Outcome> commit(Transaction transaction) {
    return transaction.getKeepObserved() ? checked(transaction) : store.commit(transaction);
  }

  @Override
  public CompletableFuture<Outcome> commit(Transaction transaction, Executor answering) {
    return transaction.getKeepObserved()
        ? Store.super.commit(transaction, answering)
        : store.commit(transaction, answering);
  }

  private synchronized CompletableFuture<Outcome> checked(Transaction transaction) {
    var result = new CompletableFuture<Outcome>();
    last =
        last.thenCompose(turn -> store.fresh())
            .thenCompose(fresh -> compiler.forecast(transaction, fresh.revision()))
            .thenCompose(
                forecast ->
                    observed
                        .traffic()
                        .thenComposeAsync(
                            traffic -> decide(transaction, forecast, traffic, result), checks))
            .handle(
                (outcome, failure) ->
                    failure == null
                        ? result.complete(outcome)
                        : result.completeExceptionally(failure));
    return result;
  }

  /**
   * @param result only to notice its cancellation
   */
  private CompletableFuture<Outcome> decide(
      Transaction transaction, Forecast forecast, Traffic traffic, CompletableFuture<?> result) {
    if (forecast.result().outcome() instanceof Outcome.Refused refused) {
      return CompletableFuture.completedFuture(refused);
    }
    var plan = TrafficForecast.of(transaction, forecast, traffic, scheduler::nanos);
    if (plan.filter(PlannedTraffic::getRefuses).isPresent()) {
      var reasons =
          TrafficView.objections(plan.get(), NAMED).stream()
              .map(line -> new Violation(-1, "", "", line));
      return CompletableFuture.completedFuture(
          new Outcome.Refused(Reason.TRAFFIC, reasons.toList()));
    } else if (result.isCancelled()) {
      throw UnavailableException.untouched("the client has cancelled the commit");
    }
    var commit = store.commit(transaction.toBuilder().clearKeepObserved().build(), Runnable::run);
    BackgroundTasks.whenCancelled(result, () -> commit.cancel(false));
    return commit.thenApply(
        outcome ->
            outcome instanceof Outcome.Committed done && plan.isPresent()
                ? new Outcome.Committed(
                    done.receipt().toBuilder().addWarnings(TrafficView.caution(plan.get())).build())
                : outcome);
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
    var unused = checks.finish();
  }
}
