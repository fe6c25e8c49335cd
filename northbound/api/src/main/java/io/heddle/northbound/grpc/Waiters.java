package io.heddle.northbound.grpc;

import com.google.rpc.Code;
import io.grpc.stub.ServerCallStreamObserver;
import io.heddle.model.progress.Progress;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.api.Stage;
import io.heddle.v1.api.WaitForRequest;
import io.heddle.v1.api.WaitForResponse;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Clients that wait for a revision to be committed, compiled or installed. */
final class Waiters implements AutoCloseable {
  /** Sorted by revision. The number distinguishes clients that wait for the same revision. */
  private record Place(long revision, long number) implements Comparable<Place> {
    @Override
    public int compareTo(Place other) {
      int order = Long.compareUnsigned(revision, other.revision);
      return order != 0 ? order : Long.compare(number, other.number);
    }
  }

  /** Marks a wait that has ended. */
  private static final CompletableFuture<Void> OVER = CompletableFuture.completedFuture(null);

  private final CommitHistory history;
  private final Progress progress;
  private final ApiLimits limits;
  private final GrpcErrors refusals;
  private final Semaphore places;
  private final AtomicLong numbers = new AtomicLong();
  private final ConcurrentSkipListMap<Place, CompletableFuture<Void>> committing =
      new ConcurrentSkipListMap<>();
  private final CommitHistory.Listening listening;

  Waiters(CommitHistory history, Progress progress, ApiLimits limits, GrpcErrors refusals) {
    this.history = history;
    this.progress = progress;
    this.limits = limits;
    this.refusals = refusals;
    this.places = new Semaphore(limits.waiters());
    this.listening = history.listen(this::committed);
  }

  void waitFor(WaitForRequest request, ServerCallStreamObserver<WaitForResponse> client) {
    if (request.getStage() == Stage.UNRECOGNIZED) {
      client.onError(refusals.invalid("stage", "is not COMMITTED, COMPILED or INSTALLED"));
      return;
    }
    if (!places.tryAcquire()) {
      client.onError(GrpcErrors.exhausted("waiters", limits.waiters()));
      return;
    }
    var committed = whenCommitted(request.getRevision());
    // The future that is currently waited for. It is cancelled when the client gives up.
    var pending = new AtomicReference<>(committed);
    var reached =
        committed.thenCompose(
            nothing -> {
              var next = after(request);
              if (!pending.compareAndSet(committed, next)) {
                next.cancel(false);
              }
              return next;
            });
    client.setOnCancelHandler(() -> reached.cancel(false));
    BackgroundTasks.whenComplete(
        reached.orTimeout(limits.longestWait().toMillis(), TimeUnit.MILLISECONDS),
        (nothing, failure) -> {
          pending.getAndSet(OVER).cancel(false);
          places.release();
          answer(request, failure, client);
        });
  }

  private CompletableFuture<Void> after(WaitForRequest request) {
    return switch (request.getStage()) {
      case COMPILED -> progress.whenCompiled(request.getRevision());
      case INSTALLED -> progress.whenInstalled(request.getRevision());
      case COMMITTED, UNRECOGNIZED -> CompletableFuture.completedFuture(null);
    };
  }

  private void answer(
      WaitForRequest request, Throwable failure, ServerCallStreamObserver<WaitForResponse> client) {
    if (failure == null) {
      client.onNext(WaitForResponse.getDefaultInstance());
      client.onCompleted();
    } else if (!(failure instanceof CancellationException)) {
      client.onError(
          GrpcErrors.plain(
              Code.DEADLINE_EXCEEDED,
              "revision "
                  + Long.toUnsignedString(request.getRevision())
                  + " is not "
                  + request.getStage()
                  + " after the limit longest_wait of "
                  + limits.longestWait()));
    }
  }

  private CompletableFuture<Void> whenCommitted(long revision) {
    var future = new CompletableFuture<Void>();
    var place = new Place(revision, numbers.getAndIncrement());
    committing.put(place, future);
    BackgroundTasks.whenComplete(future, (nothing, failure) -> committing.remove(place));
    // The commit may have arrived before the map entry was added.
    committed();
    return future;
  }

  private void committed() {
    var reached = committing.headMap(new Place(history.newest(), Long.MAX_VALUE), true);
    reached.values().forEach(future -> future.complete(null));
  }

  /** The number of waiting clients. */
  int count() {
    return limits.waiters() - places.availablePermits();
  }

  @Override
  public void close() {
    listening.close();
  }
}
