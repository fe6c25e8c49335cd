package io.heddle.it.scripts;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;

/**
 * Sums up the reports of {@code it/tools/junit} or Surefire below a directory, and ends with 1 if a
 * test has failed or none has run. It needs only a JDK:
 *
 * <pre>java RunSummary.java DIRECTORY [START]</pre>
 *
 * <p>Reports from before the instant START are ignored.
 */
final class RunSummary {
  private static final int SLOWEST = 20;
  private static final Set<String> WITHOUT_REPORTS = Set.of(".git", ".run", "node_modules", "src");
  private static final Pattern NOT_XML = Pattern.compile("[\\p{Cntrl}\\x{FFFE}\\x{FFFF}&&[^\t\n]]");

  private final Set<String> suites = new TreeSet<>();
  private final Map<String, Double> secondsByClass = new TreeMap<>();
  private final Map<String, List<String>> skippedByReason = new TreeMap<>();
  private final List<String> failed = new ArrayList<>();
  private int tests;
  private int failures;
  private int errors;

  public static void main(String... arguments) throws Exception {
    var summary = new RunSummary();
    var start = arguments.length > 1 ? Instant.parse(arguments[1]) : Instant.MIN;
    for (var report : reports(Path.of(arguments[0]), start)) {
      summary.add(report);
    }
    System.out.println(summary.slowest() + summary.skipped() + summary.failed());
    System.out.println(summary.totals());
    System.exit(summary.passed() ? 0 : 1);
  }

  static List<Path> reports(Path directory, Instant start) throws IOException {
    var reports = new ArrayList<Path>();
    for (var file : list(directory)) {
      var name = file.getFileName().toString();
      if (name.matches("TEST-.*\\.xml")) {
        if (Files.getLastModifiedTime(file).toInstant().isAfter(start)) {
          reports.add(file);
        }
      } else if (!WITHOUT_REPORTS.contains(name) && !Files.isSymbolicLink(file)) {
        reports.addAll(reports(file, start));
      }
    }
    return reports;
  }

  void add(Path report) throws IOException, ParserConfigurationException, SAXException {
    var parser = DocumentBuilderFactory.newDefaultInstance().newDocumentBuilder();
    // Surefire copies the output of tests, also bytes that XML forbids.
    var text = new String(Files.readAllBytes(report), StandardCharsets.UTF_8);
    var valid = NOT_XML.matcher(text).replaceAll("?");
    var suite = parser.parse(new InputSource(new StringReader(valid))).getDocumentElement();
    // JUnit's own reports have the name of the engine.
    if (!suite.getAttribute("name").startsWith("JUnit ")) {
      suites.add(simpleName(suite.getAttribute("name")));
    }
    var cases = suite.getElementsByTagName("testcase");
    for (int i = 0; i < cases.getLength(); i++) {
      addTest((Element) cases.item(i));
    }
  }

  /** Several classes run at a time, so their times add up to more than a run takes. */
  String slowest() {
    return section(
        "The slowest test classes",
        secondsByClass.entrySet().stream()
            .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
            .limit(SLOWEST)
            .map(one -> "%6.0f s  %s".formatted(one.getValue(), one.getKey())));
  }

  String skipped() {
    var lines = new ArrayList<String>();
    skippedByReason.forEach(
        (reason, classes) ->
            lines.add(
                "  %s: %d in %s"
                    .formatted(reason, classes.size(), String.join(", ", new TreeSet<>(classes)))));
    // Surefire reports neither tests nor a reason if an assumption fails in @BeforeAll.
    suites.stream()
        .filter(name -> !secondsByClass.containsKey(name))
        .forEach(name -> lines.add("  see its output in Maven's log: all in " + name));
    return section("Tests that were left out, by reason", lines.stream());
  }

  String failed() {
    return section("Tests that failed", failed.stream());
  }

  String totals() {
    int skipped = skippedByReason.values().stream().mapToInt(List::size).sum();
    return "Tests run: %d, Failures: %d, Errors: %d, Skipped: %d"
        .formatted(tests, failures, errors, skipped);
  }

  boolean passed() {
    return tests > 0 && failures + errors == 0;
  }

  private void addTest(Element test) {
    var name = simpleName(test.getAttribute("classname"));
    var seconds = Double.parseDouble("0" + test.getAttribute("time").replace(",", ""));
    secondsByClass.merge(name, seconds, Double::sum);
    tests++;
    failures += child(test, "failure").isPresent() ? 1 : 0;
    errors += child(test, "error").isPresent() ? 1 : 0;
    child(test, "skipped")
        .map(RunSummary::reason)
        .ifPresent(why -> skippedByReason.computeIfAbsent(why, key -> new ArrayList<>()).add(name));
    if (child(test, "failure").or(() -> child(test, "error")).isPresent()) {
      failed.add("  FAILED " + name + "#" + test.getAttribute("name"));
    }
  }

  /** A disabled test has a message, and a failed assumption a stack trace. */
  private static String reason(Element skipped) {
    var text = skipped.getAttribute("message") + "\n" + skipped.getTextContent();
    return text.strip()
        .lines()
        .findFirst()
        .orElse("no reason")
        .replaceFirst("^(parent was skipped: )?(\\S+Exception: )?(Assumption failed: )?", "");
  }

  private static String section(String title, Stream<String> lines) {
    var text = lines.map(line -> line + "\n").collect(joining());
    return text.isEmpty() ? "" : "\n" + title + "\n" + text;
  }

  private static String simpleName(String name) {
    return name.replaceAll(".*\\.|\\$.*", "");
  }

  private static Optional<Element> child(Element parent, String tag) {
    return Optional.ofNullable((Element) parent.getElementsByTagName(tag).item(0));
  }

  private static List<Path> list(Path folder) throws IOException {
    try (var files = Files.isDirectory(folder) ? Files.list(folder) : Stream.<Path>empty()) {
      return files.sorted().toList();
    }
  }
}
