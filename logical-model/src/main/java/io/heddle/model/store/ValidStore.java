package io.heddle.model.store;

import io.heddle.model.state.Change;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Transaction;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** A view of a store that contains only valid rows and values: see {@link Snapshot#onlyValid}. */
public final class ValidStore implements Store {
  private final Store store;

  ValidStore(Store store) {
    this.store = store;
  }

  @Override
  public CompletableFuture<Outcome> commit(Transaction transaction) {
    return store.commit(transaction);
  }

  @Override
  public CompletableFuture<Outcome> commit(Transaction transaction, Executor answering) {
    return store.commit(transaction, answering);
  }

  @Override
  public Snapshot snapshot() {
    return store.snapshot().valid();
  }

  @Override
  public CompletableFuture<Snapshot> fresh() {
    return store.fresh().thenApply(Snapshot::valid);
  }

  @Override
  public Store valid() {
    return this;
  }

  @Override
  public Subscription subscribe(Listener listener) {
    return new Listening(store, listener);
  }

  /** Does nothing: the underlying store is closed by its creator. */
  @Override
  public void close() {}

  private static final class Listening implements Subscription {
    private final Listener listener;
    private final Subscription subscription;
    private final FirstState from;
    private Snapshot newest;

    /**
     * Subscribes under the lock, so that no commit is processed before the first snapshot is known.
     */
    Listening(Store store, Listener listener) {
      this.listener = listener;
      synchronized (this) {
        this.subscription = store.subscribe(this::committed);
        this.newest = subscription.from();
        this.from = new FirstState(newest);
      }
    }

    private void committed(Snapshot after, List<Change> changes) {
      List<Change> seen;
      synchronized (this) {
        seen = newest.validChanges(after, changes);
        newest = after;
      }
      listener.committed(after.valid(), seen);
    }

    @Override
    public Snapshot from() {
      return from.take().valid();
    }

    @Override
    public void close() {
      subscription.close();
    }
  }
}
