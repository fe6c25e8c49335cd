package io.heddle.it.packets;

import io.heddle.model.state.Change;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.v1.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Shows its one subscriber the commits between two packets as one, as the tracer sees them. A state
 * in between, such as a switch without ACLs, would end connections only on a slow machine.
 */
final class GatheredCommits implements Store {
  private final Store store;
  private final List<Change> gathered = new ArrayList<>();
  private Listener subscriber = (_, _) -> {};
  private Snapshot newest;
  private boolean passing;

  GatheredCommits(Store store) {
    this.store = store;
    this.newest = store.snapshot();
  }

  /** Passes the gathered commits on, and those that come while the task runs. */
  void passDuring(Runnable task) {
    pass(true);
    try {
      task.run();
    } finally {
      pass(false);
    }
  }

  private synchronized void pass(boolean now) {
    passing = now;
    committed(newest, List.of());
  }

  private synchronized void committed(Snapshot after, List<Change> changes) {
    newest = after;
    gathered.addAll(changes);
    if (passing && !gathered.isEmpty()) {
      subscriber.committed(after, List.copyOf(gathered));
      gathered.clear();
    }
  }

  @Override
  public Subscription subscribe(Listener listener) {
    subscriber = listener;
    return store.subscribe(this::committed);
  }

  @Override
  public CompletableFuture<Outcome> commit(Transaction transaction) {
    return store.commit(transaction);
  }

  @Override
  public Snapshot snapshot() {
    return store.snapshot();
  }

  @Override
  public void close() {}
}
