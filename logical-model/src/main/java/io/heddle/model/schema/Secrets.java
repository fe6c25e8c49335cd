package io.heddle.model.schema;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.heddle.model.replay.ReplayRules;
import io.heddle.v1.Transaction;
import java.util.UUID;
import java.util.regex.Pattern;

/** Hides the fields that have the option {@code secret}. */
public final class Secrets {
  /** Replaces a secret that is set. It is never stored, so a copied row cannot overwrite one. */
  public static final String HIDDEN = "(hidden)";

  /** The refusal of a placeholder that stands for nothing. */
  public static final String NONE_STORED =
      HIDDEN + " is a placeholder for the stored value, but there is none; write the real value";

  private static final Pattern NAMES =
      Pattern.compile("(?i)passw|passphrase|secret|psk|token|(private|api|access)[-_]?key");

  private Secrets() {}

  /** Whether the name of a field or a map's key is a usual one for secrets. */
  public static boolean suggestsSecret(String name) {
    return NAMES.matcher(name).find();
  }

  public static boolean isSecret(Column column) {
    return column.options().getSecret();
  }

  public static boolean anyIn(Kind kind) {
    return !kind.secrets().isEmpty();
  }

  /** Returns the row with {@link #HIDDEN} in place of its secrets. */
  public static Message hiddenIn(Message row) {
    var shown = row.toBuilder();
    Schema.rows().kind(row).columns().stream()
        .filter(column -> isSecret(column) && !column.isDefault(row))
        .forEach(column -> column.write(shown, HIDDEN));
    return shown.build();
  }

  /**
   * Returns the transaction with random values in place of its secrets, so that its result does not
   * reveal whether they equal the stored ones. Invalid values stay, because they are refused
   * anyway.
   */
  public static Transaction randomIn(Transaction transaction) {
    var blind = transaction.toBuilder();
    for (int i = 0; i < blind.getOperationsCount(); i++) {
      var packed = blind.getOperations(i).getPut().getRow();
      var kind = Schema.rows().kind(packed).filter(Secrets::anyIn);
      if (kind.isPresent()) {
        blind.getOperationsBuilder(i).getPutBuilder().setRow(randomIn(kind.get(), packed));
      }
    }
    return blind.build();
  }

  private static Any randomIn(Kind kind, Any packed) {
    try {
      var row = kind.parse(packed);
      var blind = row.toBuilder();
      var invalid =
          FieldRules.faults(kind, row, ReplayRules.NONE).stream()
              .flatMap(fault -> fault.column().stream())
              .toList();
      kind.columns().stream()
          .filter(column -> isSecret(column) && !column.isDefault(row) && !invalid.contains(column))
          .forEach(column -> column.write(blind, UUID.randomUUID().toString()));
      return Any.pack(blind.build());
    } catch (InvalidProtocolBufferException refusedLater) {
      return packed;
    }
  }
}
