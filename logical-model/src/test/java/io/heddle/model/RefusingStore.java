package io.heddle.model;

import io.heddle.model.schema.Violation;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.v1.Transaction;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** Refuses chosen transactions, and passes the others to a store. */
public final class RefusingStore implements Store {
  private final Store store;
  private final AtomicInteger refusals = new AtomicInteger();
  private volatile Predicate<Transaction> refused = transaction -> false;

  public RefusingStore(Store store) {
    this.store = store;
  }

  /** The message of these refusals is "not today". */
  public void refuse(Predicate<Transaction> transactions) {
    refused = transactions;
  }

  public int refusals() {
    return refusals.get();
  }

  @Override
  public CompletableFuture<Outcome> commit(Transaction transaction) {
    if (!refused.test(transaction)) {
      return store.commit(transaction);
    }
    refusals.incrementAndGet();
    var violation = new Violation(-1, "", "", "not today");
    return CompletableFuture.completedFuture(
        new Outcome.Refused(Outcome.Reason.INVALID, List.of(violation)));
  }

  @Override
  public Snapshot snapshot() {
    return store.snapshot();
  }

  @Override
  public Subscription subscribe(Listener listener) {
    return store.subscribe(listener);
  }

  @Override
  public void close() {}
}
