package io.heddle.runtime;

import java.time.Clock;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;

/** The machine's clocks and real threads. It has no thread that needs to be stopped. */
enum SystemScheduler implements Scheduler {
  INSTANCE;

  @Override
  public long nanos() {
    return System.nanoTime();
  }

  @Override
  public Clock clock() {
    return Clock.systemUTC();
  }

  @Override
  public RandomGenerator random() {
    return () -> ThreadLocalRandom.current().nextLong();
  }

  @Override
  public UUID uuid() {
    return UUID.randomUUID();
  }

  @Override
  public Loop loop(String name) {
    var thread = new ScheduledThreadPoolExecutor(1, BackgroundTasks.daemon(name));
    thread.setRemoveOnCancelPolicy(true);
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    return new ExecutorLoop(thread, thread::shutdown);
  }

  @Override
  public int processors() {
    return Runtime.getRuntime().availableProcessors();
  }

  @Override
  public Pool pool(String name, int threads) {
    return new ThreadPool(name, threads);
  }

  @Override
  public Timer after(Duration delay, Runnable task) {
    var due = new CompletableFuture<Void>();
    // With two CPUs, the common pool has one thread, in which a blocking task would delay all
    // others.
    var _ =
        completeOnTimeout(due, null, delay)
            .thenRunAsync(BackgroundTasks.counted(task), Thread::startVirtualThread);
    return () -> due.cancel(false);
  }

  @Override
  public <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, Duration limit) {
    return future.orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public <T> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, T value, Duration limit) {
    return future.completeOnTimeout(value, limit.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public boolean await(CompletableFuture<?> future, Duration limit) {
    try {
      future.get(limit.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | CancellationException | TimeoutException e) {
      // The future has the failure.
    }
    return future.isDone();
  }
}
