package io.heddle.model;

import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/**
 * The fresh seeds of one random test: a minimum, and further ones until the time is spent. A slow
 * machine therefore runs fewer. The seeds are consecutive, and begin at the {@link Rotation}.
 *
 * <p>{@code -Dheddle.random.seed=S} runs only that seed. {@code -Dheddle.random.seeds=N} runs
 * exactly so many, from S if it is given.
 *
 * @param time counts from the first fresh seed
 */
public record SeedBudget(int minimum, Duration time) {
  /**
   * Returns the kept seeds, then the fresh ones. The stream is lazy, so run each seed before you
   * take the next. It prints a seed before its run, which also identifies a run that hangs.
   */
  public LongStream seeds(String test, long... kept) {
    var first = Long.getLong("heddle.random.seed");
    var count = Long.getLong("heddle.random.seeds");
    if (first != null || count != null) {
      return LongStream.iterate(Rotation.seed(test), seed -> seed + 1)
          .limit(count == null ? 1 : count);
    }
    return LongStream.concat(LongStream.of(kept), fresh(Rotation.number(), System::nanoTime))
        .peek(seed -> Rotation.print(test, "seed " + seed));
  }

  LongStream fresh(long first, LongSupplier nanos) {
    long[] start = {0};
    return LongStream.iterate(
        first,
        seed -> {
          if (seed == first) {
            start[0] = nanos.getAsLong();
          }
          return seed - first < minimum || nanos.getAsLong() - start[0] < time.toNanos();
        },
        seed -> seed + 1);
  }
}
