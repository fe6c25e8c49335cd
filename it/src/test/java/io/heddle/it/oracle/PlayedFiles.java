package io.heddle.it.oracle;

import com.google.common.hash.Hashing;
import com.google.common.io.Resources;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The packet files that have passed under OVN as they are now; {@code make oracle} lists them. What
 * OVN does with a file does not depend on Heddle's flows, and other tests hold Heddle to the file.
 */
public final class PlayedFiles {
  /** One of so many is played again, because the test itself may have changed. */
  private static final int SAMPLE = 50;

  private PlayedFiles() {}

  /** Returns the new and the changed files, and a sample of the others. */
  static List<Path> due(List<Path> files) throws IOException {
    var changed = changed(files);
    return files.stream()
        .filter(file -> changed.contains(file) || name(file).hashCode() % SAMPLE == 0)
        .toList();
  }

  /** Returns the files that are new or have changed since they were listed. */
  public static Set<Path> changed(List<Path> files) throws IOException {
    var list = Resources.getResource("oracle/played.sha256");
    var played = Set.copyOf(Resources.readLines(list, StandardCharsets.UTF_8));
    var changed = new HashSet<Path>();
    for (var file : files) {
      if (!played.contains(
          Hashing.sha256().hashBytes(Files.readAllBytes(file)) + "  " + name(file))) {
        changed.add(file);
      }
    }
    return changed;
  }

  private static String name(Path file) {
    return file.getFileName().toString();
  }
}
