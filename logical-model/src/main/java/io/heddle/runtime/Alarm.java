package io.heddle.runtime;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Runs a task on a loop at its earliest deadline, and never without one. Deadlines are rounded up
 * to ticks, so that close ones share a run, and a limit for each run is also one for each tick. A
 * run clears all deadlines, so the task must set those that remain. If it fails, it runs again at
 * the next tick. Any thread may call the methods.
 */
public final class Alarm {
  private final Loop loop;
  private final LongSupplier clock;
  private final long origin;
  private final long tick;
  private final Runnable task;

  // Guarded by this.
  private long dueTick = Long.MAX_VALUE;
  private Timer timer = Timer.NONE;
  private boolean ended;

  /**
   * @param clock as {@link Scheduler#nanos}
   */
  public Alarm(Loop loop, LongSupplier clock, Duration tick, Runnable task) {
    this(loop, clock, clock.getAsLong(), tick, task);
  }

  private Alarm(Loop loop, LongSupplier clock, long origin, Duration tick, Runnable task) {
    this.loop = loop;
    this.clock = clock;
    this.origin = origin;
    this.tick = tick.toNanos();
    this.task = task;
  }

  /**
   * Creates an alarm with the same ticks as all such alarms, so that a loop wakes once for many.
   */
  public static Alarm aligned(Loop loop, LongSupplier clock, Duration tick, Runnable task) {
    long now = clock.getAsLong();
    return new Alarm(loop, clock, now - Math.floorMod(now, tick.toNanos()), tick, task);
  }

  /** Whether the deadline has passed. If not, the alarm is set for it. */
  public boolean isDue(long deadline) {
    boolean due = clock.getAsLong() - deadline >= 0;
    if (!due) {
      at(deadline);
    }
    return due;
  }

  /** Sets a deadline and returns it. */
  public long after(Duration delay) {
    long deadline = clock.getAsLong() + delay.toNanos();
    at(deadline);
    return deadline;
  }

  /** Sets a deadline at the next tick. */
  public void soon() {
    at(origin);
  }

  /** Sets a deadline by the clock; one that has passed means the next tick. */
  public synchronized void at(long nanos) {
    long now = clock.getAsLong() - origin;
    long wanted = Math.max(nanos - origin - 1, now) / tick + 1;
    if (!ended && wanted < dueTick) {
      dueTick = wanted;
      timer.cancel();
      timer = loop.after(Duration.ofNanos(wanted * tick - now), this::run);
    }
  }

  /** Drops all deadlines, also later ones. */
  public synchronized void end() {
    ended = true;
    timer.cancel();
  }

  private void run() {
    synchronized (this) {
      dueTick = Long.MAX_VALUE;
    }
    try {
      task.run();
    } catch (RuntimeException | Error fault) {
      soon();
      throw fault;
    }
  }
}
