package io.heddle.framework.packet;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Reads a line word by word. Text in double quotes is one word. */
public final class WordReader {
  private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|\\S+");

  private record Word(String text, boolean quoted) {}

  private final List<Word> words = new ArrayList<>();
  private int next;

  public WordReader(String line) {
    var matcher = WORD.matcher(line);
    while (matcher.find()) {
      var quoted = matcher.group(1);
      words.add(quoted == null ? new Word(matcher.group(), false) : new Word(quoted, true));
    }
  }

  public boolean more() {
    return next < words.size();
  }

  public boolean nextIsQuoted() {
    return more() && words.get(next).quoted();
  }

  /**
   * Returns the next word.
   *
   * @param what name of the expected word, for the error message
   */
  public String word(String what) {
    if (!more()) {
      throw new IllegalArgumentException(what + " is missing at the end");
    }
    return words.get(next++).text();
  }

  /** Skips the next word if it is the keyword; returns whether it was. */
  public boolean take(String keyword) {
    boolean same = more() && words.get(next).equals(new Word(keyword, false));
    if (same) {
      next++;
    }
    return same;
  }

  public void expect(String keyword) {
    if (!take(keyword)) {
      throw new IllegalArgumentException(
          more()
              ? "expected \"" + keyword + "\" instead of \"" + words.get(next).text() + "\""
              : "\"" + keyword + "\" is missing at the end");
    }
  }

  /** Parses a number, decimal or with 0x, of at most the given number of bits. */
  public int number(String what, int bits) {
    var text = word(what);
    try {
      long number = Long.decode(text);
      if (number >= 0 && number < 1L << bits) {
        return (int) number;
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    throw new IllegalArgumentException(
        "\"" + text + "\" is not a valid " + what + " of " + bits + " bits");
  }

  public void end() {
    if (more()) {
      throw new IllegalArgumentException("unexpected \"" + words.get(next).text() + "\"");
    }
  }
}
