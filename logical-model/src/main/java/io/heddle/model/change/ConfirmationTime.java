package io.heddle.model.change;

import java.util.regex.Pattern;

/** Parses the time within which a commit must be confirmed. */
public final class ConfirmationTime {
  private static final Pattern TIME = Pattern.compile("([1-9][0-9]{0,4})([smh]?)");

  private ConfirmationTime() {}

  /**
   * Returns the seconds of "90", "90s", "2m" or "1h".
   *
   * @throws IllegalArgumentException if the text has another form
   */
  public static int seconds(String text) {
    var time = TIME.matcher(text);
    if (!time.matches()) {
      throw new IllegalArgumentException("\"" + text + "\" is not a time such as 90s, 2m or 1h");
    }
    return Integer.parseInt(time.group(1))
        * switch (time.group(2)) {
          case "h" -> 3_600;
          case "m" -> 60;
          default -> 1;
        };
  }
}
