package io.heddle.northbound.rowfile;

import java.util.regex.Pattern;

/**
 * Removes tabs from blank lines of YAML. Editors leave them there, and YAML 1.2 allows them
 * (section 6.6), but the parser does not.
 */
final class BlankLines {
  private static final Pattern WITH_TAB = Pattern.compile("(?m)^ *\\t[ \\t]*\\r?$");

  /** A line whose value follows in more indented lines (section 8.1). There, tabs are text. */
  private static final Pattern BEFORE_TEXT = Pattern.compile(".*[\\s:-][|>][-+0-9]*\\s*(?:#.*)?");

  private BlankLines() {}

  static String withoutTabs(String text) {
    if (!WITH_TAB.matcher(text).find()) {
      return text;
    }
    var lines = text.split("\n", -1);
    boolean inText = false;
    int above = 0;
    for (int i = 0; i < lines.length; i++) {
      if (lines[i].isBlank()) {
        // Less indented lines are not part of the text.
        lines[i] = inText && indentation(lines[i]) > above ? lines[i] : "";
      } else if (!inText || indentation(lines[i]) <= above) {
        inText = BEFORE_TEXT.matcher(lines[i]).matches();
        above = indentation(lines[i]);
      }
    }
    return String.join("\n", lines);
  }

  /** The column of the line's key, or of the dash before a text without a key. */
  private static int indentation(String line) {
    int at = 0;
    while (line.startsWith(" ", at) || line.startsWith("- ", at)) {
      at++;
    }
    boolean keyless = line.startsWith("|", at) || line.startsWith(">", at);
    return keyless ? Math.max(0, at - 2) : at;
  }
}
