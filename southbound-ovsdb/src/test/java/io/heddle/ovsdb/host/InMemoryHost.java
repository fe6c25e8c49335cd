package io.heddle.ovsdb.host;

import com.google.common.collect.Sets;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Mutation;
import io.heddle.model.relation.Operation;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.Port;
import io.heddle.ovsdb.wire.RowEdits;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.ovsdb.wire.TableChanges;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * An in-memory model of a host's database. Tests insert rows, Heddle's edits change them, and a
 * simulated ovs-vswitchd follows at once.
 */
final class InMemoryHost {
  private final Map<String, Map<UUID, RowValues>> tables = new LinkedHashMap<>();
  private final UUID root;
  private int rows;

  /** The rows as of the last {@link #update}. */
  private final Map<String, Map<UUID, RowValues>> sent = new HashMap<>();

  InMemoryHost(Map<String, String> externalIds) {
    root = insert("Open_vSwitch", RowValues.of().with("external_ids", externalIds));
  }

  static InMemoryHost joining(String name, String type, String ip) {
    return new InMemoryHost(Map.of("system-id", name, "ovn-encap-type", type, "ovn-encap-ip", ip));
  }

  UUID insert(String table, RowValues values) {
    var uuid = UUID.nameUUIDFromBytes((table + rows++).getBytes(StandardCharsets.UTF_8));
    tables.computeIfAbsent(table, t -> new LinkedHashMap<>()).put(uuid, values);
    return uuid;
  }

  void set(String table, UUID row, String column, Object value) {
    tables.get(table).compute(row, (uuid, values) -> values.with(column, value));
  }

  void externalId(String key, String value) {
    var ids = new HashMap<>(tables.get("Open_vSwitch").get(root).map("external_ids"));
    ids.put(key, value);
    set("Open_vSwitch", root, "external_ids", ids);
  }

  void interfaceTypes(Set<String> types) {
    set("Open_vSwitch", root, "iface_types", types);
  }

  /** A bridge as it comes out of "ovs-vsctl add-br". */
  UUID bridge(String name) {
    var bridge =
        insert("Bridge", RowValues.of().with("name", name).with("datapath_id", "00000000000000aa"));
    include("Open_vSwitch", root, "bridges", Set.of(bridge));
    port(bridge, name, RowValues.of().with("type", "internal").with("ofport", 65534L), Map.of());
    return bridge;
  }

  /** A port of one interface. */
  UUID port(UUID bridge, String name, RowValues columns, Map<String, String> portIds) {
    var row = insert("Interface", columns.with("name", name));
    var port =
        insert(
            "Port",
            RowValues.of()
                .with("name", name)
                .with("interfaces", Set.of(row))
                .with("external_ids", portIds));
    include("Bridge", bridge, "ports", Set.of(port));
    return port;
  }

  UUID controller(UUID bridge, String target) {
    var row = insert("Controller", RowValues.of().with("target", target));
    include("Bridge", bridge, "controller", Set.of(row));
    return row;
  }

  void include(String table, UUID row, String column, Set<?> elements) {
    var all = new HashSet<Object>(tables.get(table).get(row).references(column));
    all.addAll(elements);
    set(table, row, column, all);
  }

  HostState state() {
    var changes = new HashMap<String, Map<UUID, Optional<RowValues>>>();
    tables.forEach(
        (table, content) -> {
          var all = new LinkedHashMap<UUID, Optional<RowValues>>();
          content.forEach((uuid, values) -> all.put(uuid, Optional.of(values)));
          changes.put(table, all);
        });
    return HostState.empty().after(new TableChanges(changes));
  }

  /** Returns the rows that have changed since the last call, as a monitor would. */
  TableChanges update() {
    var changes = new HashMap<String, Map<UUID, Optional<RowValues>>>();
    tables.forEach(
        (table, now) -> {
          var before = sent.getOrDefault(table, Map.of());
          var changed = new LinkedHashMap<UUID, Optional<RowValues>>();
          Sets.union(before.keySet(), now.keySet()).stream()
              .filter(uuid -> !Objects.equals(before.get(uuid), now.get(uuid)))
              .forEach(uuid -> changed.put(uuid, Optional.ofNullable(now.get(uuid))));
          changes.put(table, changed);
          sent.put(table, new HashMap<>(now));
        });
    return new TableChanges(changes);
  }

