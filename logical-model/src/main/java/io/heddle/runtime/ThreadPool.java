package io.heddle.runtime;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A pool of real threads. */
final class ThreadPool implements Pool {
  /** Consecutive tasks of a serial executor before the others get its thread. */
  private static final int TURN = 16;

  private final CompletableFuture<Void> finished = new CompletableFuture<>();
  private final ThreadPoolExecutor threads;

  ThreadPool(String name, int size) {
    this.threads =
        new ThreadPoolExecutor(
            size,
            size,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            BackgroundTasks.daemon(name)) {
          @Override
          protected void terminated() {
            finished.complete(null);
          }
        };
  }

  @Override
  public void execute(Runnable task) {
    offer(BackgroundTasks.counted(task));
  }

  private boolean offer(Runnable task) {
    try {
      threads.execute(task);
      return true;
    } catch (RejectedExecutionException finishing) {
      return false;
    }
  }

  @Override
  public Executor serial() {
    return new Serial();
  }

  @Override
  public CompletableFuture<Void> finish() {
    threads.shutdown();
    return finished;
  }

  private final class Serial implements Executor {
    // Guarded by this.
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private boolean running;

    @Override
    public void execute(Runnable task) {
      synchronized (this) {
        if (threads.isShutdown()) {
          return;
        }
        tasks.add(task);
        if (running) {
          return;
        }
        running = true;
      }
      offer(this::run);
    }

    /** Keeps the thread if the pool is finishing, because there would be no further turn. */
    private void run() {
      int done = 0;
      for (var task = take(); task != null; task = take()) {
        BackgroundTasks.counted(task).run();
        if (++done % TURN == 0 && offer(this::run)) {
          return;
        }
      }
    }

    private synchronized Runnable take() {
      running = !tasks.isEmpty();
      return tasks.poll();
    }
  }
}
