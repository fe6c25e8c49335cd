package io.heddle.model;

import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Chooses the samples and seeds of tests. They are the same in each run, unless {@code ROTATION=N}
 * in the environment chooses others. {@code make search} does that for each class that calls this
 * one or has the tag "random".
 *
 * <p>{@code -Dheddle.random.seed=S} runs only that seed. {@code -Dheddle.random.seeds=N} runs
 * exactly so many, from S if it is given.
 */
public final class Rotation {
  private static final OptionalLong GIVEN = parse(System.getenv().getOrDefault("ROTATION", ""));
  private static final long NUMBER = GIVEN.orElse(1);

  private Rotation() {}

  /** Returns whether this run looks for new faults, with other cases than those of CI. */
  public static boolean isSearch() {
    return GIVEN.isPresent();
  }

  /**
   * Returns one of so many elements, at equal distances. Successive numbers cover all elements. The
   * complete {@link Depth} takes all.
   */
  public static <T> List<T> share(String test, List<T> all, int oneOf) {
    if (Depth.isComplete() || oneOf == 1) {
      return all;
    }
    var chosen = share(NUMBER, all, oneOf);
    print(
        test,
        chosen.stream().map(one -> one instanceof Path file ? file.getFileName() : one).toList());
    return chosen;
  }

  static <T> List<T> share(long number, List<T> all, int oneOf) {
    long first = number % Math.max(1, Math.min(oneOf, all.size()));
    return IntStream.range(0, all.size())
        .filter(i -> i % oneOf == first)
        .mapToObj(all::get)
        .toList();
  }

  /** Returns the seed of a test that accepts any. */
  public static long seed(String test) {
    long seed = Long.getLong("heddle.random.seed", NUMBER);
    print(test, "seed " + seed);
    return seed;
  }

  /** Returns a generator that has this seed, except in a search. */
  public static Random random(long usual) {
    return new Random(Long.getLong("heddle.random.seed", GIVEN.orElse(usual)));
  }

  /**
   * Returns the kept seeds, and so many consecutive ones. A search takes at least one of these, and
   * leaves the kept seeds to CI and the complete {@link Depth}. The stream prints a seed before its
   * run, which also identifies a run that hangs.
   */
  public static LongStream seeds(String test, int count, long... kept) {
    var first = Long.getLong("heddle.random.seed");
    var given = Long.getLong("heddle.random.seeds");
    LongStream seeds;
    if (first != null || given != null) {
      seeds = consecutive(first == null ? NUMBER : first, given == null ? 1 : given);
    } else if (isSearch() && !Depth.isComplete()) {
      seeds = consecutive(NUMBER, Math.max(1, count));
    } else {
      seeds = LongStream.concat(LongStream.of(kept), consecutive(NUMBER, count)).distinct();
    }
    return seeds.peek(seed -> print(test, "seed " + seed));
  }

  static OptionalLong parse(String text) {
    if (!text.matches("[0-9]{0,9}")) {
      throw new IllegalArgumentException(
          "ROTATION must be a number of at most nine digits, not " + text);
    }
    return text.isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(text));
  }

  private static LongStream consecutive(long first, long count) {
    return LongStream.range(first, first + count);
  }

  private static void print(String test, Object choice) {
    System.out.println(test + ": " + choice);
  }
}
