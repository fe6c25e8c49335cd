package io.heddle.engine;

import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;

/**
 * Calls a listener on an executor: at the start, and then with the commits since its last call.
 * Commits that do not concern the listener are dropped, and wake no thread.
 */
final class MergedCommits implements Store.Subscription {
  /**
   * The listener is called after this many changes, even if none concerns it. Its last snapshot
   * keeps their old rows in memory. This also bounds the checks on the store's thread.
   */
  static final int IGNORED_CHANGES = 1_000;

  private final Executor executor;
  private final BiPredicate<Snapshot, List<Change>> concerns;
  private final Store.Listener listener;
  private final Store.Subscription commits;

  // Guarded by this.
  private Snapshot newest;
  private List<Change> pending = new ArrayList<>();
  private int ignored;

  /** Whether a call waits or runs. */
  private boolean busy = true;

  /**
   * @param concerns runs only between two calls of the listener, and sees what they have written
   */
  MergedCommits(
      Store store,
      Executor executor,
      BiPredicate<Snapshot, List<Change>> concerns,
      Store.Listener listener) {
    this.executor = executor;
    this.concerns = concerns;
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
      if (!busy && ignores(changes)) {
        return;
      }
      pending.addAll(changes);
      if (busy) {
        return;
      }
      busy = true;
    }
    executor.execute(this::deliver);
  }

  private boolean ignores(List<Change> changes) {
    ignored += changes.size();
    try {
      return ignored < IGNORED_CHANGES && !concerns.test(newest, changes);
    } catch (RuntimeException fault) {
      // The listener meets the same fault, and reports it.
      return false;
    }
  }

  private void deliver() {
    Snapshot rows;
    List<Change> changes;
    synchronized (this) {
      rows = newest;
      changes = pending;
      pending = new ArrayList<>();
      ignored = 0;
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
    busy = newest != delivered && !ignores(pending);
    if (!busy) {
      pending = new ArrayList<>();
    }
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
