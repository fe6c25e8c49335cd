package io.heddle.model.relation;

import io.heddle.model.relation.RowChange.ColumnChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Current state of a row that the transaction inserted, changed or deleted. It records the written
 * keys of each column, so that the cost of computing the changes of a set depends on the number of
 * changes, not on the size of the set.
 */
final class PendingRow implements OvsdbRow {
  private final TableSchema table;
  private final UUID uuid;
  private final Optional<OvsdbRow> before;
  private final Map<String, Datum> written = new TreeMap<>();

  /** This map and the next one are used only for rows that existed before the transaction. */
  private final Map<String, Set<Atom>> touched;

  private final Map<String, Optional<ColumnChange>> found;
  private boolean alive = true;

  PendingRow(TableSchema table, UUID uuid, Optional<OvsdbRow> before) {
    this.table = table;
    this.uuid = uuid;
    this.before = before;
    this.touched = before.isPresent() ? new HashMap<>() : Map.of();
    this.found = before.isPresent() ? new HashMap<>() : Map.of();
  }

  TableSchema table() {
    return table;
  }

  /** Returns the row before the transaction; empty if the transaction inserted it. */
  Optional<OvsdbRow> before() {
    return before;
  }

  boolean alive() {
    return alive;
  }

  void delete() {
    alive = false;
  }

  /** Returns a copy that later operations of the transaction do not change. */
  OvsdbRow frozen() {
    var frozen = new PendingRow(table, uuid, before);
    frozen.written.putAll(written);
    return frozen;
  }

  /** Sets the value of a column that differs from the old one only in these keys. */
  void write(String column, Datum value, Iterable<Atom> keys) {
    written.put(column, value);
    if (before.isPresent()) {
      found.remove(column);
      var all = touched.computeIfAbsent(column, c -> new HashSet<>());
      keys.forEach(all::add);
    }
  }

  void replace(String column, Datum value) {
    var held = get(column);
    if (!held.equals(value)) {
      write(column, value, held.keys());
      write(column, value, value.keys());
    }
  }

  @Override
  public UUID uuid() {
    return uuid;
  }

  /**
   * Returns the version before the transaction; the store assigns a new one at the commit. A new
   * row gets a placeholder.
   */
  @Override
  public UUID version() {
    return before.map(OvsdbRow::version).orElse(uuid);
  }

  @Override
  public Datum get(String column) {
    var value = written.get(column);
    if (value != null) {
      return value;
    }
    return switch (column) {
      case TableSchema.UUID -> Datum.of(Atom.of(uuid));
      case TableSchema.VERSION -> Datum.of(Atom.of(version()));
      default ->
          before.isPresent()
              ? before.get().get(column)
              : table.column(column).orElseThrow().type().initial();
    };
  }

  @Override
  public Datum get(ColumnSchema column) {
    var value = written.get(column.name());
    if (value != null) {
      return value;
    }
    return before.isEmpty() ? column.type().initial() : before.get().get(column);
  }

  /** Returns the changed columns of a row that existed before the transaction. */
  List<ColumnChange> changes() {
    var changes = new ArrayList<ColumnChange>();
    for (var entry : written.entrySet()) {
      change(entry.getKey()).ifPresent(changes::add);
    }
    return changes;
  }

  /** Whether the row existed before, and no key of the column is written. */
  boolean keeps(String column) {
    return before.isPresent() && !touched.containsKey(column);
  }

  /** Returns the written keys of a column, or all keys if the row is new. */
  Set<Atom> touched(String column) {
    return before.isEmpty()
        ? new TreeSet<>(get(column).keys())
        : new TreeSet<>(touched.getOrDefault(column, Set.of()));
  }

  Optional<ColumnChange> change(String column) {
    return written.containsKey(column)
        ? found.computeIfAbsent(column, c -> change(c, written.get(c)))
        : Optional.empty();
  }

  private Optional<ColumnChange> change(String column, Datum now) {
    var old = before.orElseThrow().get(column);
    return ColumnChange.among(touched.get(column), column, old, now);
  }
}
