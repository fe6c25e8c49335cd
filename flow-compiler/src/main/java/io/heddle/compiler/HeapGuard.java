package io.heddle.compiler;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.function.BooleanSupplier;

/**
 * Ends a compilation before it uses up the heap. An {@link OutOfMemoryError} could hit any thread,
 * so it ends the process, and the same rows would end it again at each start. Thread-safe.
 */
public final class HeapGuard {
  /** Thrown through all queries, which turn only exceptions into problems of single rows. */
  static final class Full extends Error {
    private static final long serialVersionUID = 1;

    private Full() {
      super("the heap is nearly full", null, false, false);
    }
  }

  /** The share of the heap that may be live during a compilation. The rest is for the API. */
  static final int PERCENT = 85;

  /** The share from which a full collection tells live objects from garbage. */
  private static final int DOUBTFUL_PERCENT = 90;

  private static final int STEPS_PER_CHECK = 16;

  private final String member;
  private final BooleanSupplier isFull;
  private final ThreadLocal<int[]> steps = ThreadLocal.withInitial(() -> new int[1]);

  /** Watches the heap of this process. */
  public HeapGuard(String member) {
    this(member, HeapGuard::isFull);
  }

  public HeapGuard(String member, BooleanSupplier isFull) {
    this.member = member;
    this.isFull = isFull;
  }

  String member() {
    return member;
  }

  /** Precedes a small piece of work, such as a query. */
  void step() {
    if (++steps.get()[0] % STEPS_PER_CHECK == 0) {
      check();
    }
  }

  /** Precedes work that may take much memory. */
  void check() {
    if (isFull.getAsBoolean()) {
      throw new Full();
    }
  }

  private static boolean isFull() {
    return usedPercent() >= DOUBTFUL_PERCENT && staysFull();
  }

  /** One thread collects, and the others then find the heap's new state. */
  private static synchronized boolean staysFull() {
    if (usedPercent() < DOUBTFUL_PERCENT || !isOldGenerationFull()) {
      return false;
    }
    System.gc();
    return usedPercent() >= PERCENT;
  }

  private static long usedPercent() {
    var runtime = Runtime.getRuntime();
    return 100 * (runtime.totalMemory() - runtime.freeMemory()) / runtime.maxMemory();
  }

  /** Of the heap's pools, only the one for long-lived objects supports a threshold. */
  private static boolean isOldGenerationFull() {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
        .map(MemoryPoolMXBean::getUsage)
        .anyMatch(usage -> 100 * usage.getUsed() >= PERCENT * usage.getMax());
  }
}
