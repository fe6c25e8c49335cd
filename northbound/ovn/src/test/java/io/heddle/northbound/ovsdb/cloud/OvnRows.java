package io.heddle.northbound.ovsdb.cloud;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/** Writes operations on OVN_Northbound. Each row has a key, from which its UUID follows. */
public final class OvnRows {
  private OvnRows() {}

  /** The UUID of the row with this key. */
  public static UUID id(String key) {
    return UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * @param columns names and values in turn; a value is a text, a number, a UUID, a list or a map
   */
  public static JsonObject insert(String table, String key, Object... columns) {
    var operation = operation("insert", table);
    operation.addProperty("uuid", id(key).toString());
    operation.add("row", row(columns));
    return operation;
  }

  /** Inserts a row whose name is its key. */
  static JsonObject named(String table, String name, Object... columns) {
    var operation = insert(table, name, columns);
    operation.getAsJsonObject("row").addProperty("name", name);
    return operation;
  }

  /** Sets columns of the only row of NB_Global. */
  public static JsonObject global(Object... columns) {
    var operation = operation("update", "NB_Global");
    operation.add("where", array());
    operation.add("row", row(columns));
    return operation;
  }

  /**
   * Changes a column of references.
   *
   * @param how "insert" or "delete"
   */
  static JsonObject mutate(String table, String key, String column, String how, List<UUID> rows) {
    var operation = operation("mutate", table);
    operation.add("where", array(array("_uuid", "==", id(key))));
    operation.add("mutations", array(array(column, how, rows)));
    return operation;
  }

  /** Adds one row to a column of references. */
  static JsonObject include(String table, String key, String column, String member) {
    return mutate(table, key, column, "insert", List.of(id(member)));
  }

  static JsonObject acl(String key, String direction, int priority, String match, String action) {
    return insert(
        "ACL", key, "direction", direction, "priority", priority, "match", match, "action", action);
  }

  /** A switch port that leads to a router port. */
  static JsonObject link(String name, String routerPort) {
    return named(
        "Logical_Switch_Port",
        name,
        "type",
        "router",
        "addresses",
        "router",
        "options",
        Map.of("router-port", routerPort));
  }

  /** The port of a VM, with port security. */
  static JsonObject vm(int network, int number, List<UUID> dhcp) {
    var addresses = mac(network, number) + " " + address(network, number);
    return named(
        "Logical_Switch_Port",
        port(network, number),
        "addresses",
        addresses,
        "port_security",
        addresses,
        "dhcpv4_options",
        dhcp);
  }

  static String port(int network, int number) {
    return "p" + network + "_" + number;
  }

  static String mac(int network, int number) {
    return "0a:00:%02x:%02x:%02x:%02x"
        .formatted(network >> 8, network & 255, number >> 8, number & 255);
  }

  /** The address of a VM, whose number is at most 244. */
  static String address(int network, int number) {
    return subnet(network) + (number + 10);
  }

  /** The first three bytes of a network's addresses, and the dot after them. */
  static String subnet(int network) {
    return "10.%d.%d.".formatted(network >> 8, network & 255);
  }

  public static JsonObject operation(String op, String table) {
    var operation = new JsonObject();
    operation.addProperty("op", op);
    operation.addProperty("table", table);
    return operation;
  }

  /** Writes names and values, which follow each other, as a row. */
  public static JsonObject row(Object... columns) {
    var row = new JsonObject();
    for (int i = 0; i < columns.length; i += 2) {
      row.add((String) columns[i], value(columns[i + 1]));
    }
    return row;
  }

  public static JsonArray array(Object... values) {
    var array = new JsonArray();
    Stream.of(values).map(OvnRows::value).forEach(array::add);
    return array;
  }

  private static JsonElement value(Object value) {
    if (value instanceof UUID uuid) {
      return array("uuid", uuid.toString());
    } else if (value instanceof List<?> set) {
      return array("set", array(set.toArray()));
    } else if (value instanceof Map<?, ?> map) {
      return array(
          "map",
          array(map.entrySet().stream().map(e -> array(e.getKey(), e.getValue())).toArray()));
    } else if (value instanceof Number number) {
      return new JsonPrimitive(number);
    } else if (value instanceof Boolean flag) {
      return new JsonPrimitive(flag);
    }
    return value instanceof JsonElement json ? json : new JsonPrimitive((String) value);
  }
}
