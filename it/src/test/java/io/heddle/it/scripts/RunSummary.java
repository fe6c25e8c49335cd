package io.heddle.it.scripts;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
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
 * Sums up Surefire's reports of all modules, and ends with 1 if a test has failed or none has run.
 * It needs only a JDK. In the top folder:
 *
 * <pre>java RunSummary.java START [REPEATS FLAKES]</pre>
 *
 * <p>Reports from before the instant START are ignored. The file REPEATS lists what tests have
 * repeated by themselves: on each line a name, a tab and the first failure. The file FLAKES gets a
 * copy of the list of all repeated tests.
 */
final class RunSummary {
  private static final int SLOWEST = 30;
  private static final int MESSAGE_LENGTH = 200;
  private static final Pattern NOT_XML = Pattern.compile("[\\p{Cntrl}\\x{FFFE}\\x{FFFF}&&[^\t\n]]");

  private record Suite(String name, double seconds) {}

  private final List<Suite> suites = new ArrayList<>();
  private final Set<String> classesWithResults = new HashSet<>();
  private final Map<String, List<String>> skippedByReason = new TreeMap<>();
  private final List<String> flakes = new ArrayList<>();
  private int tests;
  private int failures;
  private int errors;

  public static void main(String... arguments) throws Exception {
    var summary = new RunSummary();
    for (var report : reports(Path.of(""), Instant.parse(arguments[0]))) {
      summary.add(report);
    }
    if (arguments.length > 1) {
      Files.readAllLines(Path.of(arguments[1])).forEach(summary::addRepeat);
      Files.writeString(Path.of(arguments[2]), summary.flakes());
    }
    System.out.println(summary.slowest() + summary.skipped() + summary.flakes());
    System.out.println(summary.totals());
    System.exit(summary.passed() ? 0 : 1);
  }

  /** The reports of a module and of the modules inside it. */
  static List<Path> reports(Path module, Instant start) throws IOException {
    var reports = new ArrayList<Path>();
    for (var plugin : List.of("surefire", "failsafe")) {
      for (var file : list(module.resolve("target/" + plugin + "-reports"))) {
        if (file.getFileName().toString().matches("TEST-.*\\.xml")
            && Files.getLastModifiedTime(file).toInstant().isAfter(start)) {
          reports.add(file);
        }
      }
    }
    for (var folder : list(module)) {
      if (Files.exists(folder.resolve("pom.xml"))) {
        reports.addAll(reports(folder, start));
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
    var seconds = Double.parseDouble(suite.getAttribute("time").replace(",", ""));
    suites.add(new Suite(suite.getAttribute("name"), seconds));
    var cases = suite.getElementsByTagName("testcase");
    for (int i = 0; i < cases.getLength(); i++) {
      addTest((Element) cases.item(i), report);
    }
  }

  void addRepeat(String line) {
    var parts = (line + "\t").split("\t", 2);
    flakes.add("FLAKY " + parts[0] + "\n      " + shortened(parts[1]));
  }

  /** Several classes run at a time, so their times add up to more than a run takes. */
  String slowest() {
    return section(
        "The slowest test classes",
        suites.stream()
            .sorted(Comparator.comparingDouble(Suite::seconds).reversed())
            .limit(SLOWEST)
            .map(suite -> "%6.0f s  %s".formatted(suite.seconds(), suite.name())));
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
        .map(suite -> simpleName(suite.name()))
        .filter(name -> !classesWithResults.contains(name))
        .forEach(name -> lines.add("  see its output in Maven's log: all in " + name));
    return section("Tests that were left out, by reason", lines.stream());
  }

  String flakes() {
    return section(
        "Tests that passed only when repeated: "
            + flakes.size()
            + ". Each may hide a fault of the product: find the cause.",
        flakes.stream());
  }

  String totals() {
    int skipped = skippedByReason.values().stream().mapToInt(List::size).sum();
    return "Tests run: %d, Failures: %d, Errors: %d, Skipped: %d"
        .formatted(tests, failures, errors, skipped);
  }

  boolean passed() {
    return tests > 0 && failures + errors == 0;
  }

  private void addTest(Element test, Path report) {
    var name = simpleName(test.getAttribute("classname"));
    classesWithResults.add(name);
    tests++;
    failures += child(test, "failure").isPresent() ? 1 : 0;
    errors += child(test, "error").isPresent() ? 1 : 0;
    child(test, "skipped")
        .map(RunSummary::reason)
        .ifPresent(why -> skippedByReason.computeIfAbsent(why, key -> new ArrayList<>()).add(name));
    child(test, "flakyFailure")
        .or(() -> child(test, "flakyError"))
        .ifPresent(failure -> flakes.add(flake(test, failure, report)));
  }

  /** A disabled test has a message, and a failed assumption a stack trace. */
  private static String reason(Element skipped) {
    var text = skipped.getAttribute("message") + "\n" + skipped.getTextContent();
    return text.strip()
        .lines()
        .findFirst()
        .orElse("no reason")
        .replaceFirst("^(\\S+Exception: )?(Assumption failed: )?", "");
  }

  private static String flake(Element test, Element failure, Path report) {
    var name = test.getAttribute("classname");
    var place =
        Pattern.compile("at " + Pattern.quote(name) + "[.$].*\\((.*)\\)")
            .matcher(failure.getTextContent());
    return String.join(
        "\n      ",
        "FLAKY " + name + "#" + test.getAttribute("name"),
        shortened(failure.getAttribute("type") + ": " + failure.getAttribute("message")),
        (place.find() ? place.group(1) + ", " : "") + "see " + report);
  }

  private static String shortened(String message) {
    var line = message.strip().replaceAll("\\s+", " ");
    return line.substring(0, Math.min(line.length(), MESSAGE_LENGTH));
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
