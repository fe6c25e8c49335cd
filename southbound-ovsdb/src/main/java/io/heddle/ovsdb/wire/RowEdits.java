package io.heddle.ovsdb.wire;

import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Clause;
import io.heddle.model.relation.Mutation;
import io.heddle.model.relation.Mutation.Mutator;
import io.heddle.model.relation.Operation;
import io.vavr.collection.HashMap;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Makes operations on single rows of a host. Values have the types of {@link RowValues#with}. */
public final class RowEdits {
  private RowEdits() {}

  /** The UUID of an inserted row within its transaction. The host gives the row another one. */
  public static UUID newRow(String name) {
    return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
  }

  public static Operation.Insert insert(String table, UUID newRow, RowValues values) {
    return new Operation.Insert(table, newRow, HashMap.ofAll(values.columns()));
  }

  public static Operation update(String table, UUID row, RowValues values) {
    return new Operation.Update(table, Clause.only(row), HashMap.ofAll(values.columns()));
  }

  /** Adds elements to a set column. */
  public static Operation include(String table, UUID row, String column, Set<?> elements) {
    return mutate(table, row, column, Mutator.INSERT, elements);
  }

  /** Adds entries to a map column. Existing keys keep their values. */
  public static Operation put(String table, UUID row, String column, Map<?, ?> entries) {
    return mutate(table, row, column, Mutator.INSERT, entries);
  }

  /** Removes elements from a set column, or entries by key from a map column. */
  public static Operation exclude(String table, UUID row, String column, Set<?> elements) {
    return mutate(table, row, column, Mutator.DELETE, elements);
  }

  /** Adds 1 to an integer column. */
  public static Operation increment(String table, UUID row, String column) {
    return mutate(table, row, column, Mutator.ADD, 1L);
  }

  /** Deletes a row of a table whose rows stay without references. */
  public static Operation delete(String table, UUID row) {
    return new Operation.Delete(table, Clause.only(row));
  }

  /** Returns the row that one of these operations selects. */
  public static UUID row(List<Clause> where) {
    if (where.size() == 1
        && where.get(0) instanceof Clause.Comparison comparison
        && comparison.argument().only().orElseThrow() instanceof Atom.Id id
        && where.equals(Clause.only(id.value()))) {
      return id.value();
    }
    throw new IllegalArgumentException("no row is selected by its UUID: " + where);
  }

  private static Operation mutate(
      String table, UUID row, String column, Mutator how, Object value) {
    return new Operation.Mutate(
        table, Clause.only(row), List.of(new Mutation(column, how, OvsdbValues.datum(value))));
  }
}
