package io.heddle.model;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Chooses and prints the samples and seeds of tests. They follow from one number, which is fresh in
 * each run. {@code ROTATION=N} in the environment repeats a choice.
 */
public final class Rotation {
  private static final long NUMBER = parse(System.getenv().getOrDefault("ROTATION", ""));

  private Rotation() {}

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

  /** Returns the seed of a test that accepts any. {@code -Dheddle.random.seed} replaces it. */
  public static long seed(String test) {
    long seed = Long.getLong("heddle.random.seed", NUMBER);
    print(test, "seed " + seed);
    return seed;
  }

  /** Returns the seed in a program's argument, which is a number or "fresh". */
  public static long seed(String program, String argument) {
    return argument.equals("fresh") ? seed(program) : Long.parseLong(argument);
  }

  static long number() {
    return NUMBER;
  }

  static void print(String test, Object choice) {
    System.out.println("ROTATION=" + NUMBER + " " + test + ": " + choice);
  }

  static long parse(String text) {
    if (text.isEmpty()) {
      return ThreadLocalRandom.current().nextLong(1_000_000_000);
    }
    if (!text.matches("[0-9]{1,9}")) {
      throw new IllegalArgumentException(
          "ROTATION must be a number of at most nine digits, not " + text);
    }
    return Long.parseLong(text);
  }
}
