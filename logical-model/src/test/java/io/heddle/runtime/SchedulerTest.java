package io.heddle.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** All schedulers keep the same promises. */
class SchedulerTest {
  private static final Duration SOON = Duration.ofMillis(5);
  private static final Duration LONG = Duration.ofMinutes(2);

  private final List<Object> ran = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  static Stream<Scheduler> all() {
    return Stream.of(Scheduler.system(), new StoppableTime(), new VirtualTime(1).process());
  }

  @ParameterizedTest
  @MethodSource("all")
  void timersRunAfterTheirDelayUnlessCancelled(Scheduler scheduler) {
    try (var loop = scheduler.loop("test")) {
      long begun = scheduler.nanos();
      loop.execute(
          () -> {
            loop.after(Duration.ZERO, () -> ran.add("cancelled")).cancel();
            loop.execute(() -> ran.add("first"));
            loop.execute(() -> ran.add("second"));
            // Last, or a delay of this thread would make it due before the others are queued.
            loop.after(SOON.multipliedBy(2), () -> done.complete(null));
          });
      assertTrue(scheduler.await(done, LONG));
      assertTrue(scheduler.nanos() - begun >= 2 * SOON.toNanos());
      assertEquals(List.of("first", "second"), ran);
    }
  }

  @ParameterizedTest
  @MethodSource("all")
  void aClosedLoopDropsQueuedTasks(Scheduler scheduler) {
    var loop = scheduler.loop("test");
    loop.every(
        SOON,
        () -> {
          ran.add("tick");
          if (ran.size() == 3) {
            loop.execute(() -> ran.add("queued"));
            loop.close();
            done.complete(null);
          }
        });
    assertTrue(scheduler.await(done, LONG));
    assertFalse(scheduler.await(new CompletableFuture<>(), SOON.multipliedBy(4)));
    assertEquals(List.of("tick", "tick", "tick"), ran);
    var refused = assertThrows(CompletionException.class, () -> loop.supply(() -> 1).getNow(0));
    assertInstanceOf(RejectedExecutionException.class, refused.getCause());
  }

  @ParameterizedTest
  @MethodSource("all")
  void aFinishingLoopRunsQueuedTasksButNoTimers(Scheduler scheduler) {
    var loop = scheduler.loop("test");
    loop.execute(
        () -> {
          loop.after(Duration.ZERO, () -> ran.add("timer"));
          loop.execute(() -> done.complete(null));
          loop.finish();
          loop.execute(() -> ran.add("late"));
        });
    assertTrue(scheduler.await(done, LONG));
    assertFalse(scheduler.await(new CompletableFuture<>(), SOON));
    assertEquals(List.of(), ran);
  }

  @ParameterizedTest
  @MethodSource("all")
  void aSerialExecutorKeepsItsOrderUntilThePoolHasFinished(Scheduler scheduler) {
    var pool = scheduler.pool("test", 4);
    var serial = pool.serial();
    var numbers = IntStream.range(0, 1_000).boxed().toList();
    numbers.forEach(number -> serial.execute(() -> ran.add(number)));
    var finished = pool.finish();
    serial.execute(() -> ran.add("late"));
    assertTrue(scheduler.await(finished, LONG));
    assertEquals(numbers, ran);
  }

  @ParameterizedTest
  @MethodSource("all")
  void timeLimitsCompleteFutures(Scheduler scheduler) {
    var failing = scheduler.orTimeout(new CompletableFuture<String>(), SOON);
    var replaced = scheduler.completeOnTimeout(new CompletableFuture<>(), "late", SOON);
    scheduler.after(SOON, () -> done.complete(null));
    assertTrue(scheduler.await(CompletableFuture.allOf(failing, replaced, done), LONG));
    assertInstanceOf(
        TimeoutException.class, assertThrows(CompletionException.class, failing::join).getCause());
    assertEquals("late", replaced.join());
  }

  @Test
  void anExceptionEndsNoRealTimer() {
    try (var loop = Scheduler.system().loop("test")) {
      loop.every(
          SOON,
          () -> {
            if (ran.add("tick") && ran.size() == 1) {
              throw new IllegalStateException("expected by the test");
            }
            done.complete(null);
          });
      assertTrue(Scheduler.system().await(done, LONG));
    }
  }

  @Test
  void noLimitExpiresWhileTheClockIsStopped() {
    var time = StoppableTime.stopped();
    var limited = time.completeOnTimeout(new CompletableFuture<String>(), "late", SOON);
    assertFalse(Scheduler.system().await(limited, SOON.multipliedBy(10)));
    time.pass(SOON);
    assertTrue(Scheduler.system().await(limited, LONG));
  }
}
