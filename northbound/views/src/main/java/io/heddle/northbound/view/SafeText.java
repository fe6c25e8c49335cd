package io.heddle.northbound.view;

/**
 * Makes text safe to print. Names come from hosts and tenants, and must not send escape sequences
 * to the terminal, or reverse the text after them.
 */
public final class SafeText {
  private SafeText() {}

  /** Replaces control characters other than line breaks. */
  public static String lines(String text) {
    return text.codePoints()
        .map(c -> c != '\n' && (Character.isISOControl(c) || turnsText(c)) ? '\uFFFD' : c)
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }

  /** Replaces line breaks too. */
  public static String oneLine(String text) {
    return lines(text.replaceAll("\\R", " "));
  }

  /** The marks, embeddings, overrides and isolates of bidirectional text (Unicode's UAX #9). */
  private static boolean turnsText(int c) {
    return c == 0x061c
        || c == 0x200e
        || c == 0x200f
        || (c >= 0x202a && c <= 0x202e)
        || (c >= 0x2066 && c <= 0x2069);
  }
}
