package io.heddle.model.ovn;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The reason for a difference from OVN, as a comment in a file of test data: {@code # ovn: KIND:
 * TEXT} or {@code # ovn from here: KIND: TEXT}.
 *
 * @param toEnd whether it covers the rest of its file
 */
public record OvnReason(Kind kind, String text, boolean toEnd) {
  private static final Pattern BEGINNING = Pattern.compile("(?i)#\\s*ovn( from here)?\\s*:.*");
  private static final Pattern FORM = Pattern.compile("# ovn( from here)?: ([a-z]+): (\\S.*)");

  /** docs/develop/testing.md describes the kinds. */
  public enum Kind {
    OWN,
    NEWER,
    FAULT,
    DELIBERATE,
    OPEN,
    CHANCE,
    HARNESS
  }

  /**
   * Returns the reason in a line; empty for other lines.
   *
   * @throws IllegalArgumentException if the line begins like a reason but has another form
   */
  public static Optional<OvnReason> parse(String line) {
    if (!BEGINNING.matcher(line).matches()) {
      return Optional.empty();
    }
    var form = FORM.matcher(line);
    if (!form.matches()) {
      throw new IllegalArgumentException("expected \"# ovn: KIND: reason\": " + line);
    }
    var kind = Kind.valueOf(form.group(2).toUpperCase(Locale.ROOT));
    return Optional.of(new OvnReason(kind, form.group(3).strip(), form.group(1) != null));
  }
}
