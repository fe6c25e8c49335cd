package io.heddle.runtime;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Repeats a task that commits rows, on a loop of its own. After a failure, the next run tries
 * again.
 */
public final class PeriodicWriter implements AutoCloseable {
  private final Loop loop;
  private final Duration pause;
  private final Supplier<CompletableFuture<?>> task;
  private final Consumer<Throwable> report;

  private final AtomicBoolean planned = new AtomicBoolean(true);
  private volatile BooleanSupplier needed = () -> true;

  /** Used only by the loop. */
  private boolean failing;

  /**
   * Starts the first run at once.
   *
   * @param loop is closed with this object
   * @param pause time between two runs
   * @param task begins one run, which lasts until its future completes
   * @param report takes the first failure of each series of failed runs
   */
  public PeriodicWriter(
      Loop loop, Duration pause, Supplier<CompletableFuture<?>> task, Consumer<Throwable> report) {
    this.loop = loop;
    this.pause = pause;
    this.task = task;
    this.report = report;
    loop.execute(this::run);
  }

  /** Pauses until {@link #wake} whenever the condition does not hold after a run. */
  public void onlyWhile(BooleanSupplier condition) {
    needed = condition;
  }

  /** Any thread may call this after a change that can make the condition hold. */
  public void wake() {
    if (planned.compareAndSet(false, true)) {
      loop.after(pause, this::run);
    }
  }

  private void run() {
    try {
      var run = task.get();
      BackgroundTasks.whenComplete(
          run, (result, failure) -> ended(failure), run.isDone() ? Runnable::run : loop);
    } catch (RuntimeException | Error fault) {
      ended(fault);
    }
  }

  private void ended(Throwable failure) {
    planned.set(false);
    if (failure != null || needed.getAsBoolean()) {
      wake();
    }
    if (failure != null && !failing) {
      report.accept(failure);
    }
    failing = failure != null;
  }

  @Override
  public void close() {
    loop.close();
  }
}
