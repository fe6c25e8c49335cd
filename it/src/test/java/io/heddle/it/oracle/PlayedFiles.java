package io.heddle.it.oracle;

import com.google.common.hash.Hashing;
import com.google.common.io.Resources;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The packet files that have passed under OVN as they are now; {@code make oracle} lists them. What
 * OVN does with a file does not depend on Heddle's flows, and other tests hold Heddle to the file.
 */
final class PlayedFiles {
  /** One of so many is played again, because the test itself may have changed. */
  private static final int SAMPLE = 10;

  private PlayedFiles() {}

  /** Returns the new and the changed files, and a sample of the others. */
  static List<Path> due(List<Path> files) throws IOException {
    var list = Resources.getResource("oracle/played.sha256");
    var played = Set.copyOf(Resources.readLines(list, StandardCharsets.UTF_8));
    var due = new ArrayList<Path>();
    for (var file : files) {
      var name = file.getFileName().toString();
      var line = Hashing.sha256().hashBytes(Files.readAllBytes(file)) + "  " + name;
      if (!played.contains(line) || name.hashCode() % SAMPLE == 0) {
        due.add(file);
      }
    }
    return due;
  }
}
