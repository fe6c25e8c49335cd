package io.heddle.northbound.resource;

import com.google.protobuf.Message;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Schema;
import io.heddle.model.store.Edit;
import io.heddle.v1.Operation;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/** Collects the operations for one resource, and the lines for its user. */
record Draft(Rows rows, Supplier<UUID> uuids, List<Operation> operations, List<String> notes) {
  /** Adds a row with an unused name, and returns its UUID. */
  String create(Message.Builder builder) {
    var row = builder.build();
    var kind = Schema.rows().kind(row);
    kind.nameOf(row).ifPresent(own -> rows.checkUnused(kind.type(), own));
    var uuid = uuids.get();
    operations.add(Edit.put(uuid, row));
    return uuid.toString();
  }

  /** Writes the fields in which a changed copy differs from its row. */
  void update(Stored<?> old, Message.Builder changed) {
    var row = changed.build();
    var fields =
        Schema.rows().kind(row).columns().stream()
            .filter(column -> !column.same(old.row(), row))
            .map(Column::name)
            .toArray(String[]::new);
    if (fields.length > 0) {
      operations.add(Edit.update(UUID.fromString(old.uuid()), row, fields));
    }
  }

  void delete(Stored<?> old) {
    operations.add(Edit.delete(old.row().getClass(), UUID.fromString(old.uuid())));
  }

  /** Adds a line to the output after the commit. */
  void note(String line) {
    notes.add(line);
  }
}
