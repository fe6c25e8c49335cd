package io.heddle.model.ovn.northbound;

import io.heddle.model.relation.TableSchema;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import java.util.List;
import java.util.Map;

/**
 * OVN_Northbound's view of a kind of row as a table.
 *
 * @param owners the fields with references to parents, which have columns with these rows
 */
public record OvnTable(
    Kind kind,
    TableSchema schema,
    Map<String, OvnColumn> columns,
    List<OvnColumn.Own> own,
    List<OvnColumn.Children> children,
    List<Column> owners) {
  OvnTable(Kind kind, TableSchema schema, Map<String, OvnColumn> columns) {
    this(
        kind,
        schema,
        columns,
        only(OvnColumn.Own.class, columns),
        only(OvnColumn.Children.class, columns),
        kind.columns().stream().filter(c -> c.owner().isPresent()).toList());
  }

  private static <T extends OvnColumn> List<T> only(Class<T> sort, Map<String, OvnColumn> columns) {
    return columns.values().stream().filter(sort::isInstance).map(sort::cast).toList();
  }

  public String name() {
    return schema.name();
  }

  OvnRow row(Snapshot snapshot, Row row) {
    return new OvnRow(this, row, snapshot);
  }

  OvnColumn column(String name) {
    var column = columns.get(name);
    if (column == null) {
      throw new IllegalArgumentException("no column " + name + " in " + name());
    }
    return column;
  }
}
