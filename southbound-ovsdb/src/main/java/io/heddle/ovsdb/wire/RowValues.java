package io.heddle.ovsdb.wire;

import io.heddle.model.relation.ColumnValues;
import io.heddle.model.relation.Datum;
import java.util.HashMap;
import java.util.Map;

/** The columns of a host's row by name: all that are monitored, or those that an edit sets. */
public record RowValues(Map<String, Datum> columns) implements ColumnValues {
  public RowValues {
    columns = Map.copyOf(columns);
  }

  public static RowValues of() {
    return new RowValues(Map.of());
  }

  /**
   * Returns a copy with one more value.
   *
   * @param value a {@link Datum}; or a String, Long, Double, Boolean or UUID, or a Set or Map of
   *     these
   */
  public RowValues with(String column, Object value) {
    var more = new HashMap<>(columns);
    more.put(column, value instanceof Datum datum ? datum : OvsdbValues.datum(value));
    return new RowValues(more);
  }

  @Override
  public Datum get(String column) {
    return columns.getOrDefault(column, Datum.Atoms.EMPTY);
  }
}
