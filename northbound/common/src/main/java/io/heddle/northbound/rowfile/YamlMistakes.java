package io.heddle.northbound.rowfile;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds characters that look like YAML syntax but are not, in a file without rows. */
final class YamlMistakes {
  /** Patterns for the start of a line, each with its error message. */
  private static final Map<Pattern, String> STARTS = new LinkedHashMap<>();

  static {
    start("\\w+\uFF1A", "replace the full-width colon (U+FF1A) with a colon and a space");
    start(
        "[\u2022\u2013\u2014\u00B7\u25AA] *[{\\w]", "a list needs \"- \", not a bullet or a dash");
    start("kind:\\w", "a space is missing after the colon");
    start("kind *=", "replace \"=\" with a colon and a space");
    start("(?:<{7}|>{7}) ", "resolve the merge conflict");
  }

  private YamlMistakes() {}

  private static void start(String regex, String fault) {
    STARTS.put(Pattern.compile("(?m)^ *(?:- +)?" + regex), fault);
  }

  /** The first mistyped character, as "line 2: ...". */
  static Optional<String> find(String text) {
    return oddSpace(text)
        .or(
            () ->
                STARTS.entrySet().stream()
                    .flatMap(
                        start ->
                            start
                                .getKey()
                                .matcher(text)
                                .results()
                                .limit(1)
                                .map(found -> at(text, found.end()) + start.getValue()))
                    .findFirst());
  }

  /** The first odd space outside of words. */
  private static Optional<String> oddSpace(String text) {
    for (int at = 0; at < text.length(); at++) {
      char letter = text.charAt(at);
      if (OddSpaces.isOdd(letter)
          && (at == 0 || "\n:-, \"'{}[]".indexOf(text.charAt(at - 1)) >= 0)) {
        return Optional.of(at(text, at + 1) + OddSpaces.remedy(letter));
      }
    }
    return Optional.empty();
  }

  private static String at(String text, int end) {
    return "line " + text.substring(0, end).lines().count() + ": ";
  }
}
