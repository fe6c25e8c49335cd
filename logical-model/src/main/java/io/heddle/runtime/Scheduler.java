package io.heddle.runtime;

import java.time.Clock;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * The source of time, random numbers and threads for the parts of a member. A part that uses no
 * other source also runs in virtual time, where a seed decides all that happens.
 */
public interface Scheduler {
  /** Returns the scheduler with the machine's clocks and real threads. */
  static Scheduler system() {
    return SystemScheduler.INSTANCE;
  }

  /**
   * Returns a time in nanoseconds that never goes back. Only the difference between two times of
   * the same member has a meaning.
   */
  long nanos();

  /** Returns the wall clock, which may jump. */
  Clock clock();

  /** Returns random numbers for any thread. They are not secret. */
  RandomGenerator random();

  /** Returns a random UUID. */
  UUID uuid();

  /** Creates a loop with a thread of its own, which starts with the first task. */
  Loop loop(String name);

  /** Creates a pool with at most so many threads. */
  Pool pool(String name, int threads);

  /** Returns how many threads can run at the same time. Virtual time has one. */
  default int processors() {
    return 1;
  }

  /** Runs a task after a delay on some other thread, for parts that have no loop. */
  Timer after(Duration delay, Runnable task);

  /** Like {@link CompletableFuture#orTimeout}. */
  <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, Duration limit);

  /** Like {@link CompletableFuture#completeOnTimeout}. */
  <T> CompletableFuture<T> completeOnTimeout(CompletableFuture<T> future, T value, Duration limit);

  /**
   * Blocks until the future is done, the time is over or the thread is interrupted. Only for
   * starting and stopping parts, and for reading their state.
   *
   * @return whether the future is done, normally or not
   */
  boolean await(CompletableFuture<?> future, Duration limit);
}
