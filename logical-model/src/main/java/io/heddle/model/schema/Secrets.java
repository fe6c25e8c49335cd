package io.heddle.model.schema;

import com.google.protobuf.Message;

/** Hides the fields that have the option {@code secret}. */
public final class Secrets {
  /** Replaces a secret that is set. It is no valid value, so a copied row cannot overwrite one. */
  public static final String HIDDEN = "(hidden)";

  private Secrets() {}

  public static boolean isSecret(Column column) {
    return column.options().getSecret();
  }

  public static boolean anyIn(Kind kind) {
    return kind.columns().stream().anyMatch(Secrets::isSecret);
  }

  /** Returns the row with {@link #HIDDEN} in place of its secrets. */
  public static Message hiddenIn(Message row) {
    var shown = row.toBuilder();
    Schema.rows().kind(row).columns().stream()
        .filter(column -> isSecret(column) && !column.isDefault(row))
        .forEach(column -> column.write(shown, HIDDEN));
    return shown.build();
  }
}
