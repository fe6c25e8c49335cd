package io.heddle.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;

/**
 * A page of docs/ that is generated from the code. {@code -Dpages.rewrite=true} writes it;
 * otherwise the test fails if the page is not up to date.
 */
public final class GeneratedPage {
  private static final boolean REWRITE = Boolean.getBoolean("pages.rewrite");
  private static final Path DOCS = Path.of("..", "docs");

  private final StringBuilder text = new StringBuilder();

  /**
   * @param test the test that generates the page, with its module: "flow-compiler, TablesPageTest"
   */
  public GeneratedPage(String title, String test) {
    text.append("# ").append(title).append('\n');
    text.append("<!-- Generated from the code by a test (").append(test).append(").\n");
    text.append("Run it with -Dpages.rewrite=true instead of editing this page. -->\n");
  }

  public void heading(String heading) {
    text.append("\n## ").append(heading).append('\n');
  }

  public void subheading(String heading) {
    text.append("\n### ").append(heading).append('\n');
  }

  /** Adds a paragraph and wraps its lines. */
  public void paragraph(String words) {
    var line = words.strip().replaceAll("\\s+", " ");
    text.append(line.replaceAll("(.{1,120})(?: |$)", "$1\n"));
  }

  public void emptyLine() {
    text.append('\n');
  }

  /** Adds lines that are shown as they are. */
  public void code(String lines) {
    text.append("\n```text\n").append(lines.strip()).append("\n```\n");
  }

  /** Returns plain text as Markdown. */
  public static String escaped(String plain) {
    return plain.replaceAll("[\\\\*<`$]", "\\\\$0");
  }

  /** Begins a table. */
  public void columns(String... names) {
    text.append('\n');
    row(names);
    text.append("|---".repeat(names.length)).append("|\n");
  }

  /** Adds a row to the table. */
  public void row(String... cells) {
    var row = Arrays.stream(cells).map(cell -> cell.replace("|", "\\|"));
    text.append(row.collect(Collectors.joining(" | ", "| ", " |\n")));
  }

  public void check(String file) throws IOException {
    var path = DOCS.resolve(file);
    if (REWRITE) {
      Files.writeString(path, text);
    } else {
      var written = Files.exists(path) ? Files.readString(path) : "";
      assertEquals(text.toString(), written, path + " is out of date: run -Dpages.rewrite=true");
    }
  }
}
