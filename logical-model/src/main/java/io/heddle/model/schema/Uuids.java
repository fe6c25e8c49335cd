package io.heddle.model.schema;

import java.util.Optional;
import java.util.UUID;

/** Parses UUIDs. */
public final class Uuids {
  private static final int LENGTH = 36;

  private Uuids() {}

  /**
   * Parses the usual form of 36 characters, in upper or lower case. Java's own parser also accepts
   * shorter forms.
   */
  public static Optional<UUID> parse(String text) {
    // Most other texts are names, for which an exception would be expensive.
    if (text.length() != LENGTH) {
      return Optional.empty();
    }
    try {
      return Optional.of(UUID.fromString(text)).filter(u -> u.toString().equalsIgnoreCase(text));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
