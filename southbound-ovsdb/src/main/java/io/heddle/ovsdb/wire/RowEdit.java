package io.heddle.ovsdb.wire;

import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * One operation of an OVSDB transaction (RFC 7047 section 5.2). Values have the types of {@link
 * RowValues}; a {@link NewRow} may replace a UUID. Columns that the host's schema lacks are left
 * out.
 */
public sealed interface RowEdit {
  /** Refers to the row that an {@link Insert} of the same transaction creates. */
  record NewRow(String id) {}

  record Insert(String table, NewRow id, RowValues values) implements RowEdit {}

  record Update(String table, UUID row, RowValues values) implements RowEdit {}

  /** Adds elements to a set column. */
  record Include(String table, UUID row, String column, Set<?> elements) implements RowEdit {}

  /** Adds entries to a map column. Existing keys keep their values. */
  record Put(String table, UUID row, String column, Map<?, ?> entries) implements RowEdit {}

  /** Removes elements from a set column, or entries by key from a map column. */
  record Exclude(String table, UUID row, String column, Set<?> elements) implements RowEdit {}

  /** Adds 1 to an integer column. */
  record Increment(String table, UUID row, String column) implements RowEdit {}

  /** Deletes a row of a table whose rows stay without references. */
  record Delete(String table, UUID row) implements RowEdit {}

  /** Comment for the log of the host's database. */
  record Remark(String text) implements RowEdit {}
}
