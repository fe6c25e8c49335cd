package io.heddle.model;

import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.reporting.legacy.xml.LegacyXmlReportGeneratingListener;

/**
 * Runs built tests for {@code it/tools/junit}.
 *
 * <p>With {@code -Drunner.shared=true} it runs one class at a time, and only the classes that no
 * other process has claimed in the same directory of reports. Several processes then share the work
 * however long each class takes.
 */
final class Runner {
  /** The directories that are searched for tests, in the form of a class path. */
  private static final String ROOTS = System.getProperty("runner.roots", "target/test-classes");

  private final Launcher launcher = LauncherFactory.create();
  private final Pattern classes;
  private final Optional<Pattern> methods;
  private final String tags;
  private long found;
  private long failures;

  private Runner(String selection, String tags) {
    var parts = selection.split("#", 2);
    this.classes = glob(parts[0]);
    this.methods = Stream.of(parts).skip(1).findFirst().map(Runner::glob);
    this.tags = tags;
  }

  /**
   * Ends with 1 if a test has failed, or if the selection has no test.
   *
   * @param arguments {@code CLASSES[#METHODS] TAGS REPORTS}: simple names with {@code *} and
   *     commas, a tag expression of JUnit, and a directory for reports in XML
   */
  public static void main(String... arguments) throws IOException {
    var runner = new Runner(arguments[0], arguments[1]);
    var reports = Files.createDirectories(Path.of(arguments[2]));
    var names = new ArrayList<String>();
    for (var root : ROOTS.split(File.pathSeparator, -1)) {
      names.addAll(runner.classNames(Path.of(root)));
    }
    boolean shared = Boolean.getBoolean("runner.shared");
    if (shared) {
      for (var name : names) {
        if (claim(reports.resolve(name))) {
          runner.run(List.of(name), reports.resolve(name));
        }
      }
    } else {
      runner.run(names, reports);
    }
    boolean empty = shared ? names.isEmpty() : runner.found == 0;
    if (empty) {
      TestLog.print("FAILED: %s has no test with the tags %s".formatted(arguments[0], runner.tags));
    }
    // Tests leave threads behind, and shutdown hooks that remove their labs.
    System.exit(empty || runner.failures > 0 ? 1 : 0);
  }

  private List<String> classNames(Path root) throws IOException {
    try (var files = Files.walk(root)) {
      return files
          .map(file -> root.relativize(file).toString())
          .filter(file -> file.endsWith(".class") && !file.contains("$"))
          .map(file -> file.replaceFirst("\\.class$", "").replace(File.separatorChar, '.'))
          .filter(name -> classes.matcher(name.substring(name.lastIndexOf('.') + 1)).matches())
          .sorted()
          .toList();
    }
  }

  private void run(List<String> names, Path reports) {
    var request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(names.stream().map(DiscoverySelectors::selectClass).toList())
            .filters(TagFilter.includeTags(tags), (PostDiscoveryFilter) this::byMethod)
            .build();
    var summary = new SummaryGeneratingListener();
    var errors = new PrintWriter(System.err, true, Charset.defaultCharset());
    launcher.execute(
        request, summary, new TestLog(), new LegacyXmlReportGeneratingListener(reports, errors));
    // A parameterised test that is disabled has a container, but no test.
    found += summary.getSummary().getTestsFoundCount();
    found += summary.getSummary().getContainersSkippedCount();
    found += summary.getSummary().getContainersAbortedCount();
    failures += summary.getSummary().getTotalFailureCount();
  }

  private FilterResult byMethod(TestDescriptor test) {
    return FilterResult.includedIf(
        methods.isEmpty()
            || (test.getSource().orElse(null) instanceof MethodSource method
                && methods.get().matcher(method.getMethodName()).matches()));
  }

  private static boolean claim(Path directory) throws IOException {
    try {
      Files.createDirectory(directory);
      return true;
    } catch (FileAlreadyExistsException claimed) {
      return false;
    }
  }

  private static Pattern glob(String names) {
    return Pattern.compile(
        Stream.of(names.split("[,+]", -1))
            .map(name -> Pattern.quote(name.strip()).replace("*", "\\E.*\\Q"))
            .collect(joining("|")));
  }
}
