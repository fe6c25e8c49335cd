package io.heddle.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.manual.Sources;
import io.heddle.model.SourceTree;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** docs/configuration.md lists every setting with its default, and every variable. */
class ReferenceTest {
  private static final Path TOP = Path.of("..");
  private static final Path DOCS = TOP.resolve("docs");
  private static final Path ASSEMBLY = TOP.resolve("distribution/src/main/assembly");
  private static final Path SETTINGS = ASSEMBLY.resolve("etc/io.heddle.cfg");

  /** The configuration file of the first version, which users may still have after updates. */
  private static final Path OLDEST =
      SourceTree.path("karaf-features/src/test/resources/oldest.cfg");

  private static final Path CLIENT =
      TOP.resolve("northbound/heddlectl/src/main/java/io/heddle/northbound/client");

  /** Variables that the scripts in bin set themselves. */
  private static final Set<String> OWN_VARIABLES = Set.of("HEDDLE_JVM_FLAGS");

  private static final Pattern VARIABLE = Pattern.compile("HEDDLE_[A-Z_]*[A-Z]");
  private static final Pattern NAME = Pattern.compile("`([^`]+)`");

  @Test
  void everySettingIsDocumentedWithItsDefault() throws Exception {
    var described = rows(Files.readString(DOCS.resolve("configuration.md")));
    var read = new TreeSet<String>();
    readers().forEach(method -> read.add(setting(method)));
    assertTrue(read.contains("start.timeout"), read::toString);

    var written = written(SETTINGS);
    assertEquals(Set.of(), without(read, written), "not in " + SETTINGS);
    assertEquals(Set.of(), without(written, described.keySet()));
    var defaults = LauncherSettings.read(SETTINGS, Map.of());
    for (var name : written) {
      // The distribution sets data to its own folder.
      if (!name.equals("data")) {
        assertEquals(defaults.text(name), described.get(name), name);
      }
    }
  }

  @Test
  void settingsMissingInAnOlderFileHaveDefaults() throws Exception {
    var defaults = LauncherSettings.read(SETTINGS, Map.of());
    var older = LauncherSettings.read(OLDEST, Map.of());
    var later = without(written(SETTINGS), written(OLDEST));
    for (var name : later) {
      assertEquals(defaults.text(name), older.text(name), name);
    }
    for (var method : readers()) {
      if (later.contains(setting(method))) {
        assertEquals(
            defaults.text(setting(method)), String.valueOf(method.getDefaultValue()), "" + method);
      }
    }
  }

  private static Set<String> written(Path file) throws IOException {
    var settings = new Properties();
    try (var in = Files.newBufferedReader(file)) {
      settings.load(in);
    }
    return settings.stringPropertyNames();
  }

  /** The methods by which the OSGi components read their settings. */
  private static List<Method> readers() throws Exception {
    return Sources.classes(".*\\.osgi\\.\\w+").stream()
        .filter(type -> type.getSimpleName().equals("Config"))
        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
        .toList();
  }

  private static String setting(Method reader) {
    return reader.getName().replace('_', '.');
  }

  @Test
  void everyVariableIsDocumented() throws Exception {
    var text = Files.readString(DOCS.resolve("configuration.md"));
    var known = new TreeSet<>(OWN_VARIABLES);
    VARIABLE.matcher(text).results().forEach(found -> known.add(found.group()));
    rows(text)
        .keySet()
        .forEach(name -> known.add("HEDDLE_" + name.toUpperCase(Locale.ROOT).replace('.', '_')));
    var read = new TreeSet<String>();
    for (var folder : List.of(ASSEMBLY, CLIENT)) {
      try (var files = Files.walk(folder)) {
        for (var file : files.filter(Files::isRegularFile).toList()) {
          VARIABLE.matcher(Files.readString(file)).results().forEach(v -> read.add(v.group()));
        }
      }
    }
    assertTrue(read.contains("HEDDLE_HEAP"), read::toString);
    assertEquals(Set.of(), without(read, known));
  }

  private static Set<String> without(Set<String> all, Set<String> some) {
    var rest = new TreeSet<>(all);
    rest.removeAll(some);
    return rest;
  }

  /** Reads tables with lines like {@code | `name`, `other` | value, other value | …}. */
  private static Map<String, String> rows(String text) {
    var rows = new LinkedHashMap<String, String>();
    for (var line : text.lines().filter(l -> l.startsWith("| `")).toList()) {
      var cells = line.split("\\|", -1);
      var names = NAME.matcher(cells[1]).results().map(m -> m.group(1)).toList();
      var values = cells[2].strip().split(", ", -1);
      for (int i = 0; i < names.size(); i++) {
        rows.put(names.get(i), i < values.length ? values[i] : "");
      }
    }
    return rows;
  }
}
