package io.heddle.model.state;

import com.google.protobuf.Message;
import io.heddle.model.replay.OldRule;
import io.heddle.model.replay.ReplayRules;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Optional;

/** Sets the columns of a written row that Heddle determines, whatever the writer sent. */
final class ProtectedColumns {
  private ProtectedColumns() {}

  /**
   * Returns the row as it is stored.
   *
   * @param old the row before the transaction
   * @param value the row that the writer sent
   */
  static Message apply(
      Kind kind, Optional<Row> old, Message value, Draft.Writer writer, ReplayRules rules) {
    var kept = writer == Draft.Writer.IMPORT ? value : keep(kind, old, value, writer);
    return old.isPresent() ? kept : begin(kind, kept, rules);
  }

  /** Restores the columns that the writer may not change. */
  private static Message keep(Kind kind, Optional<Row> old, Message value, Draft.Writer writer) {
    Message.Builder kept = null;
    for (var column : writer == Draft.Writer.CLIENT ? kind.unwritten() : kind.allotted()) {
      boolean never = column.observed() && writer == Draft.Writer.CLIENT;
      var stays = old.isPresent() ? old.get().value() : kind.prototype();
      if ((never || old.isPresent()) && !column.same(stays, value)) {
        kept = kept == null ? kind.edit(value) : kept;
        copy(column, stays, kept);
      }
    }
    return kept == null ? value : kept.build();
  }

  private static void copy(Column column, Message from, Message.Builder to) {
    if (!column.hasPresence() || from.hasField(column.field())) {
      column.write(to, column.value(from));
    } else {
      to.clearField(column.field());
    }
  }

  /** Sets the initial values of columns that the writer of a new row left out. */
  private static Message begin(Kind kind, Message value, ReplayRules rules) {
    // A commit of its own would outdate the state delta of the client's next transaction.
    if (!rules.has(OldRule.LINKS_START_DOWN)
        && value instanceof LogicalSwitchPort port
        && port.getType().equals("router")) {
      return port.toBuilder().setUp(true).build();
    }
    Message.Builder begun = null;
    for (var column : kind.startingFalse(rules)) {
      if (column.isDefault(value)) {
        begun = begun == null ? kind.edit(value) : begun;
        column.write(begun, false);
      }
    }
    return begun == null ? value : begun.build();
  }
}
