package io.heddle.northbound.ovsdb.monitor;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.heddle.model.relation.Clause;
import io.heddle.model.relation.DatabaseSchema;
import io.heddle.model.relation.OvsdbError;
import io.heddle.model.relation.TableSchema;
import io.heddle.northbound.ovsdb.database.Conditions;
import io.heddle.northbound.ovsdb.json.ClauseReader;
import io.heddle.northbound.ovsdb.json.DatumReader;
import io.heddle.northbound.ovsdb.json.Json;
import io.heddle.northbound.ovsdb.json.ObjectMembers;
import io.heddle.northbound.ovsdb.json.OvsdbErrorException;
import io.heddle.northbound.ovsdb.monitor.MonitoredTable.Column;
import io.heddle.northbound.ovsdb.monitor.MonitoredTable.Select;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;

/** Reads monitor requests from JSON. */
final class MonitorReader {
  /** Makes equal tables identical, so that comparing them is fast. */
  private static final Interner<MonitoredTable> TABLES = Interners.newWeakInterner();

  private final DatabaseSchema schema;
  private final OvsdbLimits limits;
  private final ClauseReader clauses = new ClauseReader(DatumReader.withoutNames());

  MonitorReader(DatabaseSchema schema, OvsdbLimits limits) {
    this.schema = schema;
    this.limits = limits;
  }

  /**
   * @param json table names and {@code <monitor-requests>} (RFC 7047, section 4.1.5)
   * @param conditional whether "where" is allowed and updates contain differences
   */
  MonitorSpec read(JsonElement json, boolean conditional) throws OvsdbErrorException {
    if (!(json instanceof JsonObject object)) {
      throw OvsdbErrorException.syntax(json, "monitor-requests must be object");
    }
    var tables = new HashMap<String, MonitoredTable>();
    for (var member : object.entrySet()) {
      var table =
          schema
              .table(member.getKey())
              .orElseThrow(() -> OvsdbErrorException.syntax("no table named " + member.getKey()));
      tables.put(table.name(), table(table, member.getValue(), conditional));
    }
    return bounded(new MonitorSpec(tables));
  }

  private MonitoredTable table(TableSchema table, JsonElement json, boolean conditional)
      throws OvsdbErrorException {
    var columns = new LinkedHashMap<String, Column>();
    var where = new ArrayList<Clause>();
    boolean all = false;
    var select = EnumSet.noneOf(Select.class);
    for (var request : requests(json)) {
      var members = new ObjectMembers(request, "table " + table.name());
      var conditions = conditional ? members.optionalArray("where") : Optional.<JsonArray>empty();
      var names = members.optionalArray("columns");
      var when = members.optionalObject("select");
      members.finish();
      var selected = when.isPresent() ? select(table, when.get()) : EnumSet.allOf(Select.class);
      select.addAll(selected);
      var syntax = names.isPresent() ? names.get() : request;
      for (var name : names.isPresent() ? names(table, names.get()) : all(table)) {
        var column =
            new Column(table.column(name).orElseThrow(), Collections.unmodifiableSet(selected));
        if (columns.put(name, column) != null) {
          throw OvsdbErrorException.syntax(syntax, "column " + name + " mentioned more than once");
        }
      }
      var condition = clauses.clauses(table, conditions.orElseGet(JsonArray::new));
      all |= condition.isEmpty();
      where.addAll(condition);
    }
    return TABLES.intern(
        new MonitoredTable(
            table.name(),
            conditional,
            new Conditions(table, all ? List.of() : where),
            List.copyOf(columns.values()),
            select));
  }

  private static Iterable<JsonElement> requests(JsonElement json) {
    return json instanceof JsonArray array ? array : List.of(json);
  }

  private static List<String> names(TableSchema table, JsonArray json) throws OvsdbErrorException {
    var names = new ArrayList<String>();
    for (var name : json) {
      if (!Json.isString(name)) {
        throw OvsdbErrorException.syntax(json, "array of column names expected");
      }
      if (table.column(name.getAsString()).isEmpty()) {
        throw OvsdbErrorException.syntax(json, name.getAsString() + " is not a valid column name");
      }
      names.add(name.getAsString());
    }
    return names;
  }

  /**
   * Without "columns", a monitor gets all columns except the UUID, which each update contains
   * anyway.
   */
  private static List<String> all(TableSchema table) {
    return table.columns().keySet().toList().append(TableSchema.VERSION).asJava();
  }

  private static Set<Select> select(TableSchema table, JsonObject json) throws OvsdbErrorException {
    var members = new ObjectMembers(json, "table " + table.name() + " select");
    var select = EnumSet.noneOf(Select.class);
    for (var value : Select.values()) {
      if (members.bool(value.name().toLowerCase(Locale.ROOT), true)) {
        select.add(value);
      }
    }
    members.finish();
    return select;
  }

  /**
   * Replaces conditions of a monitor.
   *
   * @param json table names and {@code <monitor-cond-update-request>}s
   */
  MonitorSpec changed(MonitorSpec spec, JsonElement json) throws OvsdbErrorException {
    if (!(json instanceof JsonObject object)) {
      throw OvsdbErrorException.syntax("monitor-cond-change-requests must be object");
    }
    var tables = new HashMap<>(spec.tables());
    for (var member : object.entrySet()) {
      var name = member.getKey();
      var table =
          schema
              .table(name)
              .orElseThrow(() -> OvsdbErrorException.syntax("no table named " + name));
      var old =
          spec.table(name)
              .orElseThrow(
                  () ->
                      OvsdbErrorException.syntax("no table named " + name + " in monitor session"));
      if (!(member.getValue() instanceof JsonArray requests)) {
        throw OvsdbErrorException.syntax("table " + name + " no monitor-cond-change JSON array");
      }
      for (var request : requests) {
        var where = condition(table, request);
        if (old.differences()) {
          tables.put(name, TABLES.intern(old.meeting(where)));
        }
      }
    }
    return bounded(new MonitorSpec(tables));
  }

  private List<Clause> condition(TableSchema table, JsonElement request)
      throws OvsdbErrorException {
    var members = new ObjectMembers(request, "table " + table.name());
    var columns = members.optionalArray("columns");
    var where = members.optionalArray("where");
    members.finish();
    if (columns.isPresent()) {
      throw OvsdbErrorException.syntax(request, "changing columns is unsupported");
    }
    return clauses.clauses(table, where.orElseGet(JsonArray::new));
  }

  private MonitorSpec bounded(MonitorSpec spec) throws OvsdbErrorException {
    bound(spec, Conditions::size, "conditions", limits.conditions());
    bound(spec, Conditions::comparisons, "comparisons", limits.comparisons());
    return spec;
  }

  private static void bound(
      MonitorSpec spec, ToIntFunction<Conditions> counted, String name, int limit)
      throws OvsdbErrorException {
    int count = spec.tables().values().stream().map(MonitoredTable::where).mapToInt(counted).sum();
    if (count > limit) {
      throw OvsdbErrorException.of(
          OvsdbError.RESOURCES_EXHAUSTED,
          "%d %s exceed the limit %s of %d".formatted(count, name, name, limit));
    }
  }
}
