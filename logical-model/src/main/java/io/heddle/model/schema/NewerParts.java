package io.heddle.model.schema;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.heddle.v1.Transaction;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Finds parts of a row that members of an older version would reject. While a cluster has such
 * members, all members reject them, so that the same log leads to the same rows everywhere.
 */
public final class NewerParts {
  /** End of each message. */
  public static final String CAUSE = "is possible once all members of the cluster are updated";

  private NewerParts() {}

  /**
   * Returns the fields of a transaction that the state machine would ignore, as older members do.
   * The APIs refuse such a transaction.
   */
  public static List<Violation> of(Transaction transaction, int formatVersion) {
    return newer(transaction, formatVersion).stream()
        .map(field -> new Violation(-1, "", field.getName(), CAUSE))
        .toList();
  }

  /** Returns the transaction as members of the format version see it. */
  public static Transaction without(Transaction transaction, int formatVersion) {
    var known = transaction;
    for (var field : newer(transaction, formatVersion)) {
      known = known.toBuilder().clearField(field).build();
    }
    return known;
  }

  private static List<FieldDescriptor> newer(Transaction transaction, int formatVersion) {
    if (formatVersion >= FormatVersion.LARGE_TRANSACTIONS) {
      return List.of();
    }
    return (formatVersion >= FormatVersion.HISTORY
            ? Stream.of("large", "keep_observed")
            : Stream.of(
                "owner", "confirm_within_seconds", "rollback", "confirm", "large", "keep_observed"))
        .map(Transaction.getDescriptor()::findFieldByName)
        .filter(transaction::hasField)
        .toList();
  }

  /**
   * Reports each set field that is newer than the cluster. New values of older fields are checked
   * by {@link FieldRules}.
   *
   * @param formatVersion the format version of the cluster
   */
  public static void check(Row row, int formatVersion, BiConsumer<String, String> sink) {
    if (!row.kind().isKnown(formatVersion)) {
      sink.accept("", "this kind of row " + CAUSE);
      return;
    }
    for (var column : row.kind().columns()) {
      if (!column.isKnown(formatVersion) && !column.isDefault(row.value())) {
        sink.accept(column.name(), "the field " + CAUSE);
      }
    }
  }
}
