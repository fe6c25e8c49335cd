package io.heddle.model;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Assertions;

/** Waits until a condition holds, and otherwise fails with the last value. */
public final class Eventually {
  /** Ends a test that hangs. It is no bound on the product's speed. */
  public static final Duration PATIENCE = Duration.ofSeconds(120);

  /** The same for sockets. */
  public static final int PATIENCE_MILLIS = (int) PATIENCE.toMillis();

  /** Turns off a time limit of the product that is not the subject of a test. */
  public static final Duration NEVER = Duration.ofDays(1);

  private static final long SHORTEST_PAUSE = 20;
  private static final long LONGEST_PAUSE = 100;

  private Eventually() {}

  public static void eventually(String what, BooleanSupplier holds) {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    long asked = System.nanoTime();
    while (!holds.getAsBoolean()) {
      if (System.nanoTime() > deadline) {
        Assertions.fail("it did not come true within " + PATIENCE + " that " + what);
      }
      pause(asked);
      asked = System.nanoTime();
    }
  }

  public static <T> void becomes(T expected, Supplier<T> actual) {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    long asked = System.nanoTime();
    var last = actual.get();
    while (!expected.equals(last)) {
      if (System.nanoTime() > deadline) {
        Assertions.assertEquals(expected, last);
      }
      pause(asked);
      asked = System.nanoTime();
      last = actual.get();
    }
  }

  /** Fails as soon as the condition stops holding within that time. */
  public static void stays(String what, Duration time, BooleanSupplier holds) {
    long end = System.nanoTime() + time.toNanos();
    while (System.nanoTime() < end) {
      long asked = System.nanoTime();
      Assertions.assertTrue(holds.getAsBoolean(), what);
      pause(asked);
    }
  }

  /**
   * Waits longer after a question that took long. Many questions start a process such as ovs-vsctl,
   * which would otherwise keep a processor busy.
   */
  private static void pause(long asked) {
    long took = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - asked);
    try {
      Thread.sleep(Math.max(SHORTEST_PAUSE, Math.min(4 * took, LONGEST_PAUSE)));
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
