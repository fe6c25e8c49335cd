package io.heddle.it.simulation;

import com.google.common.collect.Sets;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Mutation;
import io.heddle.model.relation.Operation;
import io.heddle.ovsdb.wire.RowEdits;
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
  void transact(List<Operation> edits) {
    var before = copy();
    var named = new HashMap<UUID, UUID>();
    for (var edit : edits) {
      if (edit instanceof Operation.Insert insert) {
        named.put(insert.uuid(), insert(insert.table(), RowValues.of()));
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

  private void apply(Operation operation, Map<UUID, UUID> named) {
    if (operation instanceof Operation.Insert insert) {
      insert
          .row()
          .forEach((c, v) -> set(insert.table(), named.get(insert.uuid()), c, resolved(v, named)));
    } else if (operation instanceof Operation.Update update) {
      var row = RowEdits.row(update.where());
      update.row().forEach((c, v) -> set(update.table(), row, c, resolved(v, named)));
    } else if (operation instanceof Operation.Mutate mutate) {
      var row = RowEdits.row(mutate.where());
      for (var mutation : mutate.mutations()) {
        rows(mutate.table())
            .computeIfPresent(row, (uuid, values) -> mutated(values, mutation, named));
      }
    } else if (operation instanceof Operation.Delete delete) {
      rows(delete.table()).remove(RowEdits.row(delete.where()));
    }
  }

  private RowValues mutated(RowValues row, Mutation mutation, Map<UUID, UUID> named) {
    var column = mutation.column();
    var argument = RowValues.of().with(column, resolved(mutation.argument(), named));
    if (mutation.mutator() == Mutation.Mutator.DELETE) {
      return without(
          row,
          column,
          mutation.argument().keys().stream().map(Atom::plain).collect(Collectors.toSet()));
    } else if (mutation.mutator() == Mutation.Mutator.ADD) {
      return row.with(column, row.number(column).orElse(0) + argument.number(column).orElseThrow());
    } else if (mutation.argument() instanceof Datum.Pairs) {
      var all = new HashMap<>(argument.map(column));
      all.putAll(row.map(column));
      return row.with(column, all);
    }
    return row.with(column, Sets.union(row.references(column), argument.references(column)));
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

  private static Datum resolved(Datum value, Map<UUID, UUID> named) {
    if (value instanceof Datum.Ids set) {
      return new Datum.Ids(
          Set.copyOf(set.ids().stream().map(id -> named.getOrDefault(id, id)).toList()));
    }
    return value instanceof Datum.Pairs map
        ? new Datum.Pairs(
            map.pairs().mapValues(atom -> resolved(Datum.of(atom), named).keys().get(0)))
        : value;
  }
}
