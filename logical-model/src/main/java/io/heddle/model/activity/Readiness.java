package io.heddle.model.activity;

import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Result of the latest health check of all parts of Heddle. An old result is not trusted, because
 * the health check itself may hang or have stopped.
 */
public final class Readiness {
  /** Maximum age of a result. Checks run far more often, but the machine may be busy. */
  public static final Duration FRESH = Duration.ofSeconds(15);

  private record Finding(List<String> lacking, long at) {}

  private final LongSupplier nanoseconds;
  private volatile Finding last;

  /**
   * Creates an instance that is not ready.
   *
   * @param nanoseconds a clock like {@link Scheduler#nanos}
   */
  public Readiness(LongSupplier nanoseconds) {
    this.nanoseconds = nanoseconds;
    replace(List.of("Heddle is still starting"));
  }

  /** Sets the result: one sentence for each problem, none if all parts work. */
  public void replace(List<String> whatLacks) {
    last = new Finding(List.copyOf(whatLacks), nanoseconds.getAsLong());
  }

  public boolean ready() {
    return lacking().isEmpty();
  }

  public List<String> lacking() {
    var found = last;
    var age = Duration.ofNanos(nanoseconds.getAsLong() - found.at());
    return age.compareTo(FRESH) > 0
        ? Stream.concat(
                found.lacking().stream(),
                Stream.of("the last check of the parts was " + age.toSeconds() + " s ago"))
            .toList()
        : found.lacking();
  }
}
