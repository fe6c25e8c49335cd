package io.heddle.runtime;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A loop on the only thread of an executor, which may also serve sockets. */
public final class ExecutorLoop implements Loop {
  private final ScheduledExecutorService thread;
  private final Runnable end;
  private volatile boolean closed;
  private volatile boolean dropping;

  /**
   * @param end shuts the executor down without waiting; it must still run its queued tasks
   */
  public ExecutorLoop(ScheduledExecutorService thread, Runnable end) {
    this.thread = thread;
    this.end = end;
  }

  @Override
  public boolean offer(Runnable task) {
    if (closed) {
      return false;
    }
    try {
      thread.execute(
          BackgroundTasks.counted(
              () -> {
                if (!dropping) {
                  task.run();
                }
              }));
      return true;
    } catch (RejectedExecutionException closedMeanwhile) {
      return false;
    }
  }

  @Override
  public Timer after(Duration delay, Runnable task) {
    return timer(() -> thread.schedule(timed(task), delay.toNanos(), TimeUnit.NANOSECONDS));
  }

  @Override
  public Timer repeat(Duration delay, Duration pause, Runnable task) {
    return timer(
        () ->
            thread.scheduleWithFixedDelay(
                timed(task), delay.toNanos(), pause.toNanos(), TimeUnit.NANOSECONDS));
  }

  private Runnable timed(Runnable task) {
    return BackgroundTasks.counted(
        () -> {
          if (!closed) {
            task.run();
          }
        });
  }

  private static Timer timer(Supplier<Future<?>> scheduling) {
    try {
      var scheduled = scheduling.get();
      return () -> scheduled.cancel(false);
    } catch (RejectedExecutionException closed) {
      return Timer.NONE;
    }
  }

  @Override
  public void finish() {
    closed = true;
    end.run();
  }

  @Override
  public void close() {
    dropping = true;
    finish();
  }

  @Override
  public boolean isClosed() {
    return closed;
  }
}
