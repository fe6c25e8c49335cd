package io.heddle.ovsdb.wire;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.MapMaker;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.opendaylight.ovsdb.lib.message.TableUpdate.RowUpdate;
import org.opendaylight.ovsdb.lib.notation.Column;
import org.opendaylight.ovsdb.lib.notation.Row;
import org.opendaylight.ovsdb.lib.schema.DatabaseSchema;
import org.opendaylight.ovsdb.lib.schema.GenericTableSchema;

/** Converts the rows that the ovsdb library has read to Heddle's values. */
final class OvsdbValues {
  /** The schemas that connections use, by the hash of their text. */
  private static final Map<HashCode, DatabaseSchema> SCHEMAS =
      new MapMaker().weakValues().makeMap();

  private OvsdbValues() {}

  /** Hosts with the same version of Open vSwitch share the result. */
  static DatabaseSchema schema(String name, JsonNode json) {
    var hash = Hashing.sha256().hashString(name + json, StandardCharsets.UTF_8);
    synchronized (SCHEMAS) {
      return SCHEMAS.computeIfAbsent(
          hash, absent -> DatabaseSchema.fromJson(name, json).withInternallyGeneratedColumns());
    }
  }

  static TableChanges changes(DatabaseSchema schema, JsonNode updates) {
    try {
      var tables = new HashMap<String, Map<UUID, Optional<RowValues>>>();
      updates
          .properties()
          .forEach(
              table -> {
                if (schema.hasTable(table.getKey())) {
                  tables.put(table.getKey(), rows(table(schema, table.getKey()), table.getValue()));
                }
              });
      return new TableChanges(tables);
    } catch (RuntimeException e) {
      throw new MalformedMessageException("an update does not follow the schema", e);
    }
  }

  private static Map<UUID, Optional<RowValues>> rows(GenericTableSchema table, JsonNode updates) {
    var rows = new LinkedHashMap<UUID, Optional<RowValues>>();
    for (RowUpdate<GenericTableSchema> row : table.updatesFromJson(updates).getRows().values()) {
      rows.put(
          UUID.fromString(row.getUuid().toString()),
          Optional.ofNullable(row.getNew()).map(OvsdbValues::values));
    }
    return rows;
  }

  private static RowValues values(Row<GenericTableSchema> row) {
    var values = new HashMap<String, Datum>();
    for (Column<GenericTableSchema, ?> column : row.getColumns()) {
      values.put(column.getSchema().getName(), datum(column.getData()));
    }
    return new RowValues(values);
  }

  /** Converts a value of the library, or a plain one as for {@link RowValues#with}. */
  static Datum datum(Object value) {
    if (value instanceof Map<?, ?> map) {
      Datum pairs = Datum.Pairs.EMPTY;
      for (var entry : map.entrySet()) {
        pairs = pairs.with(atom(entry.getKey()), atom(entry.getValue()));
      }
      return pairs;
    }
    if (!(value instanceof Set<?> set)) {
      return Datum.of(atom(value));
    }
    Datum atoms = Datum.Atoms.EMPTY;
    var ids = new ArrayList<UUID>();
    for (var element : set) {
      var atom = atom(element);
      if (atom instanceof Atom.Id id) {
        ids.add(id.value());
      } else {
        atoms = atoms.with(atom);
      }
    }
    return ids.isEmpty() ? atoms : new Datum.Ids(Set.copyOf(ids));
  }

  private static Atom atom(Object value) {
    if (value instanceof String text) {
      return Atom.of(text);
    } else if (value instanceof Long whole) {
      return new Atom.Whole(whole);
    } else if (value instanceof org.opendaylight.ovsdb.lib.notation.UUID uuid) {
      return Atom.of(UUID.fromString(uuid.toString()));
    } else if (value instanceof UUID uuid) {
      return Atom.of(uuid);
    } else if (value instanceof Boolean truth) {
      return new Atom.Truth(truth);
    } else if (value instanceof Double real) {
      return new Atom.Real(real);
    }
    throw new IllegalArgumentException("a column has no value of its type");
  }

  /** Returns the requested columns that exist in the schema. */
  static Set<String> known(DatabaseSchema schema, String table, Set<String> wanted) {
    return wanted.stream().filter(table(schema, table)::hasColumn).collect(Collectors.toSet());
  }

  static GenericTableSchema table(DatabaseSchema schema, String name) {
    return (GenericTableSchema) (Object) schema.table(name, GenericTableSchema.class);
  }
}
