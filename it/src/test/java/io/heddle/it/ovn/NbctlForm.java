package io.heddle.it.ovn;

import com.google.gson.JsonPrimitive;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.Operation;
import io.heddle.v1.Put;
import io.heddle.v1.RowRef;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Converts operations on rows into the arguments of one ovn-nbctl call, which is one transaction.
 * The general commands (create, set, add, remove, destroy) can write rows of all tables of
 * OVN_Northbound; {@link SpecificCommands} has the specific ones.
 */
public final class NbctlForm {
  private final Snapshot snapshot;
  private final boolean everyday;
  private final List<String> words = new ArrayList<>();
  private int created;

  private NbctlForm(Snapshot snapshot, boolean everyday) {
    this.snapshot = snapshot;
    this.everyday = everyday;
  }

  /** Whether the operation is for a row of OVN_Northbound. */
  static boolean has(Operation operation) {
    var options = kind(operation).options();
    return !options.getOvnTable().isEmpty() && !options.getSouthbound();
  }

  private static Kind kind(Operation operation) {
    return operation.hasPut()
        ? Schema.rows().kind(operation.getPut().getRow()).orElseThrow()
        : Schema.rows().kind(operation.getDelete().getKind()).orElseThrow();
  }

  /** Uses specific commands where they exist. */
  static List<String> everyday(Snapshot snapshot, List<Operation> operations) {
    return new NbctlForm(snapshot, true).words(operations);
  }

  /** Uses only the general commands. */
  public static List<String> general(Snapshot snapshot, List<Operation> operations) {
    return new NbctlForm(snapshot, false).words(operations);
  }

  private List<String> words(List<Operation> operations) {
    for (var operation : operations) {
      var kind = kind(operation);
      if (operation.hasDelete()) {
        delete(row(kind, operation.getDelete()).orElseThrow());
      } else {
        put(kind, operation.getPut());
      }
    }
    return List.copyOf(words);
  }

  private void put(Kind kind, Put put) {
    var value = value(kind, put);
    var ref = RowRef.newBuilder().setUuid(put.getUuid()).setName(kind.nameOf(value).orElse(""));
    var row = row(kind, ref.build());
    if (row.isEmpty()) {
      create(kind, value);
    } else if (put.hasUpdateMask()) {
      put.getUpdateMask().getPathsList().forEach(c -> change(row.get(), kind.column(c), value));
    } else {
      kind.columns().stream()
          .filter(column -> !column.observed() && !column.allotted())
          .filter(column -> column.allocated().isEmpty() || !column.isDefault(value))
          .forEach(column -> change(row.get(), column, value));
    }
  }

  private static Message value(Kind kind, Put put) {
    try {
      return kind.parse(put.getRow());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException(e);
    }
  }

  private void create(Kind kind, Message value) {
    var said = kind.columns().stream().filter(column -> !column.isDefault(value)).toList();
    if (everyday) {
      var creation = SpecificCommands.creation(kind, value, said);
      if (creation.isPresent()) {
        command(creation.get().words());
        said.stream()
            .filter(column -> !creation.get().said().contains(column.name()))
            .forEach(column -> set(kind, kind.nameOf(value).orElseThrow(), column, value));
        return;
      }
    }
    if (kind.options().getMaxRows() == 1) {
      // ovn-nbctl creates this row itself.
      said.forEach(column -> command(List.of("set", table(kind), ".", assignment(column, value))));
      return;
    }
    var id = "@row" + ++created;
    var words = new ArrayList<>(List.of("--id=" + id, "create", table(kind)));
    said.stream()
        .filter(column -> column.owner().isEmpty())
        .forEach(column -> words.add(assignment(column, value)));
    command(words);
    said.stream()
        .filter(column -> column.owner().isPresent())
        .forEach(column -> belong("add", column, value, id));
  }

  /** Adds the row to the sets of its parents, or removes it from them. */
  private void belong(String verb, Column owner, Message value, String id) {
    belong(verb, owner, owner.texts(value), id);
  }

  private void belong(String verb, Column owner, Collection<String> names, String id) {
    var parents = Schema.rows().kind(owner.references().orElseThrow()).orElseThrow();
    for (var parent : names) {
      command(List.of(verb, table(parents), parent, owner.owner().orElseThrow(), id));
    }
  }

