package io.heddle.northbound.view;

/** The programs that print views. Their formats differ in details that scripts may depend on. */
public enum Terminal {
  /** Karaf's console. Its tables have all columns, and it prints a sentence for an empty one. */
  CONSOLE,
  /** Its tables have no empty columns, and it prints nothing for an empty list. */
  HEDDLECTL;

  /**
   * Replaces control characters other than line breaks. Names come from hosts and tenants, and must
   * not send escape sequences to the terminal, or reverse the text after them.
   */
  public String safe(String text) {
    return text.codePoints()
        .map(c -> c == '\n' ? c : printable(c))
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }

  /** Like {@link #safe}, but replaces line breaks too. */
  public String oneLine(String text) {
    return safe(this == CONSOLE ? text.replace('\n', '?') : text.replaceAll("\\R", " "));
  }

  /** The words that run a command. */
  String command(String name) {
    return (this == CONSOLE ? "heddle:" : "heddlectl ") + name;
  }

  /** The output for an empty list. */
  String empty(String sentence) {
    return this == CONSOLE ? sentence + "\n" : "";
  }

  private int printable(int c) {
    if (this == CONSOLE) {
      return Character.isISOControl(c) || Character.getType(c) == Character.FORMAT ? '?' : c;
    }
    return Character.isISOControl(c) || turnsText(c) ? '\uFFFD' : c;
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
