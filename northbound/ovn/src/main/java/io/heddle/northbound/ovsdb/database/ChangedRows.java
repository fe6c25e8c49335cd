package io.heddle.northbound.ovsdb.database;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.RowChange;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The changed rows of a database, each row once. They are indexed by column value, because many
 * clients monitor a single row each: changes of other rows cost such clients almost nothing.
 */
public final class ChangedRows {
  private record Column(String table, String name) {}

  private final Map<String, List<RowChange>> tables;
  private final Map<Column, ListMultimap<Atom, RowChange>> indexes = new ConcurrentHashMap<>();

  public ChangedRows(List<RowChange> all) {
    this.tables = all.stream().collect(Collectors.groupingBy(RowChange::table));
  }

  /** The names of the tables with changes. */
  public Set<String> tables() {
    return tables.keySet();
  }

  public List<RowChange> of(String table) {
    return tables.getOrDefault(table, List.of());
  }

  /** The changes of rows whose column contains, or contained, exactly this value. */
  public List<RowChange> of(String table, String column, Atom value) {
    return tables.containsKey(table)
        ? indexes.computeIfAbsent(new Column(table, column), this::index).get(value)
        : List.of();
  }

  /** Uses a tree, not a hash table, because clients could choose strings with equal hash codes. */
  private ListMultimap<Atom, RowChange> index(Column column) {
    ListMultimap<Atom, RowChange> index = MultimapBuilder.treeKeys().arrayListValues().build();
    for (var change : of(column.table())) {
      Stream.concat(change.before().stream(), change.after().stream())
          .flatMap(row -> Conditions.only(row.get(column.name())).stream())
          .distinct()
          .forEach(value -> index.put(value, change));
    }
    return index;
  }
}
