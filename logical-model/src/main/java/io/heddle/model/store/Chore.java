package io.heddle.model.store;

import com.google.protobuf.Message;
import io.heddle.model.state.Snapshot;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Repeats a task while the rows need it, and once more afterwards. So an unused feature has no
 * timer. After a failure, the next run tries again.
 */
public final class Chore implements AutoCloseable {
  private final Store store;
  private final Loop loop;
  private final Predicate<Snapshot> needed;
  private final Alarm alarm;
  private final Store.Subscription commits;

  // Used only on the loop.
  private boolean busy;
  private boolean failing;

  /**
   * @param needed is asked after each commit and at each run, so it must be quick and thread-safe
   */
  public Chore(
      Store store,
      Scheduler scheduler,
      Loop loop,
      Duration period,
      Predicate<Snapshot> needed,
      Runnable task) {
    this(store, scheduler, loop, period, needed, (Chore chore) -> task.run());
  }

  private Chore(
      Store store,
      Scheduler scheduler,
      Loop loop,
      Duration period,
      Predicate<Snapshot> needed,
      Consumer<Chore> task) {
    this.store = store;
    this.loop = loop;
    this.needed = needed;
    this.alarm =
        new Alarm(
            loop,
            scheduler::nanos,
            period,
            () -> {
              follow(store.snapshot());
              task.accept(this);
            });
    this.commits = store.subscribe((after, changes) -> follow(after));
    follow(commits.from());
  }

  /**
   * Repeats a task that commits rows. The first run begins at once, and runs never overlap.
   *
   * @param task begins a run, which lasts until its future completes
   * @param report takes the first failure of each series of failed runs
   */
  public static Chore committing(
      Store store,
      Scheduler scheduler,
      Loop loop,
      Duration period,
      Predicate<Snapshot> needed,
      Supplier<CompletableFuture<?>> task,
      Consumer<Throwable> report) {
    var chore = new Chore(store, scheduler, loop, period, needed, it -> it.begin(task, report));
    loop.execute(() -> chore.begin(task, report));
    return chore;
  }

  public static Predicate<Snapshot> whileAny(Class<? extends Message> kind) {
    return snapshot -> !snapshot.rows(kind).isEmpty();
  }

  private void follow(Snapshot snapshot) {
    if (needed.test(snapshot)) {
      alarm.soon();
    }
  }

  private void begin(Supplier<CompletableFuture<?>> task, Consumer<Throwable> report) {
    if (busy) {
      alarm.soon();
      return;
    }
    busy = true;
    try {
      var run = task.get();
      BackgroundTasks.whenComplete(
          run, (result, failure) -> ended(failure, report), run.isDone() ? Runnable::run : loop);
    } catch (RuntimeException | Error fault) {
      ended(fault, report);
    }
  }

  private void ended(Throwable failure, Consumer<Throwable> report) {
    busy = false;
    if (failure != null || needed.test(store.snapshot())) {
      alarm.soon();
    }
    if (failure != null && !failing) {
      report.accept(failure);
    }
    failing = failure != null;
  }

  @Override
  public void close() {
    commits.close();
    alarm.end();
  }
}
