package io.heddle.model.store;

import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Backoff;
import io.heddle.runtime.Loop;
import io.heddle.runtime.RareBranch;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Threshold;
import io.heddle.v1.Operation;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits observations in batches, one commit at a time. Callers queue a function for each key,
 * which compares the key's rows with a snapshot and returns the missing operations. It runs on the
 * loop before each attempt, without a lock, and only the newest function of a key counts.
 *
 * <p>A batch with an unknown outcome is queued again, with exponential backoff. A refused batch is
 * compared again and halved, until the refused key is alone; only that key is dropped. The writer
 * ends with its loop. Any thread may call the methods, except {@link #flush}.
 */
public final class BatchWriter<K> {
  /** The tick of a writer that does not wait for further keys. */
  public static final Duration NO_DELAY = Duration.ofNanos(1);

  private static final Logger LOG = LoggerFactory.getLogger(BatchWriter.class);
  private static final Duration FIRST_BACKOFF = Duration.ofMillis(50);
  private static final Duration LAST_BACKOFF = FIRST_BACKOFF.multipliedBy(8);

  /** Keys that are compared in one task of the loop. */
  private static final int COMPARISONS = 10_000;

  /**
   * The pace of a writer.
   *
   * @param size the most keys in a batch; keys without operations do not count
   * @param tick the interval at which batches begin
   * @param owner the owners of keys take turns, so that a flood of one delays no other
   */
  public record Batches<K>(int size, Duration tick, Function<K, ?> owner) {
    public Batches(int size, Duration tick) {
      this(size, tick, key -> "");
    }
  }

  private record Write<K>(
      K key, Function<Snapshot, List<Operation>> edits, List<Operation> operations) {}

  private final String subject;
  private final Store store;
  private final Loop loop;
  private final Alarm alarm;
  private final int size;

  // Guarded by this.
  private final FairChanges<K, Function<Snapshot, List<Operation>>> waiting;

  /** The keys of the batch that is being committed. */
  private volatile Set<K> pending = Set.of();

  // Used only on the loop.
  private boolean busy;
  private final Backoff backoff = new Backoff(FIRST_BACKOFF, LAST_BACKOFF);

  /**
   * @param subject names the rows in the log
   */
  public BatchWriter(
      String subject, Store store, Scheduler scheduler, Loop loop, Batches<K> batches) {
    this.subject = subject;
    this.store = store;
    this.loop = loop;
    this.alarm = new Alarm(loop, scheduler::nanos, batches.tick(), this::flush);
    this.size = Threshold.ROWS_IN_BATCH.of(batches.size());
    this.waiting = new FairChanges<>(batches.owner());
  }

  /** Queues a key that needs at most one operation. */
  public void put(K key, Function<Snapshot, Optional<Operation>> edit) {
    putAll(key, snapshot -> edit.apply(snapshot).map(List::of).orElse(List.of()));
  }

  /** Queues a key whose operations are committed together. */
  public synchronized void putAll(K key, Function<Snapshot, List<Operation>> edits) {
    waiting.put(key, edits);
    alarm.soon();
  }

  /**
   * Whether the key's owner would have at most so many queued keys with this one. A key that is
   * being committed always has room.
   */
  public synchronized boolean hasRoom(K key, int limit) {
    return pending.contains(key) || waiting.hasRoom(key, limit);
  }

  /** Begins a batch before the next tick, unless one is pending. Only for tasks of the loop. */
  public void flush() {
    if (busy) {
      return;
    }
    var batch = take();
    if (batch.isEmpty()) {
      resume();
    } else {
      busy = true;
      // In a future, an exception of the store counts as an unknown outcome.
      var done = CompletableFuture.completedFuture(batch).thenCompose(all -> commit(all, false));
      BackgroundTasks.whenComplete(done, (nothing, failure) -> ended(batch, failure), loop);
    }
  }

  private List<Write<K>> take() {
    var batch = new LinkedHashMap<K, Write<K>>();
    for (int i = 0; i < COMPARISONS && batch.size() < size; i++) {
      var next = next();
      if (next.isEmpty()) {
        break;
      }
      // A key that was queued again meanwhile replaces its earlier operations.
      next.forEach(
          (key, edits) -> batch.compute(key, (same, old) -> compare(key, edits).orElse(null)));
    }
    pending = batch.keySet();
    return List.copyOf(batch.values());
  }

  private synchronized Map<K, Function<Snapshot, List<Operation>>> next() {
    return waiting.take(1);
  }

  /** Each key gets a new snapshot, because a commit may have queued it just now. */
  private Optional<Write<K>> compare(K key, Function<Snapshot, List<Operation>> edits) {
    try {
      return Optional.of(new Write<>(key, edits, edits.apply(store.snapshot())))
          .filter(write -> !write.operations().isEmpty());
    } catch (RuntimeException fault) {
      // Thrown by a task of its own, so that the other keys are still written.
      loop.execute(
          () -> {
            throw new IllegalStateException("cannot write " + subject + " for " + key, fault);
          });
      return Optional.empty();
    }
  }

  private CompletableFuture<Void> commit(List<Write<K>> batch, boolean repeated) {
    var operations = batch.stream().flatMap(write -> write.operations().stream()).toList();
    return store
        .commit(Edit.observation(operations))
        .thenCompose(outcome -> isolateRefusal(batch, repeated, outcome));
  }

  private CompletableFuture<Void> isolateRefusal(
      List<Write<K>> batch, boolean repeated, Outcome outcome) {
    var done = CompletableFuture.<Void>completedFuture(null);
    if (!(outcome instanceof Outcome.Refused)) {
      return done;
    }
    RareBranch.BATCH_REFUSED.reach();
    if (batch.size() == 1 && repeated) {
      LOG.warn("Cannot write {} for {}: {}", subject, batch.get(0).key(), outcome);
    } else {
      int middle = batch.size() / 2;
      for (var half : List.of(batch.subList(0, middle), batch.subList(middle, batch.size()))) {
        done = done.thenComposeAsync(nothing -> repeat(half), loop);
      }
    }
    return done;
  }

  /** Compares again, because the usual cause of a refusal is a concurrent commit. */
  private CompletableFuture<Void> repeat(List<Write<K>> writes) {
    var rest = writes.stream().flatMap(old -> compare(old.key(), old.edits()).stream()).toList();
    return rest.isEmpty() ? CompletableFuture.completedFuture(null) : commit(rest, true);
  }

  private synchronized void ended(List<Write<K>> batch, Throwable failure) {
    if (failure == null) {
      backoff.reset();
      resume();
      return;
    }
    if (backoff.current().isZero()) {
      LOG.warn("Cannot write {} yet: {}", subject, failure.getMessage());
    }
    RareBranch.BATCH_WITHOUT_OUTCOME.reach();
    batch.forEach(write -> waiting.restore(write.key(), write.edits()));
    loop.after(backoff.next(), this::resume);
  }

  private synchronized void resume() {
    busy = false;
    pending = Set.of();
    if (waiting.isEmpty()) {
      backoff.reset();
    } else {
      alarm.soon();
    }
  }
}
