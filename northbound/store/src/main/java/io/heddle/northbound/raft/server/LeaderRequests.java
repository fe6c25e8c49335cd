package io.heddle.northbound.raft.server;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.protocol.RaftServerProtocol;
import io.atomix.protocols.raft.roles.RaftRole;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends requests to the current leader. A replaced leader may never reply, so an election ends the
 * wait. If this member leads, its server is called directly: encoding a message that never leaves
 * the process costs more than all of Raft's own work.
 */
final class LeaderRequests {
  /** The pause before a request is repeated at the same leader. */
  private static final Duration PAUSE = Duration.ofMillis(50);

  /** Sends a request to another member. */
  interface Remote<Q, R> {
    CompletableFuture<R> send(RaftServerProtocol protocol, MemberId member, Q request);
  }

  private record Leader(DurableRaftContext raft, String name, long term) {}

  /** A wait that ends when the leader is another one. */
  private record Wait(Optional<Leader> leader, Runnable end) {}

  private record Deadline(long nanos, CompletableFuture<?> result) {}

  private final Supplier<Optional<DurableRaftContext>> server;
  private final Scheduler scheduler;
  private final Queue<Wait> waits = new ConcurrentLinkedQueue<>();
  private final Queue<Deadline> deadlines = new ConcurrentLinkedQueue<>();
  private volatile boolean closed;

  LeaderRequests(Supplier<Optional<DurableRaftContext>> server, Scheduler scheduler) {
    this.server = server;
    this.scheduler = scheduler;
  }

  /** Sends a request once. The result is empty if there is no leader, or no reply from it. */
  <Q, R> CompletableFuture<Optional<R>> send(
      Q request, BiFunction<RaftRole, Q, CompletableFuture<R>> local, Remote<Q, R> remote) {
    var leader = leader();
    if (leader.isEmpty()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    var raft = leader.get().raft();
    var sent =
        leader.get().name().equals(raft.self())
            ? raft.handle(() -> local.apply(raft.getRaftRole(), request))
            : remote.send(raft.getProtocol(), MemberId.from(leader.get().name()), request);
    return whileLeading(leader, sent.handle((reply, failure) -> Optional.ofNullable(reply)));
  }

  /** Runs a function between two entries of the state machine. Empty if there is no leader. */
  <R> CompletableFuture<Optional<R>> inspect(Function<DurableRaftContext, Optional<R>> function) {
    var leader = leader();
    return leader
        .map(Leader::raft)
        .map(
            raft ->
                whileLeading(
                    leader,
                    CompletableFuture.supplyAsync(
                        () -> function.apply(raft), raft.getServiceManager().executor())))
        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
  }

  /**
   * Repeats an attempt until it has a result or fails.
   *
   * @return fails with {@link TimeoutException} after the given time
   */
  <R> CompletableFuture<R> repeat(
      Duration within, Supplier<CompletableFuture<Optional<R>>> attempt) {
    var result = new CompletableFuture<R>();
    var deadline = new Deadline(scheduler.nanos() + within.toNanos(), result);
    deadlines.add(deadline);
    BackgroundTasks.whenComplete(result, (value, failure) -> deadlines.remove(deadline));
    attempt(result, attempt);
    return result;
  }

  private <R> void attempt(
      CompletableFuture<R> result, Supplier<CompletableFuture<Optional<R>>> attempt) {
    if (closed) {
      result.completeExceptionally(new IOException("the store is closed"));
    }
    if (result.isDone()) {
      return;
    }
    var leader = leader();
    BackgroundTasks.whenComplete(
        attempt.get(),
        (value, failure) -> {
          if (failure != null) {
            result.completeExceptionally(failure);
          } else if (value.isPresent()) {
            result.complete(value.get());
          } else {
            var pause = whileLeading(leader, new CompletableFuture<Optional<R>>());
            scheduler.after(PAUSE, () -> pause.complete(Optional.empty()));
            BackgroundTasks.whenComplete(pause, (nothing, never) -> attempt(result, attempt));
          }
        });
  }

  private <R> CompletableFuture<Optional<R>> whileLeading(
      Optional<Leader> leader, CompletableFuture<Optional<R>> reply) {
    var wait = new Wait(leader, () -> reply.complete(Optional.empty()));
    waits.add(wait);
    BackgroundTasks.whenComplete(reply, (value, failure) -> waits.remove(wait));
    if (!leader.equals(leader())) {
      wait.end().run();
    }
    return reply;
  }

  /**
   * Runs after each election and periodically. A timer for each request would wake a thread for
   * each.
   */
  void check() {
    long now = scheduler.nanos();
    for (var deadline : List.copyOf(deadlines)) {
      if (closed || now - deadline.nanos() > 0) {
        deadline.result().completeExceptionally(new TimeoutException());
      }
    }
    for (var wait : List.copyOf(waits)) {
      if (!wait.leader().equals(leader())) {
        wait.end().run();
      }
    }
  }

  void close() {
    closed = true;
    check();
  }

  private Optional<Leader> leader() {
    return server
        .get()
        .filter(raft -> !raft.hasFailed())
        .flatMap(raft -> raft.leader().map(name -> new Leader(raft, name, raft.getTerm())));
  }
}
