package io.heddle.it.scale;

import static io.heddle.northbound.ovsdb.cloud.OvnRows.row;

import com.google.common.collect.Maps;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The Open_vSwitch database of a {@link StandIn}, with the operations of RFC 7047 that Heddle uses.
 * It checks no constraints. A row has only the columns that were set; a value is a text, a number,
 * a UUID, or an unmodifiable list or map of these.
 */
final class StandInTables {
  /** The tables that lose a row with its last reference, by the column that has it. */
  private static final Map<String, String> OWNED =
      Map.of(
          "ports",
          "Port",
          "interfaces",
          "Interface",
          "controller",
          "Controller",
          "manager_options",
          "Manager");

  /** A row and its place. */
  record Entry(String table, UUID uuid, Map<String, Object> columns) {
    Object get(String column) {
      return columns.getOrDefault(column, "");
    }

    /** The elements of a set, which may be written as its only element. */
    List<?> set(String column) {
      return elements(columns.getOrDefault(column, List.of()));
    }

    Map<?, ?> map(String column) {
      return columns.get(column) instanceof Map<?, ?> map ? map : Map.of();
    }
  }

  private final Map<String, Map<UUID, Entry>> tables = new HashMap<>();

  /** The rows that have changed since the last update, as they were; without columns if new. */
  private final Map<UUID, Entry> changed = new LinkedHashMap<>();

  Collection<Entry> rows(String table) {
    return table(table).values();
  }

  Entry get(String table, Object uuid) {
    return table(table).get((UUID) uuid);
  }

  /** The rows of a table that have changed since the last update, and still exist. */
  List<Entry> changed(String table) {
    return changed.keySet().stream().map(table(table)::get).filter(Objects::nonNull).toList();
  }

  UUID insert(String table, Map<String, Object> columns) {
    var uuid = UUID.randomUUID();
    set(table, uuid, columns);
    return uuid;
  }

  /** Sets columns of a row, which is created if it is missing. */
  void set(String table, UUID uuid, Map<String, Object> columns) {
    var before = table(table).getOrDefault(uuid, new Entry(table, uuid, Map.of()));
    var all = new HashMap<>(before.columns());
    all.putAll(columns);
    if (!all.equals(before.columns()) || !table(table).containsKey(uuid)) {
      changed.putIfAbsent(uuid, before);
      table(table).put(uuid, new Entry(table, uuid, Map.copyOf(all)));
    }
  }

  private void delete(String table, Object uuid) {
    var before = table(table).remove((UUID) uuid);
    if (before != null) {
      changed.putIfAbsent(before.uuid(), before);
      before.set("interfaces").forEach(child -> delete("Interface", child));
    }
  }

  private Map<UUID, Entry> table(String name) {
    return tables.computeIfAbsent(name, n -> new LinkedHashMap<>());
  }

  /** Carries out the operations of a transaction, and returns their results. */
  JsonArray transact(List<JsonElement> operations) {
    var named = new HashMap<String, UUID>();
    var results = new JsonArray();
    operations.forEach(operation -> results.add(perform(operation.getAsJsonObject(), named)));
    return results;
  }

  private JsonObject perform(JsonObject operation, Map<String, UUID> named) {
    var op = operation.get("op").getAsString();
    if (op.equals("comment")) {
      return row();
    }
    var table = operation.get("table").getAsString();
    if (op.equals("insert")) {
      var uuid =
          named.computeIfAbsent(operation.get("uuid-name").getAsString(), n -> UUID.randomUUID());
      set(table, uuid, columns(operation, named));
      return row("uuid", uuid);
    }
    var uuid =
        (UUID) value(operation.getAsJsonArray("where").get(0).getAsJsonArray().get(2), named);
    if (get(table, uuid) == null) {
      return row("count", 0);
    }
    switch (op) {
      case "update" -> set(table, uuid, columns(operation, named));
      case "delete" -> delete(table, uuid);
      case "mutate" ->
          operation
              .getAsJsonArray("mutations")
              .forEach(m -> mutate(get(table, uuid), m.getAsJsonArray(), named));
      default -> throw new IllegalArgumentException("the operation " + op);
    }
    return row("count", 1);
  }

