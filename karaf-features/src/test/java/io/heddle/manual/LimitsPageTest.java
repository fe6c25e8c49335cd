package io.heddle.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.Meter;
import io.heddle.model.GeneratedPage;
import io.heddle.model.ManualPages;
import io.heddle.model.SourceTree;
import io.heddle.model.Thorough;
import io.heddle.model.schema.Schema;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * docs/limits.md lists every limit with the value that the code has. The wording is in
 * src/test/resources/limits.txt, which also explains how to add a limit.
 */
@Thorough
class LimitsPageTest {
  private static final Path WORDING =
      SourceTree.path("karaf-features/src/test/resources/limits.txt");
  private static final Pattern VALUE = Pattern.compile("\\{(?:(bytes) )?([^}]+)}");
  private static final Pattern NAME = Pattern.compile("\\w+(\\.\\w+)+");
  private static final List<String> COLUMNS = List.of("limit", "value", "beyond it", "setting");
  private static final Set<String> FOR_DEVELOPERS =
      Set.of("testing.md", "decisions.md", "tables.md");

  /** Limits that are not constants: defaults of settings, meters, and the sizes of key pools. */
  private static final Map<String, Object> OTHER_LIMITS = new HashMap<>();

  private static Constants constants;

  @BeforeAll
  static void readCode() throws Exception {
    for (var type : Sources.classes(".*(Limits|Settings)")) {
      if (type.isRecord()) {
        readDefaults(type);
      }
    }
    for (var meter : Meter.values()) {
      OTHER_LIMITS.put("Meter." + meter + ".rate", meter.rate());
      OTHER_LIMITS.put("Meter." + meter + ".burst", meter.burst());
    }
    var values = new HashMap<String, Object>();
    for (var kind : Schema.rows().kinds()) {
      for (var column : kind.columns()) {
        var name = kind.name() + "." + column.name();
        values.put(name + ".length", column.maxLength());
        values.put(name + ".elements", column.maxElements());
        column
            .allocated()
            .ifPresent(
                pool -> {
                  int last = pool.getFreeMax() == 0 ? pool.getMax() : pool.getFreeMax();
                  OTHER_LIMITS.put("Pool." + pool.getPool(), last - pool.getMin() + 1);
                  values.put(name + ".last", pool.getMax());
                });
      }
    }
    values.putAll(OTHER_LIMITS);
    constants = new Constants(values);
  }

  @Test
  void pageIsUpToDate() throws IOException {
    var page = new GeneratedPage("Limits", "karaf-features, LimitsPageTest");
    var text = Files.readString(WORDING).replaceAll("(?m)^(//|internal ).*\n", "");
    for (var section : text.split("(?m)^## ", -1)) {
      var lines = new ArrayList<>(section.lines().toList());
      if (!text.startsWith(section)) {
        page.heading(lines.remove(0));
      }
      var rows = lines.stream().filter(line -> line.contains(" | ")).toList();
      lines.removeAll(rows);
      var introduction = String.join(" ", lines);
      if (!introduction.isBlank()) {
        page.paragraph(withValues(introduction));
      }
      if (!rows.isEmpty()) {
        table(rows, page);
      }
    }
    page.check("limits.md");
  }

  @Test
  void everyLimitIsOnThePage() throws IOException {
    var missing = new TreeSet<>(constants.limits());
    missing.addAll(OTHER_LIMITS.keySet());
    assertTrue(
        missing.containsAll(Set.of("Floods.PORTS", "ApiLimits.watchers")), missing::toString);
    var text = Files.readString(WORDING).replaceAll("(?m)^//.*\n", "");
    NAME.matcher(text).results().map(MatchResult::group).forEach(missing::remove);
    assertEquals(Set.of(), missing, "limits that are not in " + WORDING);
  }

