package io.heddle.northbound.ovsdb.database;

import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Clause;
import io.heddle.model.relation.Clause.Comparison;
import io.heddle.model.relation.Clause.Function;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.OvsdbRow;
import io.heddle.model.relation.TableSchema;
import io.heddle.model.relation.Where;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The rows of a table that a monitor reports: those that match any clause, or all rows if there are
 * no clauses. Clients that monitor thousands of rows send one {@code ==} clause for each, so these
 * clauses are looked up in a tree. A hash table would be open to strings with equal hash codes.
 */
public final class Conditions {
  /** A column and the single value that it must contain. */
  public record Value(String column, Atom atom) {}

  private final TableSchema table;
  private final List<Clause> clauses;
  private final Map<String, Set<Atom>> equal = new HashMap<>();
  private final Where others;
  private final Optional<Value> only;

  public Conditions(TableSchema table, List<Clause> clauses) {
    this.table = table;
    this.clauses = List.copyOf(clauses);
    var rest = new ArrayList<Clause>();
    for (var clause : clauses) {
      if (clause instanceof Comparison comparison && isLookedUp(comparison)) {
        equal
            .computeIfAbsent(comparison.column(), column -> new TreeSet<>())
            .add(comparison.argument().only().orElseThrow());
      } else {
        rest.add(clause);
      }
    }
    this.others = new Where(table, List.copyOf(rest));
    this.only =
        clauses.size() == 1 && clauses.get(0) instanceof Comparison one && isLookedUp(one)
            ? only(one.argument()).map(atom -> new Value(one.column(), atom))
            : Optional.empty();
  }

  private static boolean isLookedUp(Comparison comparison) {
    return comparison.function() == Function.EQUAL && only(comparison.argument()).isPresent();
  }

  /** The single value of a column that can be used for a lookup. */
  static Optional<Atom> only(Datum datum) {
    return datum.size() == 1 && !(datum instanceof Datum.Pairs) ? datum.only() : Optional.empty();
  }

  public boolean meets(OvsdbRow row) {
    if (clauses.isEmpty()) {
      return true;
    }
    for (var column : equal.entrySet()) {
      if (only(row.get(column.getKey())).filter(column.getValue()::contains).isPresent()) {
        return true;
      }
    }
    return !others.clauses().isEmpty() && others.any(row);
  }

  /**
   * The column value that all reported rows have, if the condition is a single {@code ==} clause.
   */
  public Optional<Value> only() {
    return only;
  }

  /** The number of clauses. */
  public int size() {
    return clauses.size();
  }

  /** The number of clauses that each row is compared with one by one. */
  public int comparisons() {
    return others.clauses().size();
  }

  public Conditions with(List<Clause> otherClauses) {
    return new Conditions(table, otherClauses);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Conditions conditions
        && table.equals(conditions.table)
        && clauses.equals(conditions.clauses);
  }

  @Override
  public int hashCode() {
    return clauses.hashCode();
  }
}
