package io.heddle.model;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Repeats a task that commits rows, on a thread of its own. After a failure, the next run tries
 * again.
 */
public final class PeriodicWriter implements AutoCloseable {
  /** One run, which may wait for its commits. */
  public interface Task {
    void run() throws InterruptedException, ExecutionException;
  }

  private final ScheduledExecutorService thread;
  private final Task task;
  private final Consumer<Exception> report;

  /** Used only by the thread. */
  private boolean failing;

  /**
   * Starts the first run at once.
   *
   * @param name name of the thread
   * @param pause time between two runs
   * @param report takes the first failure of each series of failed runs
   */
  public PeriodicWriter(String name, Duration pause, Task task, Consumer<Exception> report) {
    this.thread = BackgroundTasks.thread(name);
    this.task = task;
    this.report = report;
    BackgroundTasks.repeat(thread, this::run, 0, pause.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void run() {
    try {
      task.run();
      failing = false;
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | RuntimeException fault) {
      if (!failing) {
        report.accept(fault);
      }
      failing = true;
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
