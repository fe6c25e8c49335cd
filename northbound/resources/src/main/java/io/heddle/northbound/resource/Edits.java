package io.heddle.northbound.resource;

import com.google.common.collect.Sets;
import com.google.protobuf.Message;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.Violation;
import io.heddle.model.state.Change;
import io.heddle.model.state.Configuration;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.v1.Operation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Applies the operations of a change to a copy of the rows, and finds the difference in the end.
 */
final class Edits {
  private final Rows base;
  private final Rows rows;
  private final Supplier<UUID> uuids;

  /** The operations of the running step. */
  private final List<Operation> pending = new ArrayList<>();

  private final Map<UUID, Kind> touched = new LinkedHashMap<>();

  private final Set<String> created = new HashSet<>();

  /** With the store's cascades. */
  private final List<Change> changes = new ArrayList<>();

  /** The operations of the request's own rows. They keep their hidden passwords and their keys. */
  private final Map<UUID, Operation> verbatim = new LinkedHashMap<>();

  /** The rows to which the request adds settings. */
  private final Set<UUID> amended = new LinkedHashSet<>();

  Edits(Rows base, Rows rows, Supplier<UUID> uuids) {
    this.base = base;
    this.rows = rows;
    this.uuids = uuids;
  }

  String put(Stored<?> old, Message row) {
    var uuid = old.exists() ? UUID.fromString(old.uuid()) : uuids.get();
    touched.put(uuid, Schema.rows().kind(row));
    verbatim.remove(uuid);
    if (!old.exists()) {
      created.add(uuid.toString());
    }
    difference(uuid, Optional.<Message>of(old.row()).filter(any -> old.exists()), row)
        .ifPresent(pending::add);
    return uuid.toString();
  }

  /** Writes a row with {@link AddedSettings} at once. */
  void amend(Row old, Message row) {
    put(new Stored<>(old.uuid().toString(), old.value()), row);
    flush();
    if (!creates(old.uuid().toString())) {
      amended.add(old.uuid());
    }
  }

  void delete(Stored<?> old) {
    var uuid = UUID.fromString(old.uuid());
    touched.put(uuid, Schema.rows().kind(old.row()));
    pending.add(Edit.delete(old.row().getClass(), uuid));
  }

  /** Applies the operations of the running step. */
  void flush() {
    if (!pending.isEmpty()) {
      var result = StateMachine.preview(rows.snapshot(), Edit.transaction(pending));
      if (result.outcome() instanceof Outcome.Refused refused) {
        throw CommandFailure.refused(refused.violations().get(0).toString());
      }
      pending.clear();
      changes.addAll(result.changes());
      rows.advance(result.snapshot(), result.changes());
    }
  }

  /** Carries out the operations of the request's own rows, and returns their faults. */
  List<Violation> apply(List<Operation> operations) {
    var result =
        StateMachine.preview(
            rows.snapshot(), Edit.transaction(operations).toBuilder().setLarge(true).build());
    if (result.outcome() instanceof Outcome.Refused refused) {
      return refused.violations();
    }
    var written = ((Outcome.Committed) result.outcome()).receipt().getRowsList();
    for (int i = 0; i < operations.size(); i++) {
      var uuid = UUID.fromString(written.get(i).getUuid());
      touched.put(uuid, Schema.rows().kind(written.get(i).getKind()).orElseThrow());
      verbatim.put(uuid, operations.get(i));
    }
    changes.addAll(result.changes());
    rows.advance(result.snapshot(), result.changes());
    return List.of();
  }

  /** One operation for each row that differs in the end. Cascades are left to the store. */
  List<Operation> operations() {
    var operations = new ArrayList<Operation>();
    touched.forEach(
        (uuid, kind) -> {
          var before = base.snapshot().row(kind, uuid).map(Row::value);
          var after = rows.snapshot().row(kind, uuid).map(Row::value);
          if (after.isPresent()) {
            difference(uuid, before, after.get())
                .ifPresent(own -> operations.add(verbatim.getOrDefault(uuid, own)));
          } else if (before.isPresent()) {
            operations.add(Edit.delete(kind.type(), uuid));
          }
        });
    return operations;
  }

  private static Optional<Operation> difference(UUID uuid, Optional<Message> before, Message row) {
    var kind = Schema.rows().kind(row);
    var written = row.toBuilder();
    kind.columns().stream()
        .filter(column -> isDerived(kind, column))
        .forEach(column -> written.clearField(column.field()));
    if (before.isEmpty()) {
      return Optional.of(Edit.put(uuid, written.build()));
    }
    var fields =
        kind.columns().stream()
            .filter(
                column ->
                    !Configuration.same(column, before.get(), row) && !isDerived(kind, column))
            .map(Column::name)
            .toArray(String[]::new);
    return fields.length == 0
        ? Optional.empty()
        : Optional.of(Edit.update(uuid, written.build(), fields));
  }

  /** The store gives out keys again, because other commits may take those of the copy. */
  static boolean isDerived(Kind kind, Column column) {
    return column.allocated().isPresent() || kind.unwritten().contains(column);
  }

  boolean creates(String uuid) {
    return created.contains(uuid);
  }

  /** The existing rows that the change writes or deletes. */
  Stream<Row> touchedRows() {
    return touched.entrySet().stream()
        .flatMap(one -> base.snapshot().row(one.getValue(), one.getKey()).stream());
  }

  /** The changes of the request's own rows. */
  Stream<Change> rawChanges() {
    return Sets.union(verbatim.keySet(), amended).stream()
        .map(
            uuid ->
                new Change(
                    touched.get(uuid),
                    uuid,
                    base.snapshot().row(touched.get(uuid), uuid),
                    rows.snapshot().row(touched.get(uuid), uuid)))
        .filter(change -> !Configuration.same(change.before(), change.after()));
  }

  boolean touches(UUID row) {
    return touched.containsKey(row);
  }

  UUID newUuid() {
    return uuids.get();
  }

  /** Forgets the operations of a step that has failed. */
  void discard() {
    pending.clear();
  }

  List<Change> changes() {
    return changes;
  }

  boolean isRaw(UUID row) {
    return verbatim.containsKey(row) || amended.contains(row);
  }
}
