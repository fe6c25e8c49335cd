package io.heddle.it.oracle;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Reports what a test has repeated by itself. {@code it/tools/steps} names a file in {@code
 * REPEATS}, and lists its lines with the result of the step.
 */
public final class Repeats {
  private Repeats() {}

  public static void report(String test, String firstFailure) {
    var line = test + "\t" + firstFailure.replaceAll("\\s+", " ") + "\n";
    System.out.print("Passed only when repeated: " + line);
    var file = System.getenv("REPEATS");
    if (file != null) {
      try {
        Files.writeString(
            Path.of(file), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
