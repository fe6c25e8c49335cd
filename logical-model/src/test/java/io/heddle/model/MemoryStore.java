package io.heddle.model;

import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.FirstState;
import io.heddle.model.store.Store;
import io.heddle.v1.Transaction;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** A store for tests: the real state machine without a Raft log. */
public final class MemoryStore implements Store {
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private volatile Snapshot snapshot;
  private volatile boolean available = true;

  public MemoryStore() {
    this(FirstRows.NEW_STORE);
  }

  public MemoryStore(Snapshot first) {
    snapshot = first;
  }

  @Override
  public synchronized CompletableFuture<Outcome> commit(Transaction transaction) {
    if (!available) {
      var cause = new IllegalStateException("told to be out of order");
      return CompletableFuture.failedFuture(new UnavailableException("no leader", cause));
    }
    var applied = DeltaReplay.apply(snapshot, transaction);
    snapshot = applied.snapshot();
    if (!applied.changes().isEmpty()) {
      listeners.forEach(l -> l.committed(applied.snapshot(), applied.changes()));
    }
    return CompletableFuture.completedFuture(applied.outcome());
  }

  /** Sets whether the store is available. */
  public synchronized void available(boolean isIt) {
    available = isIt;
  }

  @Override
  public Snapshot snapshot() {
    return snapshot;
  }

  @Override
  public synchronized Subscription subscribe(Listener listener) {
    var from = new FirstState(snapshot);
    listeners.add(listener);
    return new Subscription() {
      @Override
      public Snapshot from() {
        return from.take();
      }

      @Override
      public void close() {
        listeners.remove(listener);
      }
    };
  }

  @Override
  public void close() {}
}
