package io.heddle.it.oracle;

import com.google.common.io.Resources;
import io.heddle.model.Rotation;
import io.heddle.packets.FileChoice;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The packet files that have passed somewhere as they are now, by a list of their checksums. */
public enum PlayedFiles {
  /** {@code make oracle} writes the list. */
  ON_OVN("oracle/played.sha256"),

  /** {@code make kernel} writes the list, and so does the release check after Debian 12. */
  ON_KERNELS("played/kernel.sha256"),

  /** {@code make soak} writes the list. */
  WITH_NBCTL("played/nbctl.sha256");

  private final String list;

  PlayedFiles(String list) {
    this.list = list;
  }

  /** Returns the files that have not changed since they were listed. */
  public List<Path> among(List<Path> files) throws IOException {
    var lines =
        Set.copyOf(Resources.readLines(Resources.getResource(list), StandardCharsets.UTF_8));
    var played = new ArrayList<Path>();
    for (var file : files) {
      if (lines.contains(FileChoice.checksumLine(file))) {
        played.add(file);
      }
    }
    return played;
  }

  /** Returns the new and the changed files, and one of so many of the others. */
  public List<Path> due(String test, List<Path> files, int oneOf) throws IOException {
    var played = among(files);
    var sample = Rotation.share(test, played, oneOf);
    return files.stream().filter(file -> !played.contains(file) || sample.contains(file)).toList();
  }
}
