package io.heddle.model.ovn;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.SourceTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The links from OVN's tables and columns to the manual, as ovn-notes.txt lists them. */
final class OvnNotes {
  private static final Path FILE =
      SourceTree.path("logical-model/src/main/resources/ovn-notes.txt");
  private static final Path DOCS = Path.of("..", "docs");
  private static final Pattern PAGE = Pattern.compile("]\\(([a-z-]+\\.md)");

  /** The heading of a section that has a list or table of restrictions. */
  private static final Pattern RESTRICTIONS =
      Pattern.compile("(?m)^#+ (Restrictions.*|Differences from OVN)\n(?:(?!#).*\n)*?[-|] ");

  private final Map<String, String> notes = OvnCaveats.read();
  private final Set<String> unused = new TreeSet<>();

  OvnNotes() {
    notes.forEach(
        (subject, text) ->
            assertTrue(PAGE.matcher(text).find(), () -> "no link to the manual: " + subject));
    unused.addAll(notes.keySet());
  }

  /** A sentence that links the pages about a table. */
  String pages(String table) {
    return "See "
        + caveat(table).orElseThrow(() -> new AssertionError(FILE + " lacks " + table))
        + ".";
  }

  /**
   * @param subject "TABLE COLUMN" or "TABLE COLUMN:KEY"
   */
  Optional<String> caveat(String subject) {
    unused.remove(subject);
    return Optional.ofNullable(notes.get(subject));
  }

  /** The subjects of the notes that were never asked for. */
  Set<String> unused() {
    return unused;
  }

  /** The sections of restrictions in the linked pages to which no note leads. */
  Set<String> unlinkedRestrictions() {
    var text = read(FILE);
    var unlinked = new TreeSet<String>();
    for (var page : PAGE.matcher(text).results().map(link -> link.group(1)).distinct().toList()) {
      RESTRICTIONS
          .matcher(read(DOCS.resolve(page)))
          .results()
          .map(heading -> page + "#" + heading.group(1).toLowerCase(Locale.ROOT).replace(' ', '-'))
          .filter(anchor -> !text.contains("](" + anchor + ")"))
          .forEach(unlinked::add);
    }
    return unlinked;
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
