package io.heddle.northbound.client.everyday;

import com.google.protobuf.Message;
import io.heddle.model.schema.Schema;
import io.heddle.model.store.Edit;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.v1.Operation;
import io.heddle.v1.Precondition;
import io.heddle.v1.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Collects the transaction of a command, and the lines for its user. */
final class Draft {
  private final Rows rows;
  private final Transaction.Builder transaction = Transaction.newBuilder();
  private final List<String> labels = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();

  Draft(Rows rows) {
    this.rows = rows;
  }

  /** Adds a row, whose name must be unused, and returns its UUID. */
  String create(Message.Builder builder) {
    var row = builder.build();
    var kind = Schema.rows().kind(row);
    var name = kind.nameOf(row);
    name.ifPresent(own -> rows.checkUnused(kind.type(), own));
    var uuid = UUID.randomUUID();
    add(kind.name() + name.map(own -> " " + own).orElse(""), Edit.put(uuid, row));
    return uuid.toString();
  }

  /** Writes one field of a row. */
  void update(Stored<?> old, Message.Builder changed, String field) {
    add(
        changed.getDescriptorForType().getName(),
        Edit.update(UUID.fromString(old.uuid()), changed.build(), field));
  }

  void delete(Stored<?> old) {
    add("delete", Edit.delete(old.row().getClass(), UUID.fromString(old.uuid())));
  }

  /** Adds a line to the output after the commit. */
  void note(String line) {
    notes.add(line);
  }

  List<String> notes() {
    return notes;
  }

  /** Returns the transaction, which is refused if the configuration is no longer this one. */
  RowFile basedOn(long configuration) {
    var unchanged = Precondition.newBuilder().setConfigurationRevision(configuration);
    return new RowFile(labels, transaction.clone().addPreconditions(unchanged).build());
  }

  private void add(String label, Operation operation) {
    labels.add(label);
    transaction.addOperations(operation);
  }
}