  /** Removes a port together with its interfaces. */
  void unplug(UUID bridge, UUID port) {
    tables.get("Port").get(port).references("interfaces").forEach(tables.get("Interface")::remove);
    carryOut(List.of(new HostEdit.RemovePort(bridge, port)));
  }

  /** The bridge's ports, ordered by name. */
  List<Port> portsOf(Bridge bridge) {
    var ports = state().ports();
    return bridge.ports().stream()
        .flatMap(uuid -> ports.get(uuid).toJavaStream())
        .sorted(Comparator.comparing(Port::name))
        .toList();
  }

  JoinRequest request() {
    return JoinRequest.of(state().root().orElseThrow());
  }

  /** Applies the edits as one transaction. */
  void carryOut(List<HostEdit> edits) {
    var operations = new ArrayList<Operation>();
    for (int i = 0; i < edits.size(); i++) {
      operations.addAll(edits.get(i).operations(i));
    }
    var named = new HashMap<UUID, UUID>();
    for (var operation : operations) {
      if (operation instanceof Operation.Insert insert) {
        named.put(insert.uuid(), insert(insert.table(), RowValues.of()));
      }
    }
    operations.forEach(operation -> perform(operation, named));
    vswitchd();
  }

  private void perform(Operation operation, Map<UUID, UUID> named) {
    if (operation instanceof Operation.Insert insert) {
      insert
          .row()
          .forEach((c, v) -> set(insert.table(), named.get(insert.uuid()), c, resolved(v, named)));
    } else if (operation instanceof Operation.Update update) {
      var row = RowEdits.row(update.where());
      update.row().forEach((c, v) -> set(update.table(), row, c, resolved(v, named)));
    } else if (operation instanceof Operation.Mutate mutate) {
      var row = RowEdits.row(mutate.where());
      for (var mutation : mutate.mutations()) {
        tables.get(mutate.table()).compute(row, (uuid, values) -> mutated(values, mutation, named));
      }
    } else if (operation instanceof Operation.Delete delete) {
      tables.get(delete.table()).remove(RowEdits.row(delete.where()));
    }
  }

  private RowValues mutated(RowValues row, Mutation mutation, Map<UUID, UUID> named) {
    var column = mutation.column();
    var argument = RowValues.of().with(column, resolved(mutation.argument(), named));
    if (mutation.mutator() == Mutation.Mutator.DELETE) {
      return without(
          row,
          column,
          mutation.argument().keys().stream().map(Atom::plain).collect(Collectors.toSet()));
    } else if (mutation.argument() instanceof Datum.Pairs) {
      var all = new HashMap<>(argument.map(column));
      all.putAll(row.map(column));
      return row.with(column, all);
    }
    return row.with(column, Sets.union(row.references(column), argument.references(column)));
  }

  private RowValues without(RowValues row, String column, Set<?> elements) {
    if (Set.of("queues", "other_config", "external_ids", "ct_zones").contains(column)) {
      var rest = new HashMap<>(row.map(column));
      elements.forEach(key -> rest.remove(key.toString()));
      return row.with(column, rest);
    }
    var target = column.equals("ports") ? "Port" : "Controller";
    elements.forEach(child -> tables.get(target).remove(child));
    return row.with(column, Sets.difference(row.references(column), elements));
  }

  private static Datum resolved(Datum value, Map<UUID, UUID> named) {
    if (value instanceof Datum.Ids set) {
      return new Datum.Ids(
          Set.copyOf(set.ids().stream().map(id -> named.getOrDefault(id, id)).toList()));
    }
    return value instanceof Datum.Pairs map
        ? new Datum.Pairs(
            map.pairs().mapValues(atom -> resolved(Datum.of(atom), named).keys().get(0)))
        : value;
  }

  private void vswitchd() {
    for (var row : List.copyOf(tables.getOrDefault("Interface", Map.of()).keySet())) {
      var request = tables.get("Interface").get(row).number("ofport_request");
      request.ifPresent(number -> set("Interface", row, "ofport", number));
    }
    for (var row : tables.getOrDefault("Bridge", Map.of()).entrySet()) {
      var wish = row.getValue().map("other_config").get("datapath-id");
      if (wish != null) {
        row.setValue(row.getValue().with("datapath_id", wish));
      }
    }
  }
}
