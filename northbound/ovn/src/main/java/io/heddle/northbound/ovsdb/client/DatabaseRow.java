package io.heddle.northbound.ovsdb.client;

import io.heddle.model.relation.Atom;
import io.heddle.model.relation.ColumnValues;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.TableSchema;
import io.vavr.collection.Map;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;

/**
 * A row of another server's database. Columns that its schema lacks are empty, so that one reader
 * fits all versions.
 *
 * @param values may lack columns with their default value
 */
public record DatabaseRow(TableSchema table, UUID uuid, Map<String, Datum> values)
    implements ColumnValues {
  @Override
  public Datum get(String column) {
    return values.getOrElse(
        column, table.column(column).map(c -> c.type().initial()).orElse(Datum.Atoms.EMPTY));
  }

  /** Returns references in the order of ovsdb-server. */
  public List<UUID> sortedReferences(String column) {
    return references(column).stream().sorted(Comparator.comparing(Atom::of)).toList();
  }
}
