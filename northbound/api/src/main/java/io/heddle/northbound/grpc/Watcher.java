package io.heddle.northbound.grpc;

import com.google.rpc.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.access.EndpointClient;
import io.heddle.northbound.access.Role;
import io.heddle.northbound.grpc.CommitHistory.Commit;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.api.WatchEvent;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * One watch. Instead of a queue it has only a position in the {@link CommitHistory}. It reads the
 * next commit when its client can take it, and ends if it is too far behind.
 */
final class Watcher {
  private final ServerCallStreamObserver<WatchEvent> client;
  private final EndpointClient endpointClient;
  private final CommitHistory history;
  private final EventSplitter events;
  private final Executor executor;
  private final Consumer<Watcher> onEnd;
  private final long from;
  private final CompletableFuture<Snapshot> initial;
  private final AtomicInteger signals = new AtomicInteger();
  private volatile boolean shutDown;
  private volatile boolean ended;
  private boolean begun;

  /**
   * The last revision of which the client has got all changes; -1 until it has got the snapshot.
   */
  private long sent;

  /** The revision that the client has after all events of {@link #outgoing}. */
  private long current;

  private long lastEvent;
  private Iterator<WatchEvent> outgoing = Collections.emptyIterator();

  /**
   * Sends the changes after a revision, or a snapshot if the revision is 0 or no longer in the
   * history. Must be created before the gRPC method returns, because gRPC accepts no handlers
   * later.
   *
   * @param endpointClient the client; the watch ends when it loses its role
   * @param onEnd called when the watch has ended, for any reason
   * @param from the last revision that the client knows
   * @param initial completes with a snapshot that contains every revision that the client can know
   */
  Watcher(
      ServerCallStreamObserver<WatchEvent> client,
      EndpointClient endpointClient,
      CommitHistory history,
      EventSplitter events,
      Executor executor,
      Consumer<Watcher> onEnd,
      long from,
      CompletableFuture<Snapshot> initial) {
    this.client = client;
    this.endpointClient = endpointClient;
    this.history = history;
    this.events = events;
    this.executor = executor;
    this.onEnd = onEnd;
    this.from = from;
    this.initial = initial;
    this.sent = from;
    client.setOnCancelHandler(this::end);
    client.setOnReadyHandler(this::signal);
  }

  void start() {
    BackgroundTasks.whenComplete(initial, (snapshot, failure) -> signal());
  }

  private void begin() {
    Snapshot newest;
    try {
      newest = initial.join();
    } catch (CompletionException | CancellationException e) {
      fail(GrpcErrors.unavailable(e));
      return;
    }
    if (Long.compareUnsigned(from, newest.revision()) > 0) {
      fail(unknown(newest.revision()));
      return;
    }
    if (from > 0 && history.reaches(from)) {
      current = from;
      outgoing = Collections.singleton(events.nothing(from)).iterator();
    } else {
      sent = -1;
      current = newest.revision();
      outgoing = events.of(newest);
    }
    lastEvent = current;
    begun = true;
  }

  private StatusRuntimeException unknown(long newest) {
    return GrpcErrors.withInfo(
        Code.OUT_OF_RANGE,
        "from_revision %s is newer than the newest revision, %s"
            .formatted(Long.toUnsignedString(from), newest),
        "REVISION_UNKNOWN",
        Map.of("newest", Long.toString(newest)));
  }

  /** Called after a commit, when the client can take more, and when the server shuts down. */
  void signal() {
    if (signals.getAndIncrement() == 0) {
      executor.execute(this::drain);
    }
  }

  void shutDown() {
    shutDown = true;
    signal();
  }

  private void drain() {
    try {
      int seen = 1;
      while (seen != 0) {
        seen = signals.get();
        advance();
        seen = signals.addAndGet(-seen);
      }
    } catch (RuntimeException e) {
      fail(GrpcErrors.failed(e));
    }
  }

  private void advance() {
    while (!ended) {
      if (shutDown) {
        refuse(Code.UNAVAILABLE, "the server is shutting down", "SHUTTING_DOWN");
      } else if (!endpointClient.hasRole(Role.READ)) {
        fail(Caller.refusal(endpointClient, "Watch", Role.READ));
      } else if (!begun) {
        if (!initial.isDone()) {
          return;
        }
        begin();
      } else if (tooSlow()) {
        refuse(
            Code.RESOURCE_EXHAUSTED,
            "the watcher is further behind than the limit watcher_lag of "
                + events.limits().watcherLag()
                + " revisions",
            "WATCHER_TOO_SLOW");
      } else if (!client.isReady() || !sendNext()) {
        return;
      }
    }
  }

  private boolean tooSlow() {
    return history.newest() - current > events.limits().watcherLag() || !history.reaches(current);
  }

  /** Sends one event or moves to the next commit; returns false if there is neither. */
  private boolean sendNext() {
    if (outgoing.hasNext()) {
      var event = outgoing.next();
      client.onNext(event);
      lastEvent = event.getRevision();
      sent = event.getComplete() ? event.getRevision() : sent;
      return true;
    }
    sent = current;
    Optional<Commit> next = history.after(current);
    next.ifPresent(this::take);
    return next.isPresent();
  }

  private void take(Commit commit) {
    current = commit.revision();
    outgoing = events.of(commit);
    if (!outgoing.hasNext() && current - lastEvent >= events.limits().silentRevisions()) {
      outgoing = Collections.singleton(events.nothing(current)).iterator();
    }
  }

  private void refuse(Code code, String why, String reason) {
    fail(error(code, why, reason, Math.max(sent, 0)));
  }

  private void fail(StatusRuntimeException why) {
    if (!ended) {
      end();
      client.onError(why);
    }
  }

  private static StatusRuntimeException error(Code code, String why, String reason, long resume) {
    var advice = resume == 0 ? "start again from_revision 0" : "resume from_revision " + resume;
    return GrpcErrors.withInfo(
        code, why + ": " + advice, reason, Map.of("resume_from", Long.toString(resume)));
  }

  private void end() {
    ended = true;
    onEnd.accept(this);
  }
}
