package io.heddle.model.schema;

import io.heddle.model.net.OvnSpelling;
import java.util.Optional;

/**
 * A fault in one value of a row, independent of other rows.
 *
 * @param column the column with the fault; empty for unknown fields
 * @param element the index in a repeated field or map, or -1 for the field as a whole
 * @param message empty if the value is valid, but in a notation that only OVN accepts
 * @param reading the text that Heddle uses instead of the value; empty if it ignores the value
 * @param kept whether Heddle uses the value nevertheless; see {@link RestrictingValues}
 */
public record InvalidValue(
    Optional<Column> column, int element, String message, Optional<String> reading, boolean kept) {
  InvalidValue(Optional<Column> column, int element, String message) {
    this(column, element, message, Optional.empty(), false);
  }

  static InvalidValue of(Column column, String message) {
    return new InvalidValue(Optional.of(column), -1, message);
  }

  /** Returns the fault of an element that OVN parses completely or in part. */
  static InvalidValue of(Column column, int element, String text, OvnSpelling spelling) {
    var message =
        spelling.complete()
            ? ""
            : "invalid syntax \"" + text + "\": read as \"" + spelling.text() + "\"";
    return new InvalidValue(
        Optional.of(column), element, message, Optional.of(spelling.text()), false);
  }

  /** Returns whether the value is valid, although Heddle uses a normalised text instead. */
  public boolean isSpelling() {
    return message.isEmpty();
  }

  /** Returns the field as a proto path, such as "addresses[1]"; empty if there is none. */
  public String path() {
    return column.map(c -> element < 0 ? c.name() : c.name() + "[" + element + "]").orElse("");
  }
}