  private void change(Row row, Column column, Message value) {
    if (column.same(row.value(), value)) {
      return;
    }
    if (column.owner().isPresent()) {
      belong("add", column, value, row.uuid().toString());
      var kept = parents(column, value);
      var left = parents(column, row.value()).stream().filter(p -> !kept.contains(p)).toList();
      belong("remove", column, left, row.uuid().toString());
    } else {
      set(row.kind(), record(row), column, value);
      // A new map lacks the keys that stand for other columns.
      row.kind().columns().stream()
          .filter(key -> key.ovnKey().orElse("").startsWith(column.name() + ":"))
          .filter(key -> !key.isDefault(row.value()))
          .forEach(key -> set(row.kind(), record(row), key, row.value()));
    }
  }

  /** ovn-nbctl of OVN 23.03 does not find a gateway chassis by its name. */
  private static String record(Row row) {
    return row.kind()
        .nameOf(row.value())
        .filter(name -> !(row.value() instanceof GatewayChassis))
        .orElse(row.uuid().toString());
  }

  /** The UUIDs of a row's parents, which the row may name. */
  private List<String> parents(Column owner, Message value) {
    var kind = Schema.rows().kind(owner.references().orElseThrow()).orElseThrow();
    return owner.texts(value).stream().map(text -> uuid(kind, text)).toList();
  }

  /** The UUID of a row that another one names. */
  private String uuid(Kind kind, String text) {
    return snapshot.named(kind, text).stream().findFirst().map(UUID::toString).orElse(text);
  }

  private void set(Kind kind, String row, Column column, Message value) {
    Optional<List<String>> setting =
        everyday ? SpecificCommands.setting(row, column, value) : Optional.empty();
    command(setting.orElseGet(() -> List.of("set", table(kind), row, assignment(column, value))));
  }

  private void delete(Row row) {
    var name = row.kind().nameOf(row.value());
    var command = name.flatMap(n -> SpecificCommands.deletion(row.kind(), n));
    if (command.isPresent()) {
      command(command.get());
    } else if (row.kind().owners().isEmpty()) {
      command(List.of("destroy", table(row.kind()), row.uuid().toString()));
    } else {
      row.kind().columns().stream()
          .filter(column -> column.owner().isPresent())
          .forEach(column -> belong("remove", column, row.value(), row.uuid().toString()));
    }
  }

  private void command(List<String> command) {
    if (!words.isEmpty()) {
      words.add("--");
    }
    words.addAll(command);
  }

  private Optional<Row> row(Kind kind, RowRef ref) {
    var uuid =
        ref.getUuid().isEmpty()
            ? snapshot.named(kind, ref.getName()).stream().findFirst()
            : Optional.of(UUID.fromString(ref.getUuid()));
    return uuid.flatMap(u -> snapshot.row(kind, u));
  }

  private static String table(Kind kind) {
    return kind.options().getOvnTable();
  }

  /** COLUMN=VALUE, or COLUMN:KEY=VALUE if OVN has no separate column. */
  private String assignment(Column column, Message row) {
    if (column.allocated().isPresent()) {
      throw new IllegalArgumentException("OVN's schema has no " + column.field().getFullName());
    }
    return column.ovnKey().orElse(column.name()) + "=" + datum(column, row);
  }

  private String datum(Column column, Message row) {
    var field = column.field();
    if (field.isMapField()) {
      return ((List<?>) row.getField(field))
          .stream()
              .map(entry -> (MapEntry<?, ?>) entry)
              .map(entry -> atom(entry.getKey()) + "=" + atom(entry.getValue()))
              .collect(Collectors.joining(",", "{", "}"));
    }
    var referred = column.references().flatMap(Schema.rows()::kind);
    if (field.isRepeated()) {
      return ((List<?>) row.getField(field))
          .stream()
              .map(
                  element ->
                      referred.map(kind -> uuid(kind, element.toString())).orElse(atom(element)))
              .collect(Collectors.joining(",", "[", "]"));
    }
    return field.hasPresence() && !row.hasField(field)
        ? "[]"
        : referred
            .map(kind -> uuid(kind, column.text(row)))
            .orElseGet(() -> atom(row.getField(field)));
  }

  private static String atom(Object value) {
    if (value instanceof String text) {
      return new JsonPrimitive(text).toString();
    }
    return value instanceof Integer number ? Integer.toUnsignedString(number) : value.toString();
  }
}
