package io.heddle.model.relation;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/** The rows as seen inside a transaction: the stored rows with its own changes. */
final class Workspace {
  private final Tables tables;
  private final TransactionBudget transactionBudget;
  private final Map<String, Map<UUID, PendingRow>> pending = new TreeMap<>();
  private long selected;
  private long compared;

  Workspace(Tables tables, TransactionBudget transactionBudget) {
    this.tables = tables;
    this.transactionBudget = transactionBudget;
  }

  Tables before() {
    return tables;
  }

  /**
   * Returns the touched rows, including deleted ones, but not those that the transaction both
   * inserted and deleted.
   */
  private Map<UUID, PendingRow> pending(String table) {
    return pending.getOrDefault(table, Map.of());
  }

  /** Returns the same map for writing. */
  private Map<UUID, PendingRow> opened(String table) {
    return pending.computeIfAbsent(table, t -> new LinkedHashMap<>());
  }

  /** Returns a copy of all touched rows, because more may be added during the iteration. */
  List<PendingRow> all() {
    var rows = new ArrayList<PendingRow>();
    for (var table : pending.values()) {
      rows.addAll(table.values());
    }
    return rows;
  }

  /** Returns the names of the tables with touched rows, sorted. */
  List<String> touchedTables() {
    return List.copyOf(pending.keySet());
  }

  /** Returns whether rows of the table may have changed. */
  boolean touches(String table) {
    return !pending(table).isEmpty();
  }

  Optional<PendingRow> touched(String table, UUID uuid) {
    return Optional.ofNullable(pending(table).get(uuid));
  }

  Optional<OvsdbRow> row(String table, UUID uuid) {
    var touched = pending(table).get(uuid);
    if (touched != null) {
      return touched.alive() ? Optional.of(touched) : Optional.empty();
    }
    return tables.row(table, uuid);
  }

  boolean exists(String table, UUID uuid) {
    return row(table, uuid).isPresent();
  }

  long count(String table) {
    long count = tables.count(table);
    for (var row : pending(table).values()) {
      count += (row.alive() ? 1 : 0) - (row.before().isPresent() ? 1 : 0);
    }
    return count;
  }

  /** Returns whether the row exists or existed before the transaction deleted it. */
  boolean knows(String table, UUID uuid) {
    return pending(table).containsKey(uuid) || tables.row(table, uuid).isPresent();
  }

  PendingRow insert(TableSchema table, UUID uuid) {
    var row = new PendingRow(table, uuid, Optional.empty());
    opened(table.name()).put(uuid, row);
    return row;
  }

  /** Returns the row for writing. */
  PendingRow edit(TableSchema table, OvsdbRow row) {
    return row instanceof PendingRow edited
        ? edited
        : opened(table.name())
            .computeIfAbsent(row.uuid(), uuid -> new PendingRow(table, uuid, Optional.of(row)));
  }

  void delete(TableSchema table, OvsdbRow row) {
    var edited = edit(table, row);
    edited.delete();
    if (edited.before().isEmpty()) {
      pending(table.name()).remove(row.uuid());
    }
  }

  /** Drops rows whose values are the same as before the transaction. */
  void dropUnchanged() {
    for (var rows : pending.values()) {
      rows.values()
          .removeIf(row -> row.alive() && row.before().isPresent() && row.changes().isEmpty());
    }
  }

  /** Counts the rows of a select against the allowance. */
  void select(long rows) throws AbortedTransaction {
    selected += rows;
    if (selected > transactionBudget.selected()) {
      throw exceeded("selects more than %d rows".formatted(transactionBudget.selected()));
    }
  }

  private boolean meets(OvsdbRow row, Where where) throws AbortedTransaction {
    compared += Math.max(1, where.clauses().size());
    if (compared > transactionBudget.compared()) {
      throw exceeded("compares rows more than %d times".formatted(transactionBudget.compared()));
    }
    return where.all(row);
  }

  private static AbortedTransaction exceeded(String what) {
    return new AbortedTransaction(
        OvsdbError.of(OvsdbError.RESOURCES_EXHAUSTED, "the transaction " + what));
  }

  /** Returns the current matching rows. The caller may write or delete them. */
  List<OvsdbRow> matching(Where where) throws AbortedTransaction {
    var table = where.table().name();
    var found = new ArrayList<OvsdbRow>();
    var exact = exactly(where);
    if (exact.isPresent()) {
      row(table, exact.get()).filter(where::all).ifPresent(found::add);
      return found;
    }
    var touched = pending(table);
    for (var row : candidates(where)) {
      if (!touched.containsKey(row.uuid()) && meets(row, where)) {
        found.add(row);
      }
    }
    for (var row : touched.values()) {
      if (row.alive() && meets(row, where)) {
        found.add(row);
      }
    }
    return found;
  }

  private static Optional<UUID> exactly(Where where) {
    for (var clause : where.clauses()) {
      if (clause instanceof Clause.Comparison comparison
          && comparison.column().equals(TableSchema.UUID)
          && comparison.function() == Clause.Function.EQUAL) {
        return comparison.argument().only().map(atom -> ((Atom.Id) atom).value());
      }
    }
    return Optional.empty();
  }

  private Iterable<? extends OvsdbRow> candidates(Where where) {
    var table = where.table().name();
    for (var clause : where.clauses()) {
      if (clause instanceof Clause.Comparison comparison
          && (comparison.function() == Clause.Function.EQUAL
              || comparison.function() == Clause.Function.INCLUDES)) {
        var found = holding(table, comparison.column(), comparison.argument());
        if (found.isPresent()) {
          return found.get();
        }
      }
    }
    return tables.rows(table);
  }

  /**
   * Returns rows from before the transaction that include all with these keys; empty if there is no
   * suitable index.
   */
  Optional<? extends Iterable<? extends OvsdbRow>> holding(
      String table, String column, Datum keys) {
    return keys.size() == 1
        ? tables.find(table, column, keys.only().orElseThrow())
        : Optional.empty();
  }
}
