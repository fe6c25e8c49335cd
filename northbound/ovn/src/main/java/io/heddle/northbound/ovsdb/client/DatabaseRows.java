package io.heddle.northbound.ovsdb.client;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.ColumnType;
import io.heddle.model.relation.DatabaseSchema;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.TableSchema;
import io.heddle.northbound.ovsdb.json.DatumReader;
import io.heddle.northbound.ovsdb.json.Json;
import io.heddle.northbound.ovsdb.json.OvsdbErrorException;
import io.heddle.northbound.ovsdb.json.SchemaReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A copy of rows of another server's database. Not thread-safe. */
public final class DatabaseRows {
  /** Chooses what to copy of a table, by its name; empty for nothing. */
  public interface Choice extends Function<String, Optional<TableChoice>> {}

  /** The change of a row; at least one side is present. */
  public record Changed(
      String table, UUID uuid, Optional<DatabaseRow> before, Optional<DatabaseRow> after) {
    public Stream<DatabaseRow> sides() {
      return Stream.concat(before.stream(), after.stream());
    }

    /** Returns whether the row is new or deleted, or one of these columns has changed. */
    public boolean touches(String... columns) {
      return before.isEmpty()
          || after.isEmpty()
          || Stream.of(columns).anyMatch(c -> !before.get().get(c).equals(after.get().get(c)));
    }
  }

  private record Table(
      TableSchema schema,
      TableChoice choice,
      Map<UUID, DatabaseRow> rows,
      Map<List<String>, DatabaseRow> byKey) {}

  private final DatabaseSchema schema;
  private final String schemaText;
  private final Map<String, Table> tables = new LinkedHashMap<>();

  /**
   * Creates a database without rows.
   *
   * @throws IOException if the JSON is no schema
   */
  DatabaseRows(JsonElement json, Choice choice) throws IOException {
    this(SchemaReader.read(json), Json.text(json), choice);
  }

  private DatabaseRows(DatabaseSchema schema, String schemaText, Choice choice) {
    this.schemaText = schemaText;
    this.schema = schema;
    for (var table : schema.tables().values()) {
      choice
          .apply(table.name())
          .map(chosen -> new Table(table, chosen, new LinkedHashMap<>(), new HashMap<>()))
          .ifPresent(empty -> tables.put(table.name(), empty));
    }
  }

  /** Returns a database without tables. */
  public static DatabaseRows none() {
    var schema = new DatabaseSchema("", "", io.vavr.collection.TreeMap.empty());
    return new DatabaseRows(schema, "", table -> Optional.empty());
  }

  /** Returns the schema as the server has it, as JSON. */
  public String schemaText() {
    return schemaText;
  }

  public DatabaseSchema schema() {
    return schema;
  }

  public Collection<DatabaseRow> rows(String table) {
    return table(table).map(found -> found.rows().values()).orElse(List.of());
  }

  public Optional<DatabaseRow> row(String table, UUID uuid) {
    return table(table).map(found -> found.rows().get(uuid));
  }

  /** Finds a row by the values of {@link TableChoice#key}. */
  public Optional<DatabaseRow> find(String table, List<String> key) {
    return table(table).map(found -> found.byKey().get(key));
  }

  public Optional<DatabaseRow> find(String table, String key) {
    return find(table, List.of(key));
  }

  /** Returns the values by which {@link #find} finds a row. */
  public List<String> key(DatabaseRow row) {
    return tables.get(row.table().name()).choice().key().stream()
        .map(column -> row.get(column).only().map(DatabaseRows::text).orElse(""))
        .toList();
  }

  private static String text(Atom atom) {
    return atom instanceof Atom.Text text
        ? text.value()
        : String.valueOf(((Atom.Whole) atom).value());
  }

  private Optional<Table> table(String name) {
    return Optional.ofNullable(tables.get(name));
  }

