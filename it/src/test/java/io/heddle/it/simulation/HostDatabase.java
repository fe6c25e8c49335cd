package io.heddle.it.simulation;

import com.google.common.collect.Sets;
import io.heddle.ovsdb.wire.RowEdit;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.ovsdb.wire.TableChanges;
import io.heddle.ovsdb.wire.TransactionRefusedException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** The Open_vSwitch database of a host, with the constraints that Heddle's edits can meet. */
final class HostDatabase {
  /** The tables that lose a row with its last reference, by the column that has it. */
  private static final Map<String, String> OWNED =
      Map.of(
          "ports",
          "Port",
          "interfaces",
          "Interface",
          "controller",
          "Controller",
          "manager_options",
          "Manager");

  /** The unique column of tables. */
  private static final Map<String, String> UNIQUE =
      Map.of("Bridge", "name", "Port", "name", "Interface", "name", "Manager", "target");

  private Map<String, Map<UUID, RowValues>> tables = new TreeMap<>();
  private Map<String, Map<UUID, RowValues>> published = Map.of();
  private long inserted;

  Map<UUID, RowValues> rows(String table) {
    return tables.computeIfAbsent(table, name -> new LinkedHashMap<>());
  }

  UUID insert(String table, RowValues values) {
    var uuid = new UUID(table.hashCode(), ++inserted);
    rows(table).put(uuid, values);
    return uuid;
  }

  void set(String table, UUID row, String column, Object value) {
    rows(table).computeIfPresent(row, (uuid, values) -> values.with(column, value));
  }

  /** Applies all edits or none. */
  void transact(List<RowEdit> edits) {
    var before = copy();
    var named = new HashMap<RowEdit.NewRow, UUID>();
    for (var edit : edits) {
      if (edit instanceof RowEdit.Insert insert) {
        named.put(insert.id(), insert(insert.table(), RowValues.of()));
      }
    }
    edits.forEach(edit -> apply(edit, named));
    UNIQUE.forEach(
        (table, column) -> {
          if (rows(table).values().stream().map(row -> row.text(column)).distinct().count()
              < rows(table).size()) {
            tables = before;
            throw new TransactionRefusedException("constraint violation: " + table + " " + column);
          }
        });
  }

  /** All rows, as the reply to a monitor. */
  TableChanges contents() {
    return since(Map.of());
  }

  /** The changes since the last call. */
  TableChanges update() {
    var changes = since(published);
    published = copy();
    return changes;
  }

  private Map<String, Map<UUID, RowValues>> copy() {
    var copy = new TreeMap<String, Map<UUID, RowValues>>();
    tables.forEach((table, rows) -> copy.put(table, new LinkedHashMap<>(rows)));
    return copy;
  }

  private TableChanges since(Map<String, Map<UUID, RowValues>> before) {
    var changes = new HashMap<String, Map<UUID, Optional<RowValues>>>();
    tables.forEach(
        (table, now) -> {
          var old = before.getOrDefault(table, Map.of());
          for (var uuid : Sets.union(old.keySet(), now.keySet())) {
            if (!Objects.equals(old.get(uuid), now.get(uuid))) {
              changes
                  .computeIfAbsent(table, name -> new LinkedHashMap<>())
                  .put(uuid, Optional.ofNullable(now.get(uuid)));
            }
          }
        });
    return new TableChanges(changes);
  }

  private void apply(RowEdit edit, Map<RowEdit.NewRow, UUID> named) {
    if (edit instanceof RowEdit.Insert insert) {
      insert
          .values()
          .columns()
          .forEach(
              (column, value) ->
                  set(insert.table(), named.get(insert.id()), column, resolved(value, named)));
    } else if (edit instanceof RowEdit.Update update) {
      update
          .values()
          .columns()
          .forEach(
              (column, value) -> set(update.table(), update.row(), column, resolved(value, named)));
    } else if (edit instanceof RowEdit.Include include) {
      change(
          include.table(),
          include.row(),
          row ->
              row.with(
                  include.column(),
                  Set.copyOf(
                      Sets.union(
                          row.references(include.column()),
                          (Set<?>) resolved(include.elements(), named)))));
    } else if (edit instanceof RowEdit.Put put) {
      change(
          put.table(),
          put.row(),
          row -> {
            var all = new HashMap<>(row.map(put.column()));
            put.entries()
                .forEach((key, value) -> all.putIfAbsent("" + key, "" + resolved(value, named)));
            return row.with(put.column(), all);
          });
    } else if (edit instanceof RowEdit.Exclude exclude) {
      change(
          exclude.table(),
          exclude.row(),
          row -> without(row, exclude.column(), exclude.elements()));
    } else if (edit instanceof RowEdit.Increment add) {
      change(
          add.table(),
          add.row(),
          row -> row.with(add.column(), row.number(add.column()).orElse(0) + 1));
    } else if (edit instanceof RowEdit.Delete delete) {
      rows(delete.table()).remove(delete.row());
    }
  }

  private void change(String table, UUID row, UnaryOperator<RowValues> change) {
    rows(table).computeIfPresent(row, (uuid, values) -> change.apply(values));
  }

  private RowValues without(RowValues row, String column, Set<?> elements) {
    if (!OWNED.containsKey(column)) {
      var rest = new HashMap<>(row.map(column));
      elements.forEach(key -> rest.remove("" + key));
      return row.with(column, rest);
    }
    for (var child : elements) {
      Optional.ofNullable(rows(OWNED.get(column)).remove((UUID) child))
          .ifPresent(port -> port.references("interfaces").forEach(rows("Interface")::remove));
    }
    return row.with(column, Set.copyOf(Sets.difference(row.references(column), elements)));
  }

  private static Object resolved(Object value, Map<RowEdit.NewRow, UUID> named) {
    if (value instanceof Set<?> set) {
      return set.stream().map(element -> resolved(element, named)).collect(Collectors.toSet());
    }
    return value instanceof RowEdit.NewRow row ? named.get(row) : value;
  }
}
