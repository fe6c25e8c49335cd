package io.heddle.manual;

import com.tngtech.archunit.core.domain.JavaClass;
import io.heddle.model.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A file with the names of classes that may break a rule, and those of packages with a final dot.
 */
final class ExceptedClasses {
  private ExceptedClasses() {}

  /** The name of its top-level class, without {@code io.heddle}. */
  static String name(JavaClass type) {
    return type.getName().replaceAll("^io\\.heddle\\.|\\$.*", "");
  }

  /** Removes the listed classes from a set, and returns the lines that cover none. */
  static List<String> remove(String file, Set<String> classes) throws IOException {
    var needless = new ArrayList<String>();
    for (var line :
        Files.readAllLines(SourceTree.path("karaf-features/src/test/resources/" + file))) {
      if (!line.isBlank()
          && !line.startsWith("#")
          && !classes.removeIf(
              type -> line.endsWith(".") ? type.startsWith(line) : type.equals(line))) {
        needless.add(line);
      }
    }
    return needless;
  }
}
