package io.heddle.engine;

import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/** Calls a listener on an executor: at the start, and then with all commits since its last call. */
final class MergedCommits implements Store.Subscription {
  private final Executor executor;
  private final Store.Listener listener;
  private final Store.Subscription commits;

  // Guarded by this.
  private Snapshot newest;
  private List<Change> pending = new ArrayList<>();

  /** Whether a call waits or runs. */
  private boolean busy = true;

  MergedCommits(Store store, Executor executor, Store.Listener listener) {
    this.executor = executor;
    this.listener = listener;
    synchronized (this) {
      this.commits = store.subscribe(this::committed);
      this.newest = commits.from();
    }
    executor.execute(this::deliver);
  }

  private void committed(Snapshot after, List<Change> changes) {
    synchronized (this) {
      newest = after;
      pending.addAll(changes);
      if (busy) {
        return;
      }
      busy = true;
    }
    executor.execute(this::deliver);
  }

  private void deliver() {
    Snapshot rows;
    List<Change> changes;
    synchronized (this) {
      rows = newest;
      changes = pending;
      pending = new ArrayList<>();
    }
    try {
      listener.committed(rows, changes);
    } finally {
      if (staysBusy(rows)) {
        executor.execute(this::deliver);
      }
    }
  }

  private synchronized boolean staysBusy(Snapshot delivered) {
    busy = newest != delivered;
    return busy;
  }

  @Override
  public Snapshot from() {
    return commits.from();
  }

  @Override
  public void close() {
    commits.close();
  }
}
