package io.heddle.northbound.client.text;

import java.util.ArrayList;
import java.util.List;

/** Text in SVG pictures, which have no line breaks of their own. */
final class PictureText {
  /** Letters from here on, such as Chinese ones, are as wide as two others. */
  private static final int WIDE = 0x1100;

  private PictureText() {}

  /**
   * Breaks a text into lines, between words if possible.
   *
   * @param width number of letters in a line
   * @param most number of lines; the rest of the text is replaced by an ellipsis
   */
  static List<String> lines(String text, int width, int most) {
    var lines = new ArrayList<String>();
    var line = new StringBuilder();
    for (var word : text.strip().split("\\s+", -1)) {
      if (!line.isEmpty() && width(line) + 1 + width(word) > width) {
        lines.add(line.toString());
        line.setLength(0);
      }
      line.append(line.isEmpty() ? "" : " ");
      for (int letter : word.codePoints().toArray()) {
        if (width(line) + width(letter) > width) {
          lines.add(line.toString());
          line.setLength(0);
        }
        line.appendCodePoint(letter);
      }
    }
    lines.add(line.toString());
    if (lines.size() > most) {
      var last = lines.get(most - 1);
      int end = width(last) < width ? last.length() : last.offsetByCodePoints(last.length(), -1);
      lines.set(most - 1, last.substring(0, end) + "…");
    }
    return lines.stream().limit(most).toList();
  }

  private static int width(CharSequence text) {
    return text.codePoints().map(PictureText::width).sum();
  }

  private static int width(int letter) {
    return letter >= WIDE && letter != '…' ? 2 : 1;
  }

  /** Replaces what has a meaning in XML, and what no XML file may contain (XML 1.0 section 2.2). */
  static String escaped(String text) {
    var escaped = new StringBuilder();
    text.codePoints()
        .forEach(
            letter -> {
              switch (letter) {
                case '&' -> escaped.append("&amp;");
                case '<' -> escaped.append("&lt;");
                case '>' -> escaped.append("&gt;");
                case '"' -> escaped.append("&quot;");
                default -> escaped.appendCodePoint(isAllowed(letter) ? letter : '\ufffd');
              }
            });
    return escaped.toString();
  }

  private static boolean isAllowed(int letter) {
    boolean surrogate = letter >= Character.MIN_SURROGATE && letter <= Character.MAX_SURROGATE;
    return letter >= ' ' && !surrogate && (letter & 0xfffe) != 0xfffe;
  }
}
