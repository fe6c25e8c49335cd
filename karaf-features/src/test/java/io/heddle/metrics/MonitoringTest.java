package io.heddle.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.heddle.model.Needs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prometheus, the alert rules and the dashboard can use the metrics, of which each has a value. */
class MonitoringTest {
  private static final Path MONITORING = Path.of("../distribution/src/main/assembly/monitoring");
  private static final Path PROMTOOL = Path.of("../.run/packages/usr/bin/promtool");

  private static final Pattern SAMPLE = Pattern.compile("(?m)^(\\w+)(?:\\{(.*)})? \\S+$");
  private static final Pattern LABEL = Pattern.compile("(\\w+)!?=~?\"(?:[^\"\\\\]|\\\\.)*\"");
  private static final Pattern RULE = Pattern.compile("(?m)^ +expr: (.*)$");
  private static final Pattern GROUPED = Pattern.compile("\\bby \\(([^)]*)\\)");

  /** A name that is no function. */
  private static final Pattern NAME = Pattern.compile("\\b([a-z]\\w*)\\b(?! *\\()");

  private static final Set<String> OPERATORS = Set.of("or", "and", "unless", "bool");

  /** Prometheus adds these to each value. */
  private static final Set<String> ADDED = Set.of("job", "instance");

  @TempDir private Path folder;

  /** The labels of each metric. */
  private static Map<String, Set<String>> metrics() {
    try (var controller = new MeasuredController()) {
      var metrics = new HashMap<String, Set<String>>();
      SAMPLE
          .matcher(controller.metrics.text())
          .results()
          .forEach(
              sample ->
                  metrics
                      .computeIfAbsent(sample.group(1), name -> new TreeSet<>(ADDED))
                      .addAll(labels(sample.group(2) == null ? "" : sample.group(2))));
      metrics.put("up", new TreeSet<>(ADDED));
      return metrics;
    }
  }

  private static List<String> labels(String text) {
    return LABEL.matcher(text).results().map(label -> label.group(1)).toList();
  }

  private static List<String> expressions() throws Exception {
    var rules = Files.readString(MONITORING.resolve("heddle-alerts.yml"));
    var found = new ArrayList<>(RULE.matcher(rules).results().map(rule -> rule.group(1)).toList());
    var dashboard = Files.readString(MONITORING.resolve("heddle-dashboard.json"));
    for (var panel : JsonParser.parseString(dashboard).getAsJsonObject().getAsJsonArray("panels")) {
      for (JsonElement target : panel.getAsJsonObject().getAsJsonArray("targets")) {
        found.add(target.getAsJsonObject().get("expr").getAsString());
      }
    }
    return found;
  }

  @Test
  void rulesAndDashboardUseExistingMetricsAndLabels() throws Exception {
    var metrics = metrics();
    var expressions = expressions();
    assertTrue(expressions.size() > 20, expressions::toString);
    for (var expression : expressions) {
      var labels = new TreeSet<>(labels(expression));
      GROUPED
          .matcher(expression)
          .results()
          .forEach(by -> labels.addAll(List.of(by.group(1).split(", *", -1))));
      var rest = GROUPED.matcher(expression).replaceAll("").replaceAll("\\{[^}]*}|\\[\\w+]", "");
      var names = new TreeSet<>(NAME.matcher(rest).results().map(MonitoringTest::name).toList());
      names.removeAll(OPERATORS);
      assertTrue(!names.isEmpty(), expression);
      for (var name : names) {
        assertTrue(metrics.containsKey(name), name + " does not exist: " + expression);
        var unknown = new TreeSet<>(labels);
        unknown.removeAll(metrics.get(name));
        assertEquals(Set.of(), unknown, expression);
      }
    }
  }

  private static String name(MatchResult found) {
    return found.group(1);
  }

  @Test
  void promtoolAcceptsAllMetrics() throws Exception {
    Needs.file(PROMTOOL);
    try (var controller = new MeasuredController()) {
      var metrics = Files.writeString(folder.resolve("metrics"), controller.metrics.text());
      var output = folder.resolve("output");
      int status =
          new ProcessBuilder(PROMTOOL.toAbsolutePath().toString(), "check", "metrics")
              .redirectInput(metrics.toFile())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start()
              .waitFor();
      assertEquals("0 ", status + " " + Files.readString(output));
    }
  }
}
