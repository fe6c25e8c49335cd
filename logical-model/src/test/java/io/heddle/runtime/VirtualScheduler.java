package io.heddle.runtime;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;

/** One process in {@link VirtualTime}. It can be paused, slowed down and killed. */
public final class VirtualScheduler implements Scheduler {
  /** The wall clock at the start. */
  public static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  /** The longest usual wait of a task for its thread. */
  public static final Duration QUICK = Duration.ofNanos(50_000);

  /** One task in so many may wait so many times longer, as on a machine that does other work. */
  private static final int STALL = 100;

  private final VirtualTime time;
  private final Clock clock = new WallClock(ZoneOffset.UTC);

  /** Any number, as with {@link System#nanoTime}. */
  private final long origin;

  private final List<Runnable> suspended = new ArrayList<>();
  private long slowness = QUICK.toNanos();
  private Duration skew = Duration.ZERO;
  private boolean paused;
  private boolean dead;
  private long tasks;
  private final Set<String> active = new HashSet<>();

  VirtualScheduler(VirtualTime time, SplittableRandom random) {
    this.time = time;
    this.origin = random.nextLong() >> 2;
  }

  /** Runs no task until {@link #resume}, as after SIGSTOP. */
  public void pause() {
    paused = true;
  }

  public void resume() {
    paused = false;
    suspended.forEach(Runnable::run);
    suspended.clear();
  }

  /** Runs no task ever again. */
  public void kill() {
    dead = true;
  }

  /** Sets the longest usual wait of a task for its thread; {@link #QUICK} at first. */
  public void slowDown(Duration longest) {
    slowness = longest.toNanos();
  }

  /** Sets how far the wall clock is ahead. */
  public void skew(Duration ahead) {
    skew = ahead;
  }

  /** The number of its tasks that have begun. */
  public long tasks() {
    return tasks;
  }

  /** The names of the loops that have run a task since the last call. */
  public Set<String> takeActiveLoops() {
    var names = Set.copyOf(active);
    active.clear();
    return names;
  }

  public boolean isDead() {
    return dead;
  }

  /** Whether it is neither dead nor paused. */
  public boolean runs() {
    return !dead && !paused;
  }

  /** Whether it runs, and is not slowed down. */
  public boolean isQuick() {
    return runs() && slowness <= QUICK.toNanos();
  }

  @Override
  public long nanos() {
    return origin + time.now();
  }

  @Override
  public Clock clock() {
    return clock;
  }

  @Override
  public RandomGenerator random() {
    return () -> time.random().nextLong();
  }

  @Override
  public UUID uuid() {
    return new UUID(random().nextLong(), random().nextLong());
  }

  @Override
  public Loop loop(String name) {
    return new VirtualLoop(time, this, name);
  }

  @Override
  public Pool pool(String name, int threads) {
    return new Threads();
  }

  @Override
  public Timer after(Duration delay, Runnable task) {
    return new VirtualLoop(time, this, "timers").after(delay, task);
  }

  @Override
  public <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, Duration limit) {
    return unlessDone(future, limit, () -> future.completeExceptionally(new TimeoutException()));
  }

  @Override
  public <T> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, T value, Duration limit) {
    return unlessDone(future, limit, () -> future.complete(value));
  }

  /** Other threads run meanwhile, but not the caller's. */
  @Override
  public boolean await(CompletableFuture<?> future, Duration limit) {
    return time.runUntil(future::isDone, limit);
  }

  void run(String name, long thread, SplittableRandom random, Runnable task) {
    active.add(name);
    tasks++;
    time.run(this, thread, random, task);
  }

  long delay(SplittableRandom random) {
    long longest = Math.max(slowness, random.nextInt(STALL) == 0 ? STALL * QUICK.toNanos() : 0);
    return 1 + random.nextLong(longest);
  }

  /**
   * @param later runs when a pause ends
   */
  boolean mayRun(Runnable later) {
    if (paused && !dead) {
      suspended.add(later);
    }
    return runs();
  }

  private <T> CompletableFuture<T> unlessDone(
      CompletableFuture<T> future, Duration limit, Runnable end) {
    if (!future.isDone()) {
      var timer = after(limit, end);
      var unused = future.whenComplete((result, failure) -> timer.cancel());
    }
    return future;
  }

  /** Each serial executor has a thread of its own, which allows all orders that a pool does. */
  private final class Threads implements Pool {
    private final List<VirtualLoop> loops = new ArrayList<>();
    private final Executor shared = serial();

    @Override
    public void execute(Runnable task) {
      shared.execute(task);
    }

    @Override
    public Executor serial() {
      var loop = new VirtualLoop(time, VirtualScheduler.this, "pools");
      loops.add(loop);
      if (loops.get(0).isClosed()) {
        loop.close();
      }
      return loop;
    }

    @Override
    public CompletableFuture<Void> finish() {
      var ends = new ArrayList<CompletableFuture<Void>>();
      for (var loop : loops) {
        var end = new CompletableFuture<Void>();
        loop.finish();
        loop.last(() -> end.complete(null));
        ends.add(end);
      }
      return CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new));
    }
  }

  private final class WallClock extends Clock {
    private final ZoneId zone;

    WallClock(ZoneId zone) {
      this.zone = zone;
    }

    @Override
    public ZoneId getZone() {
      return zone;
    }

    @Override
    public Clock withZone(ZoneId other) {
      return new WallClock(other);
    }

    @Override
    public Instant instant() {
      return START.plus(skew).plusNanos(time.now());
    }
  }
}
