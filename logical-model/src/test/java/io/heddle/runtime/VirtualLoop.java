package io.heddle.runtime;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;

/** One thread of a {@link VirtualScheduler}. */
final class VirtualLoop implements Loop {
  private final VirtualTime time;
  private final VirtualScheduler process;
  private final SplittableRandom random;
  private final long id;
  private final String name;
  private final Queue<Runnable> tasks = new ArrayDeque<>();

  /** Whether a task runs, or its turn is scheduled. */
  private boolean busy;

  private boolean closed;

  VirtualLoop(VirtualTime time, VirtualScheduler process, String name) {
    this.name = name;
    this.time = time;
    this.process = process;
    this.random = time.random().split();
    this.id = random.nextLong();
  }

  @Override
  public boolean offer(Runnable task) {
    if (!isClosed()) {
      tasks.add(task);
      wake();
    }
    return !isClosed();
  }

  @Override
  public Timer after(Duration delay, Runnable task) {
    var timer = new Timed(task, Optional.empty());
    timer.start(delay);
    return timer;
  }

  @Override
  public Timer repeat(Duration delay, Duration pause, Runnable task) {
    var timer = new Timed(task, Optional.of(pause));
    timer.start(delay);
    return timer;
  }

  @Override
  public void finish() {
    closed = true;
  }

  @Override
  public void close() {
    finish();
    tasks.clear();
  }

  @Override
  public boolean isClosed() {
    return closed || process.isDead();
  }

  /** Runs a task after the queued ones, also if the loop is finishing. */
  void last(Runnable task) {
    tasks.add(task);
    wake();
  }

  private void wake() {
    if (!busy && !tasks.isEmpty()) {
      busy = true;
      resume();
    }
  }

  private void resume() {
    time.schedule(process.delay(random), id, this::turn);
  }

  private void turn() {
    if (process.mayRun(this::resume)) {
      if (!tasks.isEmpty()) {
        process.run(name, id, random, tasks.remove());
      }
      busy = false;
      wake();
    }
  }

  private final class Timed implements Timer {
    private final Runnable task;
    private final Optional<Duration> pause;
    private boolean cancelled;

    Timed(Runnable task, Optional<Duration> pause) {
      this.task = task;
      this.pause = pause;
    }

    void start(Duration delay) {
      time.schedule(delay.toNanos(), id, this::due);
    }

    private void due() {
      if (!cancelled) {
        execute(this::run);
      }
    }

    private void run() {
      if (!cancelled && !closed) {
        task.run();
        pause.ifPresent(this::start);
      }
    }

    @Override
    public void cancel() {
      cancelled = true;
    }
  }
}
