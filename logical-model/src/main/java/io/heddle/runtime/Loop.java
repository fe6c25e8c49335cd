package io.heddle.runtime;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Runs tasks one at a time, and those without a delay in order. Tasks must not wait for other
 * threads. An exception ends only its task, and is logged. Once the loop is closed, it drops new
 * tasks and timers. Any thread may call its methods.
 */
public interface Loop extends Executor, AutoCloseable {
  /** Queues a task; returns false if the loop is closed. */
  boolean offer(Runnable task);

  /** Runs a task once, after a delay. */
  Timer after(Duration delay, Runnable task);

  /** Runs a task after a delay, and again after a pause that follows each run. */
  Timer repeat(Duration delay, Duration pause, Runnable task);

  /** Closes the loop, but still runs the tasks that are queued. Timers end. */
  void finish();

  /** Drops all tasks that have not begun. It does not wait for the one that runs. */
  @Override
  void close();

  boolean isClosed();

  @Override
  default void execute(Runnable task) {
    offer(task);
  }

  /** Returns an executor that runs each task after a delay. */
  default Executor delayed(Duration delay) {
    return task -> after(delay, task);
  }

  /** Runs a task after each pause. */
  default Timer every(Duration pause, Runnable task) {
    return repeat(pause, pause, task);
  }

  /**
   * Computes a value on the loop, unless the future is completed before that begins. It fails with
   * {@link RejectedExecutionException} if the loop is closed. End such a loop with {@link #finish},
   * so that all futures complete.
   */
  default <T> CompletableFuture<T> supply(Supplier<T> work) {
    var result = new CompletableFuture<T>();
    return result.completeAsync(
        work,
        task -> {
          if (!offer(task)) {
            result.completeExceptionally(new RejectedExecutionException("the loop is closed"));
          }
        });
  }
}
