package io.heddle.northbound.migration;

import io.heddle.model.ovn.OvnDatabase;
import io.heddle.model.ovn.northbound.OvnColumn;
import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.BaseType;
import io.heddle.model.relation.ColumnSchema;
import io.heddle.model.relation.ColumnType;
import io.heddle.model.relation.DatabaseSchema;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Interpreter;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OvsdbError;
import io.heddle.model.relation.OvsdbRow;
import io.heddle.model.relation.Tables;
import io.heddle.model.relation.UuidSets;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.migration.follower.OvnNetwork;
import io.heddle.northbound.migration.follower.Target;
import io.heddle.northbound.ovsdb.client.DatabaseFile;
import io.heddle.northbound.ovsdb.json.Json;
import io.heddle.northbound.ovsdb.json.SchemaReader;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import io.heddle.v1.Acl;
import io.heddle.v1.DomainSet;
import io.heddle.v1.Format;
import io.heddle.v1.Guard;
import java.io.IOException;
import java.io.StringReader;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Converts Heddle's rows to a database with the schema of any version of OVN. It leaves out what
 * the schema has no place for, and the whole row if that would mean something else then.
 */
public final class DatabaseExport {
  /**
   * @param data a standalone database file
   * @param leftOut the most severe first
   */
  public record Exported(byte[] data, List<Problem> leftOut) {}

  /**
   * Columns without which packets pass that should not. The same holds for rows of their tables.
   */
  private static final Map<String, Set<String>> PROTECTING =
      Map.of("ACL", Set.of("tier", "network_function_group"), "Logical_Router_Policy", Set.of());

  /** Keys of options and other_config that no version of OVN knows, by table. */
  private static final Map<String, Set<String>> OWN_KEYS =
      Map.of(
          "NB_Global", Set.of("encapsulation"),
          "Logical_Switch", Set.of("subnet_pool", "subnet_length"),
          "Logical_Switch_Port",
              Set.of(
                  "interface",
                  "direct_router",
                  "vlan_tag",
                  "vlan_trunks",
                  "drop_router_advertisements"),
          "Logical_Router", Set.of("transport", "subnet_pool", "subnet_length"));

  private record Place(String table, UUID uuid) {}

  private final Snapshot snapshot;
  private final DatabaseSchema schema;
  private final Interpreter interpreter;
  private final Map<Place, Map<String, Datum>> rows = new LinkedHashMap<>();
  private final Findings leftOut = new Findings();

  private DatabaseExport(Snapshot snapshot, DatabaseSchema schema) {
    this.snapshot = snapshot;
    this.schema = schema;
    this.interpreter = new Interpreter(schema);
  }

  /**
   * @param schemaText the schema of OVN_Northbound as JSON
   */
  public static Exported of(Snapshot snapshot, String schemaText) throws MigrationException {
    try {
      var json = Json.read(new StringReader(schemaText), OvsdbLimits.DEFAULT);
      var schema = SchemaReader.read(json);
      if (!schema.name().equals(OvnNetwork.NORTHBOUND)) {
        throw new MigrationException(
            "the schema is that of " + schema.name() + ", not of OVN_Northbound");
      }
      var export = new DatabaseExport(snapshot, schema);
      var comment = "exported from revision " + snapshot.revision() + " of Heddle";
      return new Exported(
          DatabaseFile.write(json, export.convert(), comment), export.leftOut.list());
    } catch (IOException e) {
      throw new MigrationException("the schema cannot be read: " + e.getMessage(), e);
    }
  }

  private List<Operation.Insert> convert() throws MigrationException {
    var tables = OvnDatabase.NORTHBOUND.tables(snapshot);
    for (var table : OvnSchema.database().tables().keySet()) {
      tables.rows(table).forEach(row -> convert(new Place(table, row.uuid()), row));
    }
    for (var kind : Schema.rows().kinds()) {
      if (!kind.observed() && !kind.options().getSouthbound() && OvnSchema.of(kind).isEmpty()) {
        for (var row : snapshot.rows(kind.type()).values()) {
          leftOut.add(
              protects(row) ? Impact.SECURITY : Impact.DEGRADED,
              kind.name(),
              row.name(),
              "the row is left out: only Heddle has such rows");
        }
      }
    }
    int count;
    do {
      count = rows.size();
      List.copyOf(rows.keySet()).forEach(this::removeMissingReferences);
    } while (rows.size() < count);
    // OVN's database drops the rows to which no other refers any more.
    var execution = interpreter.execute(Tables.EMPTY, List.copyOf(inserts()));
    var refusal = Target.reason(new Outcome.Executed(0, execution.results()));
    if (refusal.isPresent()) {
      throw new MigrationException("the schema does not accept the rows: " + refusal.get());
    }
    var orphans = new LinkedHashSet<>(rows.keySet());
    execution.changes().forEach(change -> orphans.remove(new Place(change.table(), change.uuid())));
    orphans.forEach(place -> drop(place, "it belongs to a row that is left out"));
    return inserts();
  }

