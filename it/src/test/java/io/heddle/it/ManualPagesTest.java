package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.ManualPages;
import io.heddle.model.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Rules for the pages of the manual. {@link LinksTest} checks their links. */
class ManualPagesTest {
  private static final Path DOCS = SourceTree.path("docs");
  private static final int MAX_WORDS_OF_A_HOW_TO = 1200;
  private static final Pattern NOTE_OF_A_RUN =
      Pattern.compile(
          "(?i)busy machine|machine was busy|was stopped|\\bgoals?\\b|other processes|other work|test suite");

  @Test
  void theNavigationHasEveryPage() throws IOException {
    var navigation = Files.readString(Path.of("../mkdocs.yml"));
    assertEquals(
        List.of(),
        ManualPages.all().stream()
            .filter(page -> !navigation.contains(" " + DOCS.relativize(page) + "\n"))
            .toList(),
        "pages that mkdocs.yml lacks");
  }

  @Test
  void aHowToHasPrerequisitesAndACheckAndIsShort() throws IOException {
    var howTos = ManualPages.all().stream().filter(page -> page.getParent().endsWith("how-to"));
    var faults = new ArrayList<Path>();
    for (var page : howTos.toList()) {
      var text = Files.readString(page);
      if (!text.contains("\n## Prerequisites\n")
          || !text.contains("\n## Check\n")
          || text.split("\\s+", -1).length > MAX_WORDS_OF_A_HOW_TO) {
        faults.add(page.getFileName());
      }
    }
    assertEquals(List.of(), faults);
  }

  /** The site has all pages in one directory. */
  @Test
  void fileNamesAreUnique() {
    var names = new HashSet<Path>();
    assertEquals(
        List.of(),
        ManualPages.all().stream().filter(page -> !names.add(page.getFileName())).toList());
  }

  @Test
  void benchmarksHaveNoNotesOfRunsAndNoGoals() throws IOException {
    var text = Files.readString(DOCS.resolve("benchmarks.md")).replace('\n', ' ');
    assertEquals(
        List.of(),
        NOTE_OF_A_RUN.matcher(text).results().map(MatchResult::group).toList(),
        "measure on a quiet machine, or delete the figure");
  }
}
