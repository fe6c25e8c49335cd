package io.heddle.it.compare;

import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.v1.Transaction;
import java.util.concurrent.CompletableFuture;

/**
 * Commits each operation by itself, as the lines of a packet file do. A new row's UUID depends on
 * the revision, so it is then the same in a replay.
 */
record SingleOperations(Store store) implements Store {
  @Override
  public CompletableFuture<Outcome> commit(Transaction transaction) {
    var operations = transaction.getOperationsList();
    var first = operations.stream().limit(1).toList();
    var outcome =
        store.commit(transaction.toBuilder().clearOperations().addAllOperations(first).build());
    for (var next : operations.subList(first.size(), operations.size())) {
      if (outcome.join() instanceof Outcome.Committed) {
        outcome = store.commit(Edit.observation(next));
      }
    }
    return outcome;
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
