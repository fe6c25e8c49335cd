package io.heddle.model;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Finds files of the repository from the directory of any module. The unit tests of several modules
 * can therefore share a JVM, which loads and compiles their common classes only once.
 */
public final class SourceTree {
  private static final Path TOP =
      Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
          .filter(directory -> Files.exists(directory.resolve("mvnw")))
          .findFirst()
          .orElseThrow(() -> new IllegalStateException("tests must run inside the repository"));

  private SourceTree() {}

  /** Returns the absolute path of a file that is named from the top directory. */
  public static Path path(String file) {
    return TOP.resolve(file);
  }
}
