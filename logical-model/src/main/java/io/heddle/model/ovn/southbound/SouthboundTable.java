package io.heddle.model.ovn.southbound;

import io.heddle.model.relation.ColumnSchema;
import io.heddle.model.relation.ColumnType;
import io.heddle.model.relation.TableSchema;
import io.vavr.collection.TreeMap;
import java.util.ArrayList;
import java.util.List;

/** Builds one table of {@link SouthboundSchema} for OVN 26.03 and OVN 23.03. */
final class SouthboundTable {
  enum Release {
    OVN_23_03,
    OVN_26_03
  }

  private record Column(ColumnSchema schema, List<Release> releases) {}

  private final String name;
  private final boolean root;
  private final Release since;
  private final List<Column> columns = new ArrayList<>();
  private final List<List<String>> indexes = new ArrayList<>();
  private long most = ColumnType.UNLIMITED;

  /**
   * Creates a table without columns.
   *
   * @param since the first release with the table
   */
  SouthboundTable(String name, boolean root, Release since) {
    this.name = name;
    this.root = root;
    this.since = since;
  }

  SouthboundTable column(String column, ColumnType type) {
    return column(column, type, false, Release.values());
  }

  /** Adds a column whose type changed in OVN 26.03. */
  SouthboundTable column(String column, ColumnType type, ColumnType former) {
    return newer(column, type).column(column, former, false, Release.OVN_23_03);
  }

  /** Adds a column that OVN 26.03 has and OVN 23.03 lacks. */
  SouthboundTable newer(String column, ColumnType type) {
    return column(column, type, false, Release.OVN_26_03);
  }

  /** Adds an ephemeral column, which may be lost in a restart. */
  SouthboundTable passing(String column, ColumnType type) {
    return column(column, type, true, Release.values());
  }

  private SouthboundTable column(
      String column, ColumnType type, boolean ephemeral, Release... releases) {
    columns.add(new Column(new ColumnSchema(column, type, ephemeral, true), List.of(releases)));
    return this;
  }

  SouthboundTable index(String... together) {
    indexes.add(List.of(together));
    return this;
  }

  /** Limits the table to one row. */
  SouthboundTable single() {
    most = 1;
    return this;
  }

  boolean isKnown(Release release) {
    return since.compareTo(release) <= 0;
  }

  TableSchema schema(Release release) {
    var known =
        columns.stream().filter(column -> column.releases().contains(release)).map(Column::schema);
    return new TableSchema(
        name, TreeMap.ofAll(known, ColumnSchema::name, column -> column), most, root, indexes);
  }
}