  /** Returns the requests of "monitor_cond" for the chosen rows. */
  JsonObject monitorRequests() {
    var requests = new JsonObject();
    tables.forEach(
        (name, table) -> {
          var columns = new JsonArray();
          var chosen = table.schema().columns().values().filter(table.choice()::includes);
          chosen.forEach(column -> columns.add(column.name()));
          var request = new JsonObject();
          request.add("columns", columns);
          request.add("where", JsonParser.parseString(table.choice().where()));
          requests.add(name, request);
        });
    return requests;
  }

  /** Applies {@code <table-updates2>} of ovsdb-server(7). */
  List<Changed> update(JsonObject updates) throws IOException {
    return apply(
        updates, true, row -> row.getAsJsonObject().entrySet().iterator().next().getValue());
  }

  /** Applies a transaction of a database file (ovsdb(5)). */
  void replay(JsonObject transaction) throws IOException {
    boolean differences = transaction.has("_is_diff") && transaction.get("_is_diff").getAsBoolean();
    apply(transaction, differences, row -> row);
  }

  /** Takes the rows from before a conversion to this schema. */
  void keep(DatabaseRows old) {
    for (var table : tables.values()) {
      for (var row : old.rows(table.schema().name())) {
        var values = row.values().filterKeys(table.schema().columns()::containsKey);
        var kept = new DatabaseRow(table.schema(), row.uuid(), values);
        table.rows().put(row.uuid(), kept);
        table.byKey().put(key(kept), kept);
      }
    }
  }

  /**
   * @param differences whether sets and maps of existing rows are given by what has changed
   * @param columns returns the columns in the update of a row; JSON's null if the row is deleted
   */
  private List<Changed> apply(
      JsonObject updates, boolean differences, UnaryOperator<JsonElement> columns)
      throws IOException {
    var changes = new ArrayList<Changed>();
    try {
      for (var table : tables.values()) {
        var name = table.schema().name();
        var rows = updates.has(name) ? updates.getAsJsonObject(name) : new JsonObject();
        for (var row : rows.entrySet()) {
          changes.add(
              apply(
                  table,
                  UUID.fromString(row.getKey()),
                  columns.apply(row.getValue()),
                  differences));
        }
      }
    } catch (OvsdbErrorException | RuntimeException e) {
      throw new IOException("its rows do not fit its schema: " + e.getMessage(), e);
    }
    return changes;
  }

  private Changed apply(Table table, UUID uuid, JsonElement json, boolean differences)
      throws OvsdbErrorException {
    var before = Optional.ofNullable(table.rows().get(uuid));
    var after = Optional.<DatabaseRow>empty();
    if (json.isJsonNull()) {
      table.rows().remove(uuid);
    } else {
      var values = before.map(DatabaseRow::values).orElse(io.vavr.collection.HashMap.empty());
      for (var given : json.getAsJsonObject().entrySet()) {
        var column = table.schema().column(given.getKey()).filter(table.choice()::includes);
        if (column.isPresent()) {
          var old = before.filter(row -> differences).map(row -> row.get(given.getKey()));
          values =
              values.put(column.get().name(), read(column.get().type(), old, given.getValue()));
        }
      }
      after = Optional.of(new DatabaseRow(table.schema(), uuid, values));
      table.rows().put(uuid, after.get());
    }
    if (!table.choice().key().isEmpty()) {
      // Another row of the same transaction may have taken the key.
      before.ifPresent(row -> table.byKey().remove(key(row), row));
      after.ifPresent(row -> table.byKey().put(key(row), row));
    }
    return new Changed(table.schema().name(), uuid, before, after);
  }

  /**
   * @param old present if the value is a difference to it
   */
  private static Datum read(ColumnType type, Optional<Datum> old, JsonElement json)
      throws OvsdbErrorException {
    var unlimited = new ColumnType(type.key(), type.value(), 0, ColumnType.UNLIMITED);
    var given = DatumReader.withoutNames().read(unlimited, json);
    if (old.isEmpty() || type.max() == 1) {
      return given;
    }
    var datum = old.get();
    for (var key : given.keys()) {
      if (given.agrees(datum, key)) {
        datum = datum.without(key);
      } else {
        datum = type.isMap() ? datum.with(key, given.value(key).orElseThrow()) : datum.with(key);
      }
    }
    return datum;
  }
}
