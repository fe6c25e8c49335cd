package io.heddle.northbound.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.northbound.access.EndpointClient;
import io.heddle.v1.api.WatchEvent;
import io.heddle.v1.api.WatchRequest;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/** All watches of one server. */
final class Watchers implements AutoCloseable {
  private final Store store;
  private final CommitHistory history;
  private final ApiLimits limits;
  private final GrpcErrors refusals;
  private final Executor executor;
  private final Semaphore places;
  private final Set<Watcher> watchers = ConcurrentHashMap.newKeySet();
  private final CommitHistory.Listening listening;

  Watchers(
      Store store,
      CommitHistory history,
      ApiLimits limits,
      GrpcErrors refusals,
      Executor executor) {
    this.store = store;
    this.history = history;
    this.limits = limits;
    this.refusals = refusals;
    this.executor = executor;
    this.places = new Semaphore(limits.watchers());
    this.listening = history.listen(() -> watchers.forEach(Watcher::signal));
  }

  void watch(
      WatchRequest request,
      EndpointClient endpointClient,
      ServerCallStreamObserver<WatchEvent> client) {
    var kinds = kinds(request);
    if (!places.tryAcquire()) {
      throw GrpcErrors.exhausted("watchers", limits.watchers());
    }
    long from = request.getFromRevision();
    var events = new EventSplitter(kinds, limits);
    var watcher =
        new Watcher(
            client,
            endpointClient,
            history,
            events,
            executor,
            this::remove,
            from,
            initialSnapshot(from));
    watchers.add(watcher);
    watcher.start();
  }

  /**
   * The client may know a newer revision from another member, so this member may have to catch up.
   */
  private CompletableFuture<Snapshot> initialSnapshot(long from) {
    var newest = store.snapshot();
    return Long.compareUnsigned(from, newest.revision()) <= 0
        ? CompletableFuture.completedFuture(newest)
        : store.fresh();
  }

  private void remove(Watcher watcher) {
    if (watchers.remove(watcher)) {
      places.release();
    }
  }

  private Set<Kind> kinds(WatchRequest request) {
    if (request.getKindsCount() == 0) {
      return Set.copyOf(Schema.rows().kinds());
    }
    var kinds = new HashSet<Kind>();
    for (int i = 0; i < request.getKindsCount(); i++) {
      kinds.add(RowFilter.kind("kinds[" + i + "]", request.getKinds(i), refusals));
    }
    return Set.copyOf(kinds);
  }

  /** The number of open watches. */
  int count() {
    return watchers.size();
  }

  @Override
  public void close() {
    listening.close();
    watchers.forEach(Watcher::shutDown);
  }
}
