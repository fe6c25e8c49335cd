package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The links of the manual lead to files and headings that exist. */
class LinksTest {
  private static final Path TOP = Path.of("..");
  private static final Path DOCS = TOP.resolve("docs");
  private static final Pattern CODE = Pattern.compile("(?ms)^ *```.*?^ *```");
  private static final Pattern LINK = Pattern.compile("]\\(([^):#\\s]*)(?:#([^)]*))?\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");

  @Test
  void everyLinkHasItsTarget() throws IOException {
    var dead = new ArrayList<String>();
    var anchors = new HashMap<Path, List<String>>();
    int links = 0;
    var folders = new ArrayList<>(List.of(TOP, DOCS));
    try (var files = Files.list(TOP)) {
      files.filter(module -> Files.exists(module.resolve("ARCHITECTURE.md"))).forEach(folders::add);
    }
    for (var folder : folders) {
      for (var page : pages(folder)) {
        for (var link : LINK.matcher(prose(page)).results().toList()) {
          links++;
          var target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
          if (!Files.exists(target)
              || (link.group(2) != null
                  && !anchors
                      .computeIfAbsent(target, LinksTest::anchors)
                      .contains(link.group(2)))) {
            dead.add(page.getFileName() + ": " + link.group());
          }
        }
      }
    }
    assertEquals(List.of(), dead);
    assertTrue(links > 100, "only " + links);
  }

  @Test
  void theReadmeLinksEveryPage() throws IOException {
    var readme = Files.readString(TOP.resolve("README.md"));
    assertEquals(
        List.of(),
        pages(DOCS).stream()
            .filter(page -> !readme.contains("](docs/" + page.getFileName() + ")"))
            .toList());
  }

  private static List<Path> pages(Path folder) throws IOException {
    try (var files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(".md")).sorted().toList();
    }
  }

  private static String prose(Path page) {
    try {
      return CODE.matcher(Files.readString(page)).replaceAll("");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The anchors that GitHub derives from the headings. */
  private static List<String> anchors(Path page) {
    return HEADING
        .matcher(prose(page))
        .results()
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^\\w -]", "").replace(' ', '-'))
        .toList();
  }
}
