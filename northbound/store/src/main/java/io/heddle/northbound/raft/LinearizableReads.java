package io.heddle.northbound.raft;

import com.google.common.base.Throwables;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store.UnavailableException;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Linearizable reads, which show every commit that was acknowledged anywhere before the read. This
 * asks the leader for its newest revision, and completes the read when this member has applied it.
 * Only one request to the leader is pending at a time; all reads that come meanwhile share the next
 * one.
 */
final class LinearizableReads {
  private final Supplier<CompletableFuture<Long>> newest;
  private final Supplier<Snapshot> current;
  private final Duration patience;
  private final Executor answering;
  private final Scheduler scheduler;
  private final TreeMap<Long, List<CompletableFuture<Snapshot>>> waiting = new TreeMap<>();
  private Optional<CompletableFuture<Snapshot>> next = Optional.empty();
  private boolean asking;

  /**
   * @param newest asks the leader, which must verify that it still leads
   * @param current the state that this member has applied
   * @param answering completes the futures
   */
  LinearizableReads(
      Supplier<CompletableFuture<Long>> newest,
      Supplier<Snapshot> current,
      Duration patience,
      Executor answering,
      Scheduler scheduler) {
    this.scheduler = scheduler;
    this.newest = newest;
    this.current = current;
    this.patience = patience;
    this.answering = answering;
  }

  /** Fails with {@link UnavailableException} where the leader does not answer. */
  CompletableFuture<Snapshot> read() {
    CompletableFuture<Snapshot> read;
    boolean first;
    synchronized (this) {
      if (next.isEmpty()) {
        var future = new CompletableFuture<Snapshot>();
        next = Optional.of(scheduler.orTimeout(future, patience));
      }
      read = next.get();
      first = !asking;
      asking = true;
    }
    if (first) {
      ask();
    }
    return read.exceptionallyCompose(LinearizableReads::unavailable);
  }

  static CompletableFuture<Snapshot> unavailable(Throwable why) {
    var cause = Throwables.getRootCause(why);
    var reason =
        cause instanceof TimeoutException ? "no majority answered in time" : cause.getMessage();
    return CompletableFuture.failedFuture(
        new UnavailableException(
            "this member cannot ask the leader whether it is up to date: " + reason, why));
  }

  private void ask() {
    CompletableFuture<Snapshot> reads;
    synchronized (this) {
      if (next.isEmpty()) {
        asking = false;
        return;
      }
      reads = next.get();
      next = Optional.empty();
    }
    BackgroundTasks.whenComplete(
        newest.get(),
        (revision, error) -> {
          if (error == null) {
            await(revision, reads);
          } else {
            answering.execute(() -> reads.completeExceptionally(error));
          }
          ask();
        });
  }

  private void await(long revision, CompletableFuture<Snapshot> reads) {
    synchronized (waiting) {
      waiting.computeIfAbsent(revision, r -> new ArrayList<>()).add(reads);
    }
    completeReached();
  }

  /** Whether a read waits for entries that are not applied here yet. */
  boolean awaitsAny() {
    synchronized (waiting) {
      return !waiting.isEmpty();
    }
  }

  /** Completes the reads whose revision is applied here. */
  void completeReached() {
    var snapshot = current.get();
    List<CompletableFuture<Snapshot>> answered = new ArrayList<>();
    synchronized (waiting) {
      var reached = waiting.headMap(snapshot.revision(), true);
      reached.values().forEach(answered::addAll);
      reached.clear();
      // Drops reads that have timed out.
      waiting.values().removeIf(reads -> reads.stream().allMatch(CompletableFuture::isDone));
    }
    if (!answered.isEmpty()) {
      answering.execute(() -> answered.forEach(reads -> reads.complete(snapshot)));
    }
  }
}
