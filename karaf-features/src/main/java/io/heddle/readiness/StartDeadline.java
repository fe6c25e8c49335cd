package io.heddle.readiness;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Decides when a start has failed: when for some time no further part has begun to work, and no
 * further code was loaded. A busy or slow machine may need much longer for the whole start. Not
 * thread-safe.
 */
public final class StartDeadline {
  /**
   * A system property that is set once the readiness check runs. From then on, its deadline counts
   * and not the launcher's.
   */
  public static final String CHECKED = "heddle.start.checked";

  /** So many new classes are progress. A process that only waits loads one now and then. */
  private static final int CLASSES = 100;

  private final Duration standstill;
  private final LongSupplier loadedClasses;
  private long classes;
  private int most;
  private long last;

  /**
   * @param standstill how long the number of working parts may stay the same
   * @param start when the start began, by {@link System#nanoTime}
   */
  public StartDeadline(Duration standstill, long start) {
    this(standstill, start, () -> 0);
  }

  /** Also counts the code that this process loads, which shows progress on a very slow machine. */
  public static StartDeadline ofProcess(Duration standstill, long start) {
    return new StartDeadline(
        standstill, start, ManagementFactory.getClassLoadingMXBean()::getTotalLoadedClassCount);
  }

  StartDeadline(Duration standstill, long start, LongSupplier loadedClasses) {
    this.loadedClasses = loadedClasses;
    this.classes = loadedClasses.getAsLong();
    this.standstill = standstill;
    this.last = start;
  }

  /**
   * Takes the current number of working parts, and returns whether the start has failed. A part
   * that stops and starts again is no progress.
   */
  public boolean passed(int working, long now) {
    long loaded = loadedClasses.getAsLong();
    if (working > most || loaded - classes >= CLASSES) {
      most = Math.max(most, working);
      classes = loaded;
      last = now;
    }
    return now - last > standstill.toNanos();
  }
}
