package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.common.hash.Hashing;
import io.heddle.model.Depth;
import io.heddle.model.Rotation;
import io.heddle.model.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Chooses the packet files for this module's tests. {@code -Dpackets.files=acl,qos} selects some.
 */
public final class FileChoice {
  private static final String PREFIXES = System.getProperty("packets.files", "");

  /** The checksums of the files as OVN has last confirmed them. */
  private static final Path CONFIRMED =
      SourceTree.path("it/src/test/resources/oracle/played.sha256");

  /** A quick run has slow checks for one of so many unchanged files. */
  private static final int QUICK_SAMPLE = 32;

  private FileChoice() {}

  public static boolean isExplicit() {
    return !PREFIXES.isEmpty();
  }

  /** Returns the selected files, or else all. */
  public static List<Path> selected() throws IOException {
    var files =
        Script.all(Script.FOLDER).stream().filter(f -> Script.isNamed(f, PREFIXES)).toList();
    assertFalse(files.isEmpty(), "no packet file begins with " + PREFIXES);
    return files;
  }

  /** Returns all these files. A quick run takes only new and changed ones, and a sample. */
  public static List<Path> forSlowChecks(String test, List<Path> files) throws IOException {
    if (!Depth.isQuick() || isExplicit()) {
      return files;
    }
    var sample = Rotation.share(test, files, QUICK_SAMPLE);
    var confirmed = Set.copyOf(Files.readAllLines(CONFIRMED));
    var chosen = new ArrayList<Path>();
    for (var file : files) {
      if (sample.contains(file) || !confirmed.contains(checksumLine(file))) {
        chosen.add(file);
      }
    }
    return chosen;
  }

  /** Returns the line that sha256sum prints for a file in its directory. */
  public static String checksumLine(Path file) throws IOException {
    return Hashing.sha256().hashBytes(Files.readAllBytes(file)) + "  " + Script.name(file);
  }
}
