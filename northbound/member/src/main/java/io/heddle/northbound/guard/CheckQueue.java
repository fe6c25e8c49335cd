package io.heddle.northbound.guard;

import io.heddle.model.store.Store.UnavailableException;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Runs the checks of transactions one at a time, because each commit makes the checks of all others
 * stale. It admits only what it can begin soon, and forgets the checks of cancelled commits.
 */
final class CheckQueue implements AutoCloseable {
  private final class Entry {
    private final long since = scheduler.nanos();
    private final int bytes;
    private final Runnable check;

    Entry(int bytes, Runnable check) {
      this.bytes = bytes;
      this.check = check;
    }
  }

  private final Duration backlog;
  private final Scheduler scheduler;
  private final Loop thread;

  // Guarded by this.
  private final Set<Entry> waiting = new LinkedHashSet<>();
  private long bytes;
  private boolean running;
  private boolean closed;

  /** The rest of the check that runs. Used only by the thread. */
  private CompletableFuture<?> rest = CompletableFuture.completedFuture(null);

  /**
   * @param backlog see {@link GuardLimits#BACKLOG}
   */
  CheckQueue(Duration backlog, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.thread = scheduler.loop("heddle-guards");
    this.backlog = backlog;
  }

  /**
   * @param size of the transaction
   * @param commit fails at once if the queue is full
   * @param check throws no exception
   */
  void add(int size, CompletableFuture<?> commit, Runnable check) {
    var entry = new Entry(size, check);
    admit(entry)
        .ifPresentOrElse(
            why -> commit.completeExceptionally(UnavailableException.untouched(why)),
            () -> BackgroundTasks.whenCancelled(commit, () -> remove(entry)));
  }

  /** Runs the later steps of the check that has its turn. */
  Executor thread() {
    return thread;
  }

  /** Called by a check that is not over when it returns. The next one begins after the future. */
  void continuesUntil(CompletableFuture<?> end) {
    rest = end;
  }

  /** Returns the reason if there is no room. */
  private synchronized Optional<String> admit(Entry entry) {
    if (closed) {
      return Optional.of("the store was closed");
    }
    var excess = oldest().flatMap(oldest -> excess(oldest, entry));
    if (excess.isEmpty()) {
      waiting.add(entry);
      bytes += entry.bytes;
      if (!running) {
        running = true;
        thread.execute(this::run);
      }
    }
    return excess.map(what -> "the store is busy: " + what);
  }

  private Optional<String> excess(Entry oldest, Entry added) {
    if (waiting.size() >= GuardLimits.WAITING) {
      return Optional.of(GuardLimits.WAITING + " transactions wait for guards");
    } else if (bytes + added.bytes > GuardLimits.WAITING_BYTES) {
      return Optional.of("transactions of " + bytes + " bytes wait for guards");
    } else if (scheduler.nanos() - oldest.since > backlog.toNanos()) {
      return Optional.of("transactions wait more than " + backlog.toSeconds() + " s for guards");
    }
    return Optional.empty();
  }

  private void run() {
    take()
        .ifPresent(
            next -> {
              next.check.run();
              BackgroundTasks.whenComplete(rest, (result, failure) -> run(), thread);
            });
  }

  private synchronized Optional<Entry> take() {
    var next = oldest();
    next.ifPresent(this::remove);
    running = next.isPresent();
    endIfIdle();
    return next;
  }

  private void endIfIdle() {
    if (closed && !running) {
      thread.close();
    }
  }

  private Optional<Entry> oldest() {
    return waiting.stream().findFirst();
  }

  private synchronized void remove(Entry entry) {
    if (waiting.remove(entry)) {
      bytes -= entry.bytes;
    }
  }

  /** Admits no further checks. Those that wait still run. */
  @Override
  public synchronized void close() {
    closed = true;
    endIfIdle();
  }
}
