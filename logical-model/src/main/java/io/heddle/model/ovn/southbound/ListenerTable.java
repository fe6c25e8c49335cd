package io.heddle.model.ovn.southbound;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.heddle.model.ovn.northbound.OvnWrites.Write;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.OvsdbRow;
import io.heddle.model.relation.RowChange;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.SbConnection;
import io.heddle.v1.SbSsl;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A table about the listeners of ovsdb-server. Installation scripts write it with "ovn-sbctl
 * set-connection" or "set-ssl" and read it back. Its rows have no effect. The fields of the message
 * have the names of the columns.
 *
 * @param column the column of SB_Global that refers to the rows
 */
record ListenerTable(String table, String column, Message prototype) implements RowDerivation {
  static final List<ListenerTable> ALL =
      List.of(
          new ListenerTable("Connection", "connections", SbConnection.getDefaultInstance()),
          new ListenerTable("SSL", "ssl", SbSsl.getDefaultInstance()));

  @Override
  public List<Class<? extends Message>> kinds() {
    return List.of(prototype.getClass());
  }

  /** The UUIDs of the table's rows. */
  Set<UUID> rows(Snapshot snapshot) {
    return new TreeSet<>(snapshot.rows(prototype.getClass()).keySet());
  }

  @Override
  public Optional<Datum> get(String name, Row row, Snapshot snapshot) {
    return Optional.ofNullable(prototype.getDescriptorForType().findFieldByName(name))
        .filter(field -> !field.hasPresence() || row.value().hasField(field))
        .flatMap(field -> datum(row.value().getField(field)));
  }

  private static Optional<Datum> datum(Object value) {
    if (value instanceof List<?> entries) {
      var pairs = new HashMap<String, String>();
      for (var entry : entries) {
        var pair = (MapEntry<?, ?>) entry;
        pairs.put((String) pair.getKey(), (String) pair.getValue());
      }
      return SouthboundData.pairs(pairs);
    } else if (value instanceof Long number) {
      return SouthboundData.number(number);
    }
    return value instanceof Boolean truth
        ? SouthboundData.truth(truth)
        : SouthboundData.text((String) value);
  }

  /**
   * The writes for a transaction. As in ovsdb-server, only rows that SB_Global refers to remain:
   * clients remove the reference and leave the row to the server.
   */
  Stream<Write> writes(Snapshot before, List<RowChange> changes) {
    var referenced =
        changes.stream()
            .filter(change -> change.table().equals("SB_Global"))
            .flatMap(change -> change.after().stream())
            .findFirst()
            .map(global -> global.get(column));
    var former = rows(before);
    Predicate<UUID> stays =
        uuid ->
            referenced.map(ids -> ids.keys().contains(Atom.of(uuid))).orElse(former.contains(uuid));
    var own = changes.stream().filter(change -> change.table().equals(table)).toList();
    var deleted = own.stream().filter(change -> change.after().isEmpty()).map(RowChange::uuid);
    var gone = Stream.concat(former.stream().filter(stays.negate()), deleted).distinct();
    var written =
        own.stream()
            .flatMap(change -> change.after().stream())
            .filter(row -> stays.test(row.uuid()));
    return Stream.concat(
        gone.flatMap(uuid -> delete(uuid, before)), written.map(row -> write(row, before)));
  }

  @Override
  public Write write(OvsdbRow row, Snapshot before) {
    var written = prototype.newBuilderForType();
    for (var field : prototype.getDescriptorForType().getFields()) {
      set(field, row.get(field.getName()), written);
    }
    return new Write(Schema.rows().kind(prototype.getClass()), row.uuid(), Optional.of(written));
  }

  private static void set(FieldDescriptor field, Datum datum, Message.Builder row) {
    if (!field.isMapField()) {
      datum.only().ifPresent(atom -> row.setField(field, value(atom)));
      return;
    }
    var type = field.getMessageType();
    SouthboundData.pairs(datum)
        .forEach(
            (key, value) ->
                row.addRepeatedField(
                    field,
                    row.newBuilderForField(field)
                        .setField(type.findFieldByName("key"), key)
                        .setField(type.findFieldByName("value"), value)
                        .build()));
  }

  private static Object value(Atom atom) {
    if (atom instanceof Atom.Whole number) {
      return number.value();
    }
    return atom instanceof Atom.Truth truth ? truth.value() : ((Atom.Text) atom).value();
  }
}
