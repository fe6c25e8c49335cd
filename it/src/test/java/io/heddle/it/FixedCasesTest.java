package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.SourceTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Two runs of CI run the same cases: neither chance nor a clock chooses or limits them. */
class FixedCasesTest {
  private static final Set<String> NO_TESTS =
      Set.of(".git", ".run", "bench", "docs", "main", "node_modules", "target");
  private static final Pattern TESTS =
      Pattern.compile("(\\.ci|it|.*/test)/.*|Makefile|.*_test\\.go");

  private static final Predicate<String> CHANCE =
      anyOf(
          // Java and TypeScript
          "new \\w*Random\\(\\)|ThreadLocalRandom\\.|Math\\.random|RandomGenerator\\.(getDefault|of)",
          "Collections\\.shuffle\\([^,;]*\\);",
          "(Random\\(|[sS]eed|SEED)[^;\\n]*(nanoTime|currentTimeMillis|\\.now\\(|time\\.time|date \\+)",
          // Shell
          "\\$\\{?S?RANDOM|\\(\\(.*\\bS?RANDOM\\b.*\\)\\)|\\bshuf\\b|sort -R|\\bchoose_rotation\\b",
          // Python and Go
          "random\\.Random\\(\\)|\"math/rand",
          "import random\\n(?s:.*)\\brandom\\.(?!Random\\()\\w+\\(");

  private static final Predicate<String> RANDOM_TEST =
      anyOf("@Seeds\\(", "@Tag\\(\"random\"\\)", "\\bRotation\\.[a-z]", "class Rotation ");
  private static final Predicate<String> CLOCK_OR_ID =
      anyOf("System(\\.|::)(nanoTime|currentTimeMillis)", "Instant\\.now|Stopwatch", "randomUUID");
  private static final Predicate<String> OUTSIDE_CI =
      anyOf("\\n@Tag\\(\"long\"\\)", "class \\w+Soak ");

  private static final Map<String, String> sources = new TreeMap<>();

  @BeforeAll
  static void read() throws IOException {
    var top = SourceTree.path("");
    Files.walkFileTree(
        top,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            return !directory.equals(top) && NO_TESTS.contains(directory.getFileName().toString())
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            var name = top.relativize(file).toString();
            boolean code = name.matches(".*\\.(java|ts|go|py|sh)|(.*/)?[^.]+");
            if (code && attributes.isRegularFile() && TESTS.matcher(name).matches()) {
              sources.put(name, Files.readString(file, StandardCharsets.ISO_8859_1));
            }
            return FileVisitResult.CONTINUE;
          }
        });
    sources.keySet().removeIf(name -> name.endsWith("/FixedCasesTest.java"));
  }

  @Test
  void onlyNamesAndSearchesAreLeftToChance() {
    var expected = new TreeSet<String>();
    // Names, ports and process IDs that must differ between runs on one machine.
    expected.addAll(Set.of("FreePort.java", "Lab.java", "LabHosts.java", "PackageIT.java"));
    expected.addAll(Set.of("WebPageIT.java", "dummy-lab", "networks.sh"));
    // These draw the seeds of searches, which CI does not run.
    expected.addAll(Set.of("Makefile", "common.sh", "simulate", "steps", "storm"));
    assertEquals(expected, files(CHANCE), "take the seed from @Seeds or Rotation");
  }

  @Test
  void noRandomTestReadsAClockOrDrawsAnId() {
    assertEquals(
        Set.of(),
        files(RANDOM_TEST.and(CLOCK_OR_ID).and(OUTSIDE_CI.negate())),
        "run a fixed number of cases, or add the tag \"long\"");
  }

  private static Set<String> files(Predicate<String> text) {
    var found = new TreeSet<String>();
    sources.forEach(
        (name, source) -> {
          if (text.test(source)) {
            found.add(Path.of(name).getFileName().toString());
          }
        });
    return found;
  }

  private static Predicate<String> anyOf(String... patterns) {
    return Pattern.compile(String.join("|", patterns)).asPredicate();
  }
}
