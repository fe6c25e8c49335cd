package io.heddle.model;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;

/**
 * Counts the work of code as the bytes that it allocates. Unlike time, the count does not depend on
 * the machine's load, and it includes walks in all code that is called.
 */
public final class Work {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /** The trees of a network that is 50 times as large are deeper, and a change copies a path. */
  private static final int DEPTH_FACTOR = 2;

  private long bytes;

  /** Runs code on this thread and counts its work. */
  public <T> T of(Supplier<T> code) {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    var result = code.get();
    bytes += THREADS.getCurrentThreadAllocatedBytes() - before;
    return result;
  }

  /** The same for code without a result. */
  public void run(Runnable code) {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    code.run();
    bytes += THREADS.getCurrentThreadAllocatedBytes() - before;
  }

  /** Returns the count since the last call. */
  public long take() {
    long taken = bytes;
    bytes = 0;
    return taken;
  }

  /**
   * Fails if a change costs much more in a large network than in a small one. The least of several
   * repetitions counts, because the first ones load classes and some grow a hash table.
   *
   * @param small makes the change with a new number, and returns its work
   */
  public static void assertLocal(String change, IntToLongFunction small, IntToLongFunction large) {
    long inSmall = Long.MAX_VALUE;
    long inLarge = Long.MAX_VALUE;
    for (int number = 1; number <= 5; number++) {
      inSmall = Math.min(inSmall, small.applyAsLong(number));
      inLarge = Math.min(inLarge, large.applyAsLong(number));
    }
    var counts =
        "%s: %d bytes in the small network, %d in the large".formatted(change, inSmall, inLarge);
    assertTrue(inSmall > 0 && inLarge <= DEPTH_FACTOR * inSmall, counts);
  }
}
