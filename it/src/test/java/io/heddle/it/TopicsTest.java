package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares the table of topics in the compiler's ARCHITECTURE.md with the code. */
class TopicsTest {
  private static final Path SOURCES = Path.of("../flow-compiler/src/main/java/io/heddle/feature");
  private static final Pattern ROW = Pattern.compile("(?m)^\\| `(\\w+)` \\|[^|]*\\|([^|]*)\\|$");
  private static final Pattern NAME = Pattern.compile("`(\\w+)`");
  private static final Pattern TOPIC = Pattern.compile("io\\.heddle\\.feature\\.([a-z]\\w*)\\.");

  @Test
  void eachTopicUsesOnlyTopicsAboveIt() throws IOException {
    var above = new HashSet<String>();
    declared()
        .forEach(
            (topic, uses) -> {
              assertTrue(above.containsAll(uses), () -> topic + " uses " + uses);
              above.add(topic);
            });
  }

  /** Reads the sources, because class files do not show where a constant came from. */
  @Test
  void topicsUseExactlyWhatTheyDeclare() throws IOException {
    var used = new TreeMap<String, Set<String>>();
    try (var files = Files.walk(SOURCES)) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        if (!file.getParent().equals(SOURCES)) {
          var topic = SOURCES.relativize(file).getName(0).toString();
          var uses = used.computeIfAbsent(topic, name -> new TreeSet<>());
          uses.addAll(names(TOPIC, Files.readString(file)));
          uses.remove(topic);
        }
      }
    }
    assertEquals(new TreeMap<>(declared()), used);
  }

  private static Map<String, Set<String>> declared() throws IOException {
    var page = Files.readString(Path.of("../flow-compiler/ARCHITECTURE.md"));
    int start = page.indexOf("\n## Topics\n");
    var topics = new LinkedHashMap<String, Set<String>>();
    ROW.matcher(page.substring(start, page.indexOf("\n## ", start + 1)))
        .results()
        .forEach(row -> topics.put(row.group(1), names(NAME, row.group(2))));
    return topics;
  }

  private static Set<String> names(Pattern pattern, String text) {
    return new TreeSet<>(pattern.matcher(text).results().map(found -> found.group(1)).toList());
  }
}