  /** OVN ignores an ACL that names a missing set, which opens what that ACL denies. */
  private boolean protects(Row own) {
    if (!(own.value() instanceof DomainSet)) {
      return own.value() instanceof Guard;
    }
    var use = Pattern.compile("\\$" + Pattern.quote(own.name()) + "(?![\\w.])");
    return snapshot
        .values(Acl.class)
        .anyMatch(
            acl -> !acl.getAction().startsWith("allow") && use.matcher(acl.getMatch()).find());
  }

  private List<Operation.Insert> inserts() {
    return rows.entrySet().stream()
        .map(
            row ->
                new Operation.Insert(
                    row.getKey().table(),
                    row.getKey().uuid(),
                    io.vavr.collection.TreeMap.ofAll(row.getValue())))
        .toList();
  }

  private void convert(Place place, OvsdbRow row) {
    if (schema.table(place.table()).isEmpty()) {
      drop(place, "this OVN has no table " + place.table());
      return;
    }
    var values = new HashMap<String, Datum>();
    var losses = new TreeMap<String, String>();
    for (var column : OvnSchema.table(place.table()).columns().values()) {
      var name = column.schema().name();
      var own =
          column instanceof OvnColumn.Own o ? Optional.of(o.column()) : Optional.<Column>empty();
      if (column.schema().ephemeral() || own.filter(Column::observed).isPresent()) {
        continue;
      }
      var value = row.get(name);
      var loss = convert(place.table(), column.schema(), value, values);
      if (loss.isPresent() && (isDecisive(own) || lacksNeeded(place.table(), name, values))) {
        drop(place, name + ": " + loss.get());
        return;
      }
      loss.ifPresent(why -> losses.put(name, why));
    }
    rows.put(place, values);
    losses.forEach((column, why) -> lose(place, column, why));
    for (var key : OWN_KEYS.getOrDefault(place.table(), Set.of())) {
      for (var column : List.of("options", "other_config")) {
        if (values.getOrDefault(column, Datum.Pairs.EMPTY).containsKey(Atom.of(key))) {
          var impact = key.startsWith("vlan_") ? Impact.SECURITY : Impact.DEGRADED;
          note(place, impact, column + ":" + key + " has no effect in OVN");
        }
      }
    }
  }

  /** Adds as much of a value as the schema accepts, and returns the reason if that is not all. */
  private Optional<String> convert(
      String table, ColumnSchema column, Datum value, Map<String, Datum> into) {
    var target = type(table, column.name());
    if (target.isEmpty()) {
      return Optional.of("this OVN has no such column")
          .filter(why -> !value.equals(column.type().initial()));
    }
    var objection = objection(table, column.name(), value);
    var kept = value;
    if (objection.isPresent()) {
      for (var key : value.keys()) {
        var empty = column.type().empty();
        var single = value.value(key).map(v -> empty.with(key, v)).orElseGet(() -> empty.with(key));
        kept = objection(table, column.name(), single).isPresent() ? kept.without(key) : kept;
      }
    }
    if (!kept.isEmpty()) {
      into.put(column.name(), kept);
    }
    return objection;
  }

  private Optional<String> objection(String table, String column, Datum value) {
    var update =
        new Operation.Update(table, List.of(), io.vavr.collection.HashMap.of(column, value));
    return interpreter.objection(update).map(OvsdbError::details);
  }

  private static boolean isDecisive(Optional<Column> column) {
    return column.filter(c -> c.decisive() || c.format() == Format.MATCH).isPresent();
  }

  private boolean lacksNeeded(String table, String column, Map<String, Datum> values) {
    return !values.containsKey(column)
        && type(table, column).filter(type -> type.min() > 0).isPresent();
  }

  private Optional<ColumnType> type(String table, String column) {
    return schema.table(table).flatMap(t -> t.column(column)).map(ColumnSchema::type);
  }

  /** The missing rows have been named already. */
  private void removeMissingReferences(Place place) {
    var values = rows.get(place);
    for (var column : List.copyOf(values.keySet())) {
      var reference = type(place.table(), column).flatMap(type -> BaseType.reference(type.key()));
      if (reference.isEmpty()) {
        continue;
      }
      var kept =
          ((Datum.Ids) values.get(column))
              .ids().stream()
                  .filter(uuid -> rows.containsKey(new Place(reference.get().table(), uuid)))
                  .toList();
      values.compute(column, (c, old) -> kept.isEmpty() ? null : new Datum.Ids(UuidSets.of(kept)));
      if (lacksNeeded(place.table(), column, values)) {
        drop(place, column + ": it needs a row that is left out");
        return;
      }
    }
  }

  private void drop(Place place, String why) {
    rows.remove(place);
    var impact = PROTECTING.containsKey(place.table()) ? Impact.SECURITY : Impact.FAILURE;
    note(place, impact, "the row is left out: " + why);
  }

  private void lose(Place place, String column, String why) {
    boolean protects = PROTECTING.getOrDefault(place.table(), Set.of()).contains(column);
    note(place, protects ? Impact.SECURITY : Impact.DEGRADED, column + " is left out: " + why);
  }

  private void note(Place place, Impact impact, String message) {
    var kind = OvnSchema.table(place.table()).kind();
    leftOut.add(
        impact, kind.name(), snapshot.row(kind, place.uuid()).orElseThrow().name(), message);
  }
}
