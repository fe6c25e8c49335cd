package io.heddle.northbound.ovsdb.client;

import io.heddle.model.relation.ColumnSchema;
import java.util.List;

/**
 * The part of a table that a client needs.
 *
 * @param columns empty for all
 * @param key the columns by which {@link DatabaseRows#find} finds a row; empty for none
 * @param where a server sends only rows that meet one of these conditions, as JSON
 */
public record TableChoice(List<String> columns, List<String> key, String where) {
  /** All rows with all columns. */
  public static final TableChoice ALL = of();

  public static TableChoice of(String... columns) {
    return new TableChoice(List.of(columns), List.of(), "[true]");
  }

  public TableChoice by(String... columnsOfKey) {
    return new TableChoice(columns, List.of(columnsOfKey), where);
  }

  public TableChoice where(String conditions) {
    return new TableChoice(columns, key, conditions);
  }

  /** Leaves out ephemeral columns, which describe the server. */
  boolean includes(ColumnSchema column) {
    return columns.isEmpty() ? !column.ephemeral() : columns.contains(column.name());
  }
}
