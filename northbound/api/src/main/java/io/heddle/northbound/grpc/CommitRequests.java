package io.heddle.northbound.grpc;

import com.google.rpc.Code;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.heddle.model.problem.MatchCheck;
import io.heddle.model.schema.ModelLimits;
import io.heddle.model.schema.TextCheck;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Store;
import io.heddle.northbound.access.EndpointClient;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.Receipt;
import io.heddle.v1.Transaction;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;

/** Passes valid transactions to the store. Transactions that exceed a limit never reach the log. */
final class CommitRequests {
  private final Store store;
  private final MatchCheck language;
  private final ApiLimits limits;
  private final GrpcErrors refusals;
  private final Semaphore places;

  CommitRequests(Store store, MatchCheck language, ApiLimits limits, GrpcErrors refusals) {
    this.store = store;
    this.language = language;
    this.limits = limits;
    this.refusals = refusals;
    this.places = new Semaphore(limits.commits());
  }

  /**
   * Commits for the current call. Its end, by the client or by its deadline, drops a transaction
   * that still waits. Sends the receipt from the store's thread, because that only queues it for
   * the connection.
   *
   * @param threads check the transaction
   */
  void commit(Transaction transaction, CallThreads threads, StreamObserver<Receipt> client) {
    if (!places.tryAcquire()) {
      client.onError(GrpcErrors.busy("commits", limits.commits()));
      return;
    }
    var call = Context.current();
    var caller = Caller.current();
    var checking = threads.forCommit(transaction.getSerializedSize());
    var outcome =
        CompletableFuture.completedFuture(transaction)
            .thenComposeAsync(asked -> submit(asked, caller, call), checking);
    BackgroundTasks.whenComplete(
        outcome,
        (result, failure) -> {
          places.release();
          if (!call.isCancelled()) {
            answer(transaction, result, failure, client);
          }
        });
  }

  CompletableFuture<Outcome> submit(Transaction transaction, EndpointClient caller, Context call) {
    var refused =
        call.isCancelled() ? Optional.<StatusRuntimeException>empty() : refusal(transaction);
    if (refused.isPresent()) {
      return CompletableFuture.failedFuture(refused.get());
    } else if (call.isCancelled()) {
      return CompletableFuture.failedFuture(new CancellationException());
    }
    var commit =
        store.commit(transaction.toBuilder().setOrigin(caller.origin()).build(), Runnable::run);
    call.addListener(ended -> commit.cancel(false), Runnable::run);
    return commit;
  }

  /** The error for a transaction that must not reach the log, if it is one. */
  Optional<StatusRuntimeException> refusal(Transaction transaction) {
    if (transaction.getObservation()) {
      return Optional.of(refusals.invalid("observation", "only Heddle itself can set this field"));
    }
    if (transaction.hasOvsdb()) {
      return Optional.of(
          refusals.invalid("ovsdb", "only Heddle's OVSDB server can set this field"));
    }
    if (!transaction.getBackup().isEmpty()) {
      return Optional.of(refusals.invalid("backup", "only Restore can set this field"));
    }
    if (transaction.hasOrigin()) {
      return Optional.of(refusals.invalid("origin", "only Heddle itself can set this field"));
    }
    if (transaction.hasChecked()) {
      return Optional.of(refusals.invalid("checked", "only Heddle itself can set this field"));
    }
    var tooMuch = ModelLimits.exceeded(transaction);
    if (!tooMuch.isEmpty()) {
      return Optional.of(
          refusals.of(new Outcome.Refused(Outcome.Reason.LIMIT, tooMuch), transaction));
    }
    var faults = TextCheck.faults(transaction);
    if (faults.isEmpty()) {
      faults = language.faults(transaction, store.snapshot());
    }
    return faults.isEmpty()
        ? Optional.empty()
        : Optional.of(
            refusals.of(new Outcome.Refused(Outcome.Reason.INVALID, faults), transaction));
  }

  private void answer(
      Transaction transaction, Outcome outcome, Throwable failure, StreamObserver<Receipt> client) {
    if (failure != null) {
      client.onError(failed(failure));
    } else if (outcome instanceof Outcome.Refused refused) {
      client.onError(refusals.of(refused, transaction));
    } else if (outcome instanceof Outcome.Committed committed) {
      client.onNext(committed.receipt());
      client.onCompleted();
    }
  }

  static StatusRuntimeException failed(Throwable failure) {
    var cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof StatusRuntimeException refused) {
      return refused;
    }
    if (cause instanceof Store.UnavailableException unavailable && !unavailable.untouched()) {
      return GrpcErrors.plain(
          Code.UNAVAILABLE,
          cause.getMessage()
              + "; the transaction may or may not have been committed: retry it with the same"
              + " request_id");
    }
    return GrpcErrors.unavailable(cause);
  }
}
