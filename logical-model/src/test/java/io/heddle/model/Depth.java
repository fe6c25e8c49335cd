package io.heddle.model;

import java.util.Arrays;
import java.util.Locale;

/**
 * The one switch for how much a test checks. {@code DEPTH} in the environment sets it. Without it,
 * as in an IDE, tests are thorough.
 */
public enum Depth {
  /** {@code make test}: each module and each packet file, with few seeds and repetitions. */
  QUICK,

  /** CI and the search. Tests that play files on real hosts or in variants take a sample. */
  THOROUGH,

  /** The release check: no samples, and many seeds. */
  COMPLETE;

  private static final Depth CURRENT = parse(System.getenv().getOrDefault("DEPTH", ""));

  public static Depth current() {
    return CURRENT;
  }

  public static boolean isQuick() {
    return CURRENT == QUICK;
  }

  public static boolean isComplete() {
    return CURRENT == COMPLETE;
  }

  /** Returns the value for the current depth. */
  public static <T> T choose(T quick, T thorough, T complete) {
    return switch (CURRENT) {
      case QUICK -> quick;
      case THOROUGH -> thorough;
      case COMPLETE -> complete;
    };
  }

  /** Returns the first value in the quick form, and the second in both others. */
  public static <T> T choose(T quick, T otherwise) {
    return choose(quick, otherwise, otherwise);
  }

  static Depth parse(String text) {
    if (text.isBlank()) {
      return THOROUGH;
    }
    return Arrays.stream(values())
        .filter(depth -> depth.name().equals(text.strip().toUpperCase(Locale.ROOT)))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException("DEPTH is quick, thorough or complete, not " + text));
  }
}
