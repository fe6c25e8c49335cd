package io.heddle.model.relation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The change of one row by a transaction.
 *
 * @param before empty if the row was inserted
 * @param after empty if the row was deleted
 * @param columns the changed columns, if the row existed before and after
 */
public record RowChange(
    String table,
    UUID uuid,
    Optional<OvsdbRow> before,
    Optional<OvsdbRow> after,
    List<ColumnChange> columns) {
  /**
   * The change of one column.
   *
   * @param added the keys that only {@code after} has, or that have another value there
   * @param removed the keys that only {@code before} has, or that have another value there
   */
  public record ColumnChange(
      String column, Datum before, Datum after, Set<Atom> added, Set<Atom> removed) {
    /** Returns the change; empty if both are equal. */
    public static Optional<ColumnChange> of(String column, Datum before, Datum after) {
      var keys = new ArrayList<>(after.keys());
      keys.removeIf(key -> after.agrees(before, key));
      before.keys().stream().filter(key -> !after.containsKey(key)).forEach(keys::add);
      return among(keys, column, before, after);
    }

    /** The same if both agree in all other keys. */
    public static Optional<ColumnChange> among(
        Iterable<Atom> keys, String column, Datum before, Datum after) {
      var added = new TreeSet<Atom>();
      var removed = new TreeSet<Atom>();
      for (var key : keys) {
        if (after.containsKey(key) && !after.agrees(before, key)) {
          added.add(key);
        }
        if (before.containsKey(key) && !before.agrees(after, key)) {
          removed.add(key);
        }
      }
      return added.isEmpty() && removed.isEmpty()
          ? Optional.empty()
          : Optional.of(new ColumnChange(column, before, after, added, removed));
    }
  }
}
