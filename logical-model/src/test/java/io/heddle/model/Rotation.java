package io.heddle.model;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses and prints the samples and seeds of tests. They follow from the number that {@code
 * it/tools/rotation} prints, so they change with the product's sources and are the same on each
 * machine. {@code ROTATION=N} in the environment repeats a choice.
 */
public final class Rotation {
  private static final long NUMBER = read();

  private Rotation() {}

  /** Returns one of so many elements, at equal distances. Successive numbers cover all elements. */
  public static <T> List<T> share(String test, List<T> all, int oneOf) {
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

  private static void print(String test, Object choice) {
    System.out.println("ROTATION=" + NUMBER + " " + test + ": " + choice);
  }

  private static long read() {
    var script =
        Stream.iterate(Path.of("").toAbsolutePath(), folder -> folder != null, Path::getParent)
            .map(folder -> folder.resolve("it/tools/rotation"))
            .filter(Files::exists)
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("tests must run inside the repository"));
    var builder =
        new ProcessBuilder(script.toString()).redirectError(ProcessBuilder.Redirect.INHERIT);
    try (var output = builder.start().getInputStream()) {
      return Long.parseLong(new String(output.readAllBytes(), StandardCharsets.UTF_8).strip());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
