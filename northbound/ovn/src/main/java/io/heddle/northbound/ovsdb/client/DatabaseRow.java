package io.heddle.northbound.ovsdb.client;

import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.TableSchema;
import io.vavr.collection.Map;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A row of another server's database. Columns that its schema lacks are empty, so that one reader
 * fits all versions.
 *
 * @param values may lack columns with their default value
 */
public record DatabaseRow(TableSchema table, UUID uuid, Map<String, Datum> values) {
  public Datum get(String column) {
    return values.getOrElse(
        column, table.column(column).map(c -> c.type().initial()).orElse(Datum.Atoms.EMPTY));
  }

  /** Returns a string; empty if an optional one is not set. */
  public String text(String column) {
    return get(column).only().map(DatabaseRow::text).orElse("");
  }

  private static String text(Atom atom) {
    return ((Atom.Text) atom).value();
  }

  /** Returns an integer; 0 if an optional one is not set. */
  public long number(String column) {
    return get(column).only().map(atom -> ((Atom.Whole) atom).value()).orElse(0L);
  }

  public boolean isTrue(String column) {
    return get(column).containsKey(Atom.of(true));
  }

  /** Returns the value of a key in a map of strings; empty if there is no such key. */
  public String entry(String column, String key) {
    return get(column).value(Atom.of(key)).map(DatabaseRow::text).orElse("");
  }

  public java.util.Map<String, String> entries(String column) {
    var entries = new java.util.TreeMap<String, String>();
    get(column).keys().forEach(key -> entries.put(text(key), entry(column, text(key))));
    return entries;
  }

  public List<UUID> references(String column) {
    return get(column).keys().stream().map(atom -> ((Atom.Id) atom).value()).toList();
  }

  public Optional<UUID> reference(String column) {
    return references(column).stream().findFirst();
  }
}
