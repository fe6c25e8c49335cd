package io.heddle.kubernetes.store;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Schema;

/**
 * One desired row, in a form that takes little memory. It is encoded until the store has it, and
 * then refers to the store's copy.
 */
final class DesiredRow {
  private final DesiredRows.Owner owner;
  private final Kind kind;

  /** The row's bytes, or a message that differs from it only in columns that Heddle fills. */
  private Object form;

  DesiredRow(DesiredRows.Owner owner, Message value) {
    this.owner = owner;
    this.kind = Schema.rows().kind(value);
    this.form = value.toByteArray();
  }

  /** The same row for the next version of its owner. */
  DesiredRow(DesiredRows.Owner owner, DesiredRow same) {
    this.owner = owner;
    this.kind = same.kind;
    this.form = same.form;
  }

  static boolean isFilledByHeddle(Column column) {
    return column.observed() || column.allotted() || column.allocated().isPresent();
  }

  DesiredRows.Owner owner() {
    return owner;
  }

  Kind kind() {
    return kind;
  }

  Message value() {
    try {
      return form instanceof byte[] bytes
          ? kind.prototype().getParserForType().parseFrom(bytes)
          : declared((Message) form);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a row of " + owner.name() + " cannot be decoded", e);
    }
  }

  /**
   * Gives up its own copy if the store has the row as it is desired.
   *
   * @param value the result of {@link #value}
   * @return whether the store has the row
   */
  boolean share(Message value, Message stored) {
    boolean same = declared(stored).equals(value);
    if (same) {
      form = stored;
    }
    return same;
  }

  private Message declared(Message stored) {
    var filled =
        kind.columns().stream()
            .filter(column -> isFilledByHeddle(column) && !column.isDefault(stored))
            .toList();
    if (filled.isEmpty()) {
      return stored;
    }
    var row = stored.toBuilder();
    filled.forEach(column -> row.clearField(column.field()));
    return row.build();
  }
}
