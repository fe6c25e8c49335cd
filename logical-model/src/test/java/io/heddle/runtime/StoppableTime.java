package io.heddle.runtime;

import java.time.Clock;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;

/**
 * Real threads with a clock that a test can stop, for parts that talk to real programs. While the
 * clock is stopped, no time limit expires, however slow the machine is. Timers still fire in real
 * time, so periodic work continues. Parts without sockets use {@link VirtualTime} instead.
 */
public final class StoppableTime implements Scheduler {
  private static final Scheduler SYSTEM = Scheduler.system();

  private long now = SYSTEM.nanos();
  private boolean stopped;

  public static StoppableTime stopped() {
    var time = new StoppableTime();
    time.stop();
    return time;
  }

  public synchronized void stop() {
    now = nanos();
    stopped = true;
  }

  /** Moves the stopped clock forward. */
  public synchronized void pass(Duration time) {
    now += time.toNanos();
  }

  /** Follows the machine's clock again, which sockets also use. */
  public synchronized void resume() {
    stopped = false;
  }

  @Override
  public synchronized long nanos() {
    return stopped ? now : now + Math.max(0, SYSTEM.nanos() - now);
  }

  @Override
  public <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, Duration limit) {
    expire(
        future,
        nanos() + limit.toNanos(),
        () -> future.completeExceptionally(new TimeoutException()));
    return future;
  }

  @Override
  public <T> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, T value, Duration limit) {
    expire(future, nanos() + limit.toNanos(), () -> future.complete(value));
    return future;
  }

  @Override
  public boolean await(CompletableFuture<?> future, Duration limit) {
    return completeOnTimeout(future.handle((result, failure) -> true), false, limit).join();
  }

  private void expire(CompletableFuture<?> future, long deadline, Runnable end) {
    long left = deadline - nanos();
    if (left <= 0) {
      end.run();
    } else if (!future.isDone()) {
      after(Duration.ofNanos(left), () -> expire(future, deadline, end));
    }
  }

  @Override
  public Clock clock() {
    return SYSTEM.clock();
  }

  @Override
  public RandomGenerator random() {
    return SYSTEM.random();
  }

  @Override
  public UUID uuid() {
    return SYSTEM.uuid();
  }

  @Override
  public Loop loop(String name) {
    return SYSTEM.loop(name);
  }

  @Override
  public Pool pool(String name, int threads) {
    return SYSTEM.pool(name, threads);
  }

  @Override
  public Timer after(Duration delay, Runnable task) {
    return SYSTEM.after(delay, task);
  }
}
