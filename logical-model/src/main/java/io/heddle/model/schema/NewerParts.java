package io.heddle.model.schema;

import io.heddle.model.replay.ReplayRules;
import java.util.function.BiConsumer;

/**
 * Finds parts of a row that members of an older version would reject. While a cluster has such
 * members, all members reject them, so that the same log leads to the same rows everywhere.
 */
public final class NewerParts {
  /** End of each message. */
  public static final String CAUSE = "is possible once all members of the cluster are updated";

  private NewerParts() {}

  /**
   * Reports each set field that is newer than the cluster. New values of older fields are checked
   * by {@link FieldRules}.
   */
  public static void check(Row row, ReplayRules rules, BiConsumer<String, String> sink) {
    if (!row.kind().isKnown(rules)) {
      sink.accept("", "this kind of row " + CAUSE);
      return;
    }
    for (var column : row.kind().columns()) {
      if (!column.isKnown(rules) && !column.isDefault(row.value())) {
        sink.accept(column.name(), "the field " + CAUSE);
      }
    }
  }
}
