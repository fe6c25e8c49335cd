package io.heddle.openflow;

import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timer;
import java.time.Duration;

/**
 * Runs a task at the earliest of some deadlines, which are times of {@link Scheduler#nanos}. It
 * forgets the others, so the task must check each of them with {@link #isDue}. Thread-safe.
 */
final class Alarm {
  /** Alarms ring at the next multiple of this time, so that threads wake once for many of them. */
  private static final long STEP = Duration.ofMillis(250).toNanos();

  private final Loop clock;
  private final Scheduler scheduler;
  private final Runnable task;
  private Timer timer = Timer.NONE;
  private long ringsAt;
  private boolean ended;

  Alarm(Loop clock, Scheduler scheduler, Runnable task) {
    this.clock = clock;
    this.scheduler = scheduler;
    this.task = task;
  }

  /** Whether the deadline has passed. If not, the alarm is set for it. */
  boolean isDue(long deadline) {
    boolean due = scheduler.nanos() - deadline >= 0;
    if (!due) {
      set(deadline);
    }
    return due;
  }

  /** Sets a deadline and returns it. */
  long after(Duration delay) {
    long deadline = scheduler.nanos() + delay.toNanos();
    set(deadline);
    return deadline;
  }

  void soon() {
    after(Duration.ZERO);
  }

  synchronized void set(long deadline) {
    long at = deadline - Math.floorMod(deadline, STEP) + STEP;
    if (!ended && (timer == Timer.NONE || at - ringsAt < 0)) {
      timer.cancel();
      ringsAt = at;
      timer = clock.after(Duration.ofNanos(Math.max(0, at - scheduler.nanos())), this::ring);
    }
  }

  synchronized void end() {
    ended = true;
    timer.cancel();
  }

  private void ring() {
    synchronized (this) {
      timer = Timer.NONE;
    }
    task.run();
  }
}
