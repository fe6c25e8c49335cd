package io.heddle.runtime;

import io.heddle.model.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Assertions;

/**
 * Runs the tasks of several processes on the caller's thread. Time passes only between tasks, and
 * jumps to the next one. The seed decides how long each task waits for its thread, and so the order
 * of tasks on different threads. The first exception of any task fails the caller.
 */
public final class VirtualTime {
  /** Events at the same time are ordered by their thread, and not by who caused them first. */
  private record Event(long at, long thread, long number, Runnable action)
      implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      if (at != other.at) {
        return Long.compare(at, other.at);
      }
      return thread != other.thread
          ? Long.compare(thread, other.thread)
          : Long.compare(number, other.number);
    }
  }

  /** The longest delay of the events in {@link #soon}. */
  private static final long SOON = Duration.ofMillis(5).toNanos();

  /** Most events are turns of threads and messages. Their queue stays short without the timers. */
  private final PriorityQueue<Event> soon = new PriorityQueue<>();

  private final PriorityQueue<Event> later = new PriorityQueue<>();
  private final List<Runnable> checks = new ArrayList<>();
  private Optional<Throwable> failure = Optional.empty();

  /**
   * The random numbers of the thread that runs. Each has its own, so the order in which a task
   * walks a hash table changes nothing for other threads.
   */
  private SplittableRandom random;

  private Optional<VirtualScheduler> running = Optional.empty();
  private long now;
  private long scheduled;
  private long tasks;
  private long fingerprint;

  public VirtualTime(long seed) {
    this.random = new SplittableRandom(seed);
  }

  /** Starts a process. */
  public VirtualScheduler process() {
    return new VirtualScheduler(this, random.split());
  }

  /** The process of the task that runs; empty between tasks. */
  public Optional<VirtualScheduler> running() {
    return running;
  }

  /** The time since the start. */
  public Duration elapsed() {
    return Duration.ofNanos(now);
  }

  /** The number of tasks that have run. */
  public long tasks() {
    return tasks;
  }

  /** A hash of the times and threads of all tasks that have run. */
  public long fingerprint() {
    return fingerprint;
  }

  /** Runs a check after each task. */
  public void afterEachTask(Runnable check) {
    checks.add(check);
  }

  /** Ends the run with this failure, even if the task that finds it catches all exceptions. */
  public void fail(Throwable fault) {
    failure = failure.or(() -> Optional.of(fault));
  }

  public void runFor(Duration time) {
    runUntil(() -> false, time);
  }

  /** Runs until the condition holds after a task, or the time is over. Returns whether it holds. */
  public boolean runUntil(BooleanSupplier condition, Duration limit) {
    long end = now + limit.toNanos();
    while (failure.isEmpty() && !condition.getAsBoolean()) {
      var events = first();
      if (events.isEmpty() || events.peek().at() > end) {
        now = Math.max(now, end);
        return false;
      }
      var event = events.remove();
      now = event.at();
      event.action().run();
    }
    if (failure.isPresent()) {
      throw new AssertionError(failure.get().getMessage(), failure.get());
    }
    return true;
  }

  /** Runs until the value is as expected, and fails if that takes longer than the limit. */
  public <T> void becomes(T expected, Supplier<T> actual, Duration limit) {
    runUntil(() -> expected.equals(actual.get()), limit);
    Assertions.assertEquals(expected, actual.get(), "after " + limit);
  }

  /** Like {@link Eventually#becomes}. */
  public <T> void becomes(T expected, Supplier<T> actual) {
    becomes(expected, actual, Eventually.PATIENCE);
  }

  /** Like {@link Eventually#eventually}. */
  public void eventually(String what, BooleanSupplier holds) {
    Assertions.assertTrue(runUntil(holds, Eventually.PATIENCE), what);
  }

  /** Runs until the future is done, and returns its value. */
  public <T> T join(CompletableFuture<T> future) {
    eventually("the future completes", future::isDone);
    return future.join();
  }

  /** Fails as soon as the condition stops holding within that time. */
  public void stays(String what, Duration time, BooleanSupplier holds) {
    Assertions.assertFalse(runUntil(() -> !holds.getAsBoolean(), time), what);
  }

  long now() {
    return now;
  }

  SplittableRandom random() {
    return random;
  }

  void schedule(long delay, long thread, Runnable action) {
    (delay <= SOON ? soon : later)
        .add(new Event(now + Math.max(0, delay), thread, scheduled++, action));
  }

  void run(VirtualScheduler process, long thread, SplittableRandom own, Runnable task) {
    var waiting = running;
    running = Optional.of(process);
    var outer = random;
    random = own;
    tasks++;
    fingerprint = 31 * (31 * fingerprint + now) + thread;
    try {
      task.run();
      checks.forEach(Runnable::run);
    } catch (RuntimeException | Error fault) {
      fail(fault);
    } finally {
      random = outer;
      running = waiting;
    }
  }

  /** The queue with the next event. */
  private PriorityQueue<Event> first() {
    return soon.isEmpty() || (!later.isEmpty() && later.peek().compareTo(soon.peek()) < 0)
        ? later
        : soon;
  }
}