  private void mutate(Entry entry, JsonArray mutation, Map<String, UUID> named) {
    var column = mutation.get(0).getAsString();
    var how = mutation.get(1).getAsString();
    var argument = value(mutation.get(2), named);
    Object result;
    if (how.equals("+=")) {
      result = (Long) entry.get(column) + (Long) argument;
    } else if (argument instanceof Map<?, ?> || entry.get(column) instanceof Map<?, ?>) {
      var map = new HashMap<Object, Object>(entry.map(column));
      if (argument instanceof Map<?, ?> more) {
        more.forEach(map::putIfAbsent);
      } else {
        elements(argument).forEach(map::remove);
      }
      result = Map.copyOf(map);
    } else if (how.equals("insert")) {
      result = Stream.concat(entry.set(column).stream(), elements(argument).stream()).toList();
    } else {
      result = entry.set(column).stream().filter(one -> !elements(argument).contains(one)).toList();
      if (OWNED.containsKey(column)) {
        elements(argument).forEach(child -> delete(OWNED.get(column), child));
      }
    }
    set(entry.table(), entry.uuid(), Map.of(column, result));
  }

  private static List<?> elements(Object value) {
    return value instanceof List<?> list ? list : List.of(value);
  }

  private static Map<String, Object> columns(JsonObject operation, Map<String, UUID> named) {
    var columns = new HashMap<String, Object>();
    operation
        .getAsJsonObject("row")
        .asMap()
        .forEach((name, json) -> columns.put(name.intern(), value(json, named)));
    return columns;
  }

  /** Texts are shared, because all hosts have nearly the same tunnels. */
  private static Object value(JsonElement json, Map<String, UUID> named) {
    if (json instanceof JsonPrimitive atom) {
      return atom.isNumber() ? (Object) atom.getAsLong() : atom.getAsString().intern();
    }
    var content = json.getAsJsonArray().get(1);
    return switch (json.getAsJsonArray().get(0).getAsString()) {
      case "uuid" -> UUID.fromString(content.getAsString());
      case "named-uuid" -> named.computeIfAbsent(content.getAsString(), n -> UUID.randomUUID());
      case "set" ->
          content.getAsJsonArray().asList().stream().map(one -> value(one, named)).toList();
      default ->
          content.getAsJsonArray().asList().stream()
              .map(JsonElement::getAsJsonArray)
              .collect(
                  Collectors.toUnmodifiableMap(
                      pair -> value(pair.get(0), named), pair -> value(pair.get(1), named)));
    };
  }

  /** All rows of some tables, as the answer to a monitor. */
  JsonObject contents(Set<String> names) {
    var contents = new JsonObject();
    names.forEach(
        name -> rows(name).forEach(one -> place(contents, one).add("new", json(one.columns()))));
    return contents;
  }

  /** Returns the changes since the last call, as an update of a monitor. */
  JsonObject update() {
    var update = new JsonObject();
    for (var before : changed.values()) {
      var now = Optional.ofNullable(get(before.table(), before.uuid())).map(Entry::columns);
      var old =
          Maps.filterEntries(
              before.columns(),
              c -> now.isEmpty() || !c.getValue().equals(now.get().get(c.getKey())));
      now.ifPresent(columns -> place(update, before).add("new", json(columns)));
      if (!old.isEmpty()) {
        place(update, before).add("old", json(old));
      }
    }
    changed.clear();
    return update;
  }

  private static JsonObject place(JsonObject update, Entry entry) {
    var table =
        update.asMap().computeIfAbsent(entry.table(), t -> new JsonObject()).getAsJsonObject();
    return table
        .asMap()
        .computeIfAbsent(entry.uuid().toString(), u -> new JsonObject())
        .getAsJsonObject();
  }

  private static JsonObject json(Map<String, Object> columns) {
    return row(
        columns.entrySet().stream().flatMap(c -> Stream.of(c.getKey(), c.getValue())).toArray());
  }
}
