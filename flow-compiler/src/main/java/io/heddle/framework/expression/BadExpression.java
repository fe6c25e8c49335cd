package io.heddle.framework.expression;

/**
 * An invalid match expression, or one that flows cannot match. The message is one line for the
 * author of the expression: what is wrong, and what to change.
 */
public final class BadExpression extends Exception {
  private static final int SHOWN = 40;

  public BadExpression(String why) {
    super(why);
  }

  /**
   * @param at position of the error, from 0
   * @param text the text at this position; empty for the end
   */
  BadExpression(int at, String text, String why) {
    super("at " + (at + 1) + ", " + (text.isEmpty() ? "the end" : quoted(text)) + ": " + why);
  }

  private static String quoted(String text) {
    var line = text.replaceAll("\\s+", " ");
    return "`" + (line.length() > SHOWN ? line.substring(0, SHOWN) + "…" : line) + "`";
  }
}
