package io.heddle.it.oracle;

import static io.heddle.it.oracle.OracleCentral.NORTHBOUND;
import static io.heddle.it.oracle.Rpc.json;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.heddle.model.SettableMembership;
import io.heddle.model.cluster.Membership;
import io.heddle.model.store.Store;
import io.heddle.northbound.access.CannotListenException;
import io.heddle.northbound.ovsdb.OvsdbServer;
import io.heddle.northbound.ovsdb.settings.OvsdbServerSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Copies the rows of a store, as OVN's clients see them, into OVN's own northbound database. The
 * copy goes one way, so what ovn-northd writes cannot change what Heddle does, and the reverse.
 */
final class NorthboundCopy implements AutoCloseable {
  /** The source of OVN's health checks. It would be random. */
  static final String MONITOR_MAC = "0e:fd:68:65:61:6c";

  private static final String GLOBAL = "NB_Global";

  /** Columns that ovn-northd fills itself. */
  private static final Set<String> RESULTS =
      Set.of(
          "_uuid",
          "_version",
          "up",
          "status",
          "tag",
          "dynamic_addresses",
          "nb_cfg",
          "nb_cfg_timestamp",
          "sb_cfg",
          "sb_cfg_timestamp",
          "hv_cfg",
          "hv_cfg_timestamp");

  private static final Set<JsonElement> DEFAULTS =
      Stream.of("[set, []]", "[map, []]", "''", "0", "false")
          .map(JsonParser::parseString)
          .collect(Collectors.toSet());

  private record Key(String table, String uuid) {}

  private final OvsdbServer heddle;
  private final Rpc ovn;
  private final JsonObject known;
  private final List<String> tables;
  private final Set<String> newer = new TreeSet<>();
  private Map<Key, JsonObject> copied = Map.of();

  NorthboundCopy(Store store, Rpc ovn) throws CannotListenException {
    var alone = new SettableMembership(Membership.View.alone("member", 1));
    this.heddle = OvsdbServer.of(store, alone, new OvsdbServerSettings("127.0.0.1", 0));
    this.ovn = ovn;
    this.known = ovn.schema(NORTHBOUND).getAsJsonObject("tables");
    try (var source = new Rpc(heddle.address())) {
      this.tables = List.copyOf(source.schema(NORTHBOUND).getAsJsonObject("tables").keySet());
    }
    ovn.transact(NORTHBOUND, List.of(OracleCentral.await(GLOBAL, "")));
  }

  /** The tables and columns with values that this version of OVN does not have. */
  Set<String> newer() {
    return newer;
  }

  /**
   * Copies what has changed since the last call.
   *
   * @throws Rpc.RefusedException if OVN's schema does not allow the rows
   */
  void update() {
    var rows = read();
    var operations = new ArrayList<JsonObject>();
    copied.keySet().stream()
        .filter(key -> !rows.containsKey(key) && !key.table().equals(GLOBAL))
        .forEach(key -> operations.add(operation("delete", key)));
    rows.forEach(
        (key, row) -> {
          var before = copied.get(key);
          if (!row.equals(before)) {
            boolean fresh = before == null && !key.table().equals(GLOBAL);
            var write =
                fresh
                    ? json("{op: insert, table: %s, uuid: '%s'}", key.table(), key.uuid())
                    : operation("update", key);
            var changed = row.deepCopy();
            changed
                .entrySet()
                .removeIf(
                    column ->
                        before != null && column.getValue().equals(before.get(column.getKey())));
            write.add("row", changed);
            operations.add(write);
          }
        });
    ovn.transact(NORTHBOUND, operations);
    copied = rows;
  }

  private static JsonObject operation(String name, Key key) {
    var where =
        key.table().equals(GLOBAL) ? "" : "[_uuid, '==', [uuid, '%s']]".formatted(key.uuid());
    return json("{op: %s, table: %s, where: [%s]}", name, key.table(), where);
  }

  private Map<Key, JsonObject> read() {
    var rows = new LinkedHashMap<Key, JsonObject>();
    newer.clear();
    try (var source = new Rpc(heddle.address())) {
      var selections =
          tables.stream().map(table -> json("{op: select, table: %s, where: []}", table)).toList();
      var results = source.transact(NORTHBOUND, selections);
      for (int i = 0; i < tables.size(); i++) {
        var table = tables.get(i);
        for (var element : results.get(i).getAsJsonObject().getAsJsonArray("rows")) {
          var row = element.getAsJsonObject();
          if (known.has(table)) {
            rows.put(
                new Key(table, row.getAsJsonArray("_uuid").get(1).getAsString()),
                knownColumns(table, row));
          } else {
            newer.add(table);
          }
        }
      }
    }
    if (rows.keySet().stream().noneMatch(key -> key.table().equals(GLOBAL))) {
      rows.put(new Key(GLOBAL, ""), knownColumns(GLOBAL, json("{options: [map, []]}")));
    }
    return rows;
  }

  private JsonObject knownColumns(String table, JsonObject row) {
    var columns = known.getAsJsonObject(table).getAsJsonObject("columns");
    var kept = new JsonObject();
    for (var column : row.entrySet()) {
      if (RESULTS.contains(column.getKey())) {
        continue;
      }
      if (columns.has(column.getKey())) {
        kept.add(column.getKey(), column.getValue());
      } else if (!DEFAULTS.contains(column.getValue())) {
        newer.add(table + ":" + column.getKey());
      }
    }
    if (table.equals(GLOBAL)) {
      // Packets pass between the hosts only while a test sends some.
      setOptions(kept, Map.of("bfd-min-rx", "1000", "bfd-min-tx", "1000", "bfd-mult", "255"));
      if (!kept.get("options").toString().contains("svc_monitor_mac")) {
        setOptions(kept, Map.of("svc_monitor_mac", MONITOR_MAC));
      }
    } else if (table.equals("Load_Balancer_Health_Check")) {
      // No back end answers, and packet files write the states.
      setOptions(kept, Map.of("timeout", "1000000"));
    }
    // Rows that name only a tag have it as requested.
    if (row.has("tag") && DEFAULTS.contains(row.get("tag_request"))) {
      kept.add("tag_request", row.get("tag"));
    }
    return kept;
  }

  private static void setOptions(JsonObject row, Map<String, String> values) {
    var options = row.getAsJsonArray("options").get(1).getAsJsonArray();
    options
        .asList()
        .removeIf(pair -> values.containsKey(pair.getAsJsonArray().get(0).getAsString()));
    new TreeMap<>(values)
        .forEach(
            (key, value) ->
                options.add(JsonParser.parseString("['%s', '%s']".formatted(key, value))));
  }

  @Override
  public void close() {
    heddle.close();
  }
}
