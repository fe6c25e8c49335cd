package io.heddle.northbound.raft.server;

import io.atomix.primitive.Recovery;
import io.atomix.primitive.operation.PrimitiveOperation;
import io.atomix.primitive.service.ServiceConfig;
import io.atomix.primitive.session.SessionClient;
import io.atomix.protocols.raft.RaftClient;
import io.atomix.protocols.raft.ReadConsistency;
import io.atomix.protocols.raft.session.CommunicationStrategy;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.state.RowsPrimitive;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * A session with the current leader. After an error the next operation uses a new session, because
 * the library may still be trying to recover this one.
 */
final class LeaderSession {
  private final Supplier<CompletableFuture<SessionClient>> sessions;

  /** The deadline of each pending answer, as {@link System#nanoTime}. */
  private final Map<CompletableFuture<byte[]>, Long> underWay = new ConcurrentHashMap<>();

  private final ScheduledFuture<?> lateness;
  private Optional<CompletableFuture<SessionClient>> session = Optional.empty();
  private boolean closed;

  /**
   * @param timer checks the deadlines of all pending answers together; a timer for each operation
   *     would wake a thread for each
   */
  LeaderSession(
      RaftClient client,
      RowsPrimitive primitive,
      StoreSettings settings,
      ScheduledExecutorService timer) {
    long tick = settings.heartbeat().toNanos();
    this.lateness = timer.scheduleWithFixedDelay(this::failLate, tick, tick, TimeUnit.NANOSECONDS);
    this.sessions =
        () ->
            client
                .sessionBuilder(StoreSettings.GROUP, primitive, new ServiceConfig())
                .withMinTimeout(settings.electionTimeout())
                .withMaxTimeout(settings.sessionTimeout())
                .withReadConsistency(ReadConsistency.LINEARIZABLE)
                .withCommunicationStrategy(CommunicationStrategy.LEADER)
                .withRecoveryStrategy(Recovery.CLOSE)
                .build()
                .connect();
  }

  /** Completes with the leader's answer, or fails after the given time. */
  @SuppressWarnings("CollectionUndefinedEquality") // A future equals only itself.
  CompletableFuture<byte[]> execute(PrimitiveOperation operation, Duration within) {
    var opened = session();
    var answer = opened.thenCompose(s -> s.execute(operation));
    underWay.put(answer, System.nanoTime() + within.toNanos());
    return answer.whenComplete(
        (nothing, error) -> {
          underWay.remove(answer);
          if (error != null) {
            discard(opened);
          }
        });
  }

  private void failLate() {
    long now = System.nanoTime();
    underWay.forEach(
        (answer, deadline) -> {
          if (now - deadline > 0) {
            answer.completeExceptionally(new TimeoutException());
          }
        });
  }

  private synchronized CompletableFuture<SessionClient> session() {
    if (closed) {
      return CompletableFuture.failedFuture(new IllegalStateException("the store is closed"));
    }
    if (session.isEmpty()) {
      session = Optional.of(sessions.get());
    }
    return session.get();
  }

  /** Closes the session, so that the next operation opens a new one. */
  private synchronized void discard(CompletableFuture<SessionClient> opened) {
    if (session.filter(s -> s == opened).isPresent()) {
      session = Optional.empty();
      var unused = opened.thenCompose(SessionClient::close);
    }
  }

  /**
   * Fails all pending operations and closes the session. The next leader would first have to learn
   * the state of this session, for which the library asks the previous leader.
   */
  void abandon(String why) {
    underWay
        .keySet()
        .forEach(answer -> answer.completeExceptionally(new IllegalStateException(why)));
    last().ifPresent(this::discard);
  }

  private synchronized Optional<CompletableFuture<SessionClient>> last() {
    return session;
  }

  CompletableFuture<Void> close() {
    Optional<CompletableFuture<SessionClient>> last;
    synchronized (this) {
      closed = true;
      lateness.cancel(false);
      last = session;
      session = Optional.empty();
    }
    return last.map(s -> s.thenCompose(SessionClient::close))
        .orElseGet(() -> CompletableFuture.completedFuture(null));
  }
}