  /** Users cannot set a Java constant, so its name does not help them. */
  @Test
  void noPageForUsersNamesAJavaConstant() throws IOException {
    var names = new TreeSet<>(constants.limits());
    names.addAll(OTHER_LIMITS.keySet());
    // Single words, such as "connections", also have other meanings.
    var compounds =
        names.stream()
            .map(name -> name.substring(name.lastIndexOf('.') + 1))
            .filter(name -> name.matches("[A-Z]+_[A-Z_]+|[a-z]+[A-Z]\\w+"))
            .collect(Collectors.joining("|"));
    var javaName =
        Pattern.compile("`([A-Z][a-z]\\w*\\.[A-Z][A-Z_]+|" + compounds + ")`|\\w+\\.java\\)");
    var pages = new ArrayList<>(List.of(Path.of("../README.md")));
    pages.addAll(ManualPages.all());
    pages.removeIf(page -> FOR_DEVELOPERS.contains(page.getFileName().toString()));
    var found = new TreeSet<String>();
    for (var page : pages) {
      javaName
          .matcher(Files.readString(page))
          .results()
          .forEach(name -> found.add(page.getFileName() + ": " + name.group()));
    }
    assertEquals(Set.of(), found, "link to limits.md instead");
  }

  /** The last column is left out if no row has a setting. */
  private static void table(List<String> lines, GeneratedPage page) {
    var rows = lines.stream().map(line -> withValues(line).split(" \\| ", -1)).toList();
    int width = rows.stream().mapToInt(row -> row.length).max().orElseThrow();
    page.columns(COLUMNS.subList(0, width).toArray(String[]::new));
    for (var row : rows) {
      assertTrue(row.length >= 3, () -> "no consequence of the limit: " + row[0]);
      var cells = new ArrayList<>(List.of(row));
      if (cells.size() < width) {
        cells.add("");
      }
      page.row(cells.toArray(String[]::new));
    }
  }

  private static String withValues(String text) {
    return VALUE.matcher(text).replaceAll(value -> Matcher.quoteReplacement(format(value)));
  }

  private static String format(MatchResult placeholder) {
    var value = constants.evaluate(placeholder.group(2));
    if (value instanceof Duration duration) {
      long millis = duration.toMillis();
      if (duration.toDays() > 1 && duration.equals(Duration.ofDays(duration.toDays()))) {
        return number(duration.toDays()) + " days";
      } else if (millis % 60_000 == 0 && millis > 60_000) {
        return number(millis / 60_000) + " min";
      }
      return millis % 1_000 == 0 ? number(millis / 1_000) + " s" : number(millis) + " ms";
    }
    long amount = (Long) value;
    if (placeholder.group(1) == null) {
      return number(amount);
    } else if (amount % (1 << 20) == 0) {
      return number(amount >> 20) + " MiB";
    }
    return amount % 1_024 == 0 ? number(amount >> 10) + " KiB" : number(amount) + " bytes";
  }

  private static String number(long value) {
    return String.format(Locale.ROOT, "%,d", value);
  }

  /** Reads the numbers and durations of a record's default instance. Ports are no limits. */
  private static void readDefaults(Class<?> type) throws ReflectiveOperationException {
    var file = type.getName().replaceAll(".*\\.|\\$.*", "");
    for (var component : type.getRecordComponents()) {
      if (Set.of(int.class, long.class, Duration.class).contains(component.getType())
          && !component.getName().toLowerCase(Locale.ROOT).endsWith("port")) {
        var value = component.getAccessor().invoke(defaults(type));
        OTHER_LIMITS.put(file + "." + component.getName(), value);
      }
    }
  }

  private static Object defaults(Class<?> type) throws ReflectiveOperationException {
    for (var field : type.getFields()) {
      if (field.getName().equals("DEFAULT")) {
        return field.get(null);
      }
    }
    for (var method : type.getMethods()) {
      if (method.getName().equals("defaults")) {
        return method.invoke(null);
      }
    }
    return type.getMethod("alone", Path.class).invoke(null, Path.of("data"));
  }
}
