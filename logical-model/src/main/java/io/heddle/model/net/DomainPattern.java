package io.heddle.model.net;

import io.heddle.v1.DomainSet;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A domain name, or with "*." before it all names below it.
 *
 * @param text in lower case, and without a dot at the end
 */
public record DomainPattern(String text) {
  /** RFC 1035 section 2.3.4. */
  private static final int LONGEST = 253;

  private static final Pattern FORM =
      Pattern.compile("(\\*\\.)?([a-z0-9_-]{1,63}\\.)*[a-z0-9_-]{1,63}");

  /** Parses a pattern in any letter case; empty if it is invalid. */
  public static Optional<DomainPattern> parse(String written) {
    var lower = written.toLowerCase(Locale.ROOT);
    return Optional.of(lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower)
        .filter(text -> text.length() <= LONGEST && FORM.matcher(text).matches())
        .map(DomainPattern::new);
  }

  /** Returns the normal form of a single name; empty for wildcards and invalid names. */
  public static Optional<String> name(String written) {
    return parse(written).map(DomainPattern::text).filter(text -> !text.startsWith("*"));
  }

  /** Whether one of the valid patterns of a set matches a {@link #name}. */
  public static boolean covers(DomainSet set, String name) {
    return set.getDomainsList().stream()
        .flatMap(written -> parse(written).stream())
        .anyMatch(pattern -> pattern.matches(name));
  }

  private boolean matches(String name) {
    return text.startsWith("*") ? name.endsWith(text.substring(1)) : name.equals(text);
  }
}
