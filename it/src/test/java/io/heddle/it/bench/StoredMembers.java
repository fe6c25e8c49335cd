package io.heddle.it.bench;

import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.v1.Operation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Writes the initial data of members directly, because no client may write what hosts report. */
final class StoredMembers {
  private StoredMembers() {}

  /**
   * Bootstraps the cluster, commits everything and closes it.
   *
   * @param members the store settings of all members
   */
  static void write(List<StoreSettings> members, List<List<Operation>> commits) throws Exception {
    var threads = Executors.newFixedThreadPool(members.size());
    var stores =
        members.stream()
            .map(one -> CompletableFuture.supplyAsync(() -> RaftStore.open(one), threads))
            .toList()
            .stream()
            .map(CompletableFuture::join)
            .toList();
    try {
      for (var operations : commits) {
        var outcome = stores.get(0).commit(Edit.observation(operations)).get();
        if (!(outcome instanceof Outcome.Committed)) {
          throw new IllegalStateException("" + outcome);
        }
      }
    } finally {
      stores.forEach(store -> threads.execute(store::close));
      threads.shutdown();
    }
    if (!threads.awaitTermination(1, TimeUnit.MINUTES)) {
      throw new IllegalStateException("the members do not close");
    }
  }
}
