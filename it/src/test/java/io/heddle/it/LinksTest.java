package io.heddle.it;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.ManualPages;
import io.heddle.model.SourceTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The links of the manual lead to files and headings that exist. */
class LinksTest {
  private static final Path TOP = SourceTree.path("");
  private static final Pattern CODE = Pattern.compile("(?ms)^ *```.*?^ *```");
  private static final Pattern LINK = Pattern.compile("]\\(([^):#\\s]*)(?:#([^)]*))?\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");

  @Test
  void everyLinkHasItsTarget() throws IOException {
    var dead = new ArrayList<String>();
    var anchors = new HashMap<Path, List<String>>();
    int links = 0;
    var folders = new ArrayList<>(List.of(TOP));
    ManualPages.all().stream().map(Path::getParent).distinct().forEach(folders::add);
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
  void theContentsLinkEveryPage() throws IOException {
    var contents = ManualPages.named("contents.md");
    var text = Files.readString(contents);
    assertEquals(
        List.of(),
        ManualPages.all().stream()
            .filter(page -> !page.equals(contents))
            .filter(page -> !text.contains("](" + contents.getParent().relativize(page) + ")"))
            .toList());
  }

  /** Messages, help and comments name pages in plain text. */
  @Test
  void pagesThatTheProductNamesExist() throws IOException {
    var present = presentTargets();
    var mention = Pattern.compile("(docs/(?:[a-z-]+/)?)?\\b([a-z][a-z-]*\\.md)(#[a-z0-9-]+)?");
    var dead = new TreeSet<String>();
    for (var file : productSources()) {
      for (var link : mention.matcher(Files.readString(file, ISO_8859_1)).results().toList()) {
        if (!present.contains(link.group(2) + Objects.toString(link.group(3), ""))
            || (link.group(1) != null
                && !Files.exists(TOP.resolve(link.group(1) + link.group(2))))) {
          dead.add(file.getFileName() + ": " + link.group());
        }
      }
    }
    assertEquals(Set.of(), dead);
  }

  private static List<Path> productSources() throws IOException {
    try (var sources = Files.find(TOP, 4, (path, kind) -> path.endsWith("src/main"))) {
      var files = new ArrayList<Path>();
      for (var tree : sources.filter(path -> !path.startsWith(TOP.resolve(".run"))).toList()) {
        try (var all = Files.walk(tree)) {
          all.filter(Files::isRegularFile).forEach(files::add);
        }
      }
      assertTrue(files.size() > 1000, "only " + files.size());
      return files;
    }
  }

  /** Each page's file name, alone and with each of its anchors. */
  private static Set<String> presentTargets() {
    var targets = new HashSet<String>();
    for (var page : ManualPages.all()) {
      targets.add(page.getFileName().toString());
      anchors(page).forEach(anchor -> targets.add(page.getFileName() + "#" + anchor));
    }
    return targets;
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
