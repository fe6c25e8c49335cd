package io.heddle.model;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The pages in docs/ and its directories. Their file names are unique. */
public final class ManualPages {
  private ManualPages() {}

  /** Returns all pages, sorted by path. */
  public static List<Path> all() {
    try (var files = Files.walk(SourceTree.path("docs"))) {
      return files.filter(file -> file.toString().endsWith(".md")).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the page with this file name, such as "concepts.md". */
  public static Path named(String name) {
    return all().stream()
        .filter(page -> page.endsWith(name))
        .findFirst()
        .orElseThrow(() -> new AssertionError("the manual has no page " + name));
  }
}
