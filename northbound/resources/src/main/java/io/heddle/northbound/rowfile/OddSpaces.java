package io.heddle.northbound.rowfile;

import java.util.Optional;

/**
 * Finds spaces from word processors and web pages, such as the no-break space. They look like a
 * space, but do not separate anything in YAML, JSON or an address.
 */
final class OddSpaces {
  private static final char NO_BREAK = '\u00A0';

  private OddSpaces() {}

  static boolean isOdd(int letter) {
    return letter != ' ' && Character.isSpaceChar(letter);
  }

  /** What to do about the first odd space in a text; empty if there is none. */
  static Optional<String> fault(String text) {
    var odd = text.codePoints().filter(OddSpaces::isOdd).findFirst();
    return odd.isPresent() ? Optional.of(remedy(odd.getAsInt())) : Optional.empty();
  }

  /** The first odd space outside of words, as "line 2: ...". */
  static Optional<String> outsideWords(String text) {
    for (int at = 0; at < text.length(); at++) {
      char letter = text.charAt(at);
      if (isOdd(letter) && (at == 0 || "\n:-, \"'{}[]".indexOf(text.charAt(at - 1)) >= 0)) {
        return Optional.of(
            "line " + text.substring(0, at + 1).lines().count() + ": " + remedy(letter));
      }
    }
    return Optional.empty();
  }

  static String remedy(int letter) {
    return "replace the %s (U+%04X) with a space"
        .formatted(letter == NO_BREAK ? "no-break space" : "special space", letter);
  }
}
