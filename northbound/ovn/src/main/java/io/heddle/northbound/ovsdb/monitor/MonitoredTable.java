package io.heddle.northbound.ovsdb.monitor;

import io.heddle.model.relation.Clause;
import io.heddle.model.relation.ColumnSchema;
import io.heddle.model.relation.OvsdbRow;
import io.heddle.model.relation.RowChange;
import io.heddle.northbound.ovsdb.database.ChangedRows;
import io.heddle.northbound.ovsdb.database.Conditions;
import io.heddle.northbound.ovsdb.database.Database.Commit;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * The rows and columns of one table that a monitor reports. Monitors with an equal table share its
 * update texts, whatever their other tables are.
 */
final class MonitoredTable {
  /** Approximate heap bytes per monitored table and per condition clause. */
  private static final int BYTES = 200;

  /** Reasons to report a row (RFC 7047, section 4.1.5, {@code <monitor-select>}). */
  enum Select {
    INITIAL,
    INSERT,
    DELETE,
    MODIFY
  }

  /**
   * @param select the reasons for which the column is reported
   */
  record Column(ColumnSchema schema, Set<Select> select) {}

  private final String name;
  private final boolean differences;
  private final Conditions where;
  private final List<Column> columns;
  private final Set<Select> select;
  private final int hash;

  /**
   * @param differences whether a modified row is reported as a difference (update2 and update3) or
   *     with its old and new contents (update)
   * @param where the rows to report
   * @param select the reasons for which rows are reported
   */
  MonitoredTable(
      String name,
      boolean differences,
      Conditions where,
      List<Column> columns,
      Set<Select> select) {
    this.name = name;
    this.differences = differences;
    this.where = where;
    this.columns = List.copyOf(columns);
    this.select = Set.copyOf(select);
    this.hash = Objects.hash(name, differences, where, this.columns, this.select);
  }

  String name() {
    return name;
  }

  boolean differences() {
    return differences;
  }

  Conditions where() {
    return where;
  }

  List<Column> columns() {
    return columns;
  }

  /** Whether rows are reported for this reason. */
  boolean selects(Select event) {
    return select.contains(event);
  }

  boolean meets(OvsdbRow row) {
    return where.meets(row);
  }

  MonitoredTable meeting(List<Clause> clauses) {
    return new MonitoredTable(name, differences, where.with(clauses), columns, select);
  }

  /** The changes that may concern this monitor. */
  List<RowChange> of(ChangedRows changes) {
    return where
        .only()
        .map(value -> changes.of(name, value.column(), value.atom()))
        .orElseGet(() -> changes.of(name));
  }

  /**
   * Whether a commit that may have changed the table may cause an update. Returns true at once for
   * monitors of whole tables, because other commits wait for this check.
   */
  boolean concerns(Commit commit) {
    return where.only().isEmpty() || !of(commit.changes()).isEmpty();
  }

  /** Approximate heap bytes of this object. */
  int bytes() {
    return BYTES * (1 + where.size());
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof MonitoredTable table
            && hash == table.hash
            && name.equals(table.name)
            && differences == table.differences
            && where.equals(table.where)
            && columns.equals(table.columns)
            && select.equals(table.select));
  }

  @Override
  public int hashCode() {
    return hash;
  }
}
