package io.heddle.it.oracle;

import static io.heddle.it.oracle.Rpc.json;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.Message;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Bfd;
import io.heddle.v1.IgmpGroup;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.MacBinding;
import io.heddle.v1.ServiceMonitor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Gives OVN the rows that a controller would learn from packets: MAC bindings, multicast groups and
 * the states of health checks and BFD sessions. A scene learns none of them; its file writes them.
 * So OVN also loses what it has learned by itself.
 */
final class SouthboundFacts {
  /** Owns the copied multicast groups, because a host deletes those that it has not heard. */
  private static final String OWNER = "facts";

  private record Group(JsonElement datapath, String address) {}

  private final OracleCentral central;
  private final List<JsonObject> writes = new ArrayList<>();
  private Map<Group, Set<String>> copiedGroups = Map.of();

  SouthboundFacts(OracleCentral central) {
    this.central = central;
  }

  /** Returns whether anything had to be written. */
  boolean copy(Snapshot snapshot) {
    writes.clear();
    macBindings(snapshot);
    groups(snapshot);
    for (var monitor : all(snapshot, ServiceMonitor.class)) {
      if (monitor.hasStatus()) {
        status(
            "Service_Monitor",
            "[logical_port, '==', '%s'], [ip, '==', '%s'], [port, '==', %d]"
                .formatted(monitor.getLogicalPort(), monitor.getIp(), monitor.getPort()),
            monitor.getStatus());
      }
    }
    for (var session : all(snapshot, Bfd.class)) {
      if (session.hasStatus()) {
        status(
            "BFD",
            "[logical_port, '==', '%s'], [dst_ip, '==', '%s']"
                .formatted(session.getLogicalPort(), session.getDstIp()),
            session.getStatus());
      }
    }
    writes.forEach(central::southbound);
    return !writes.isEmpty();
  }

  private void macBindings(Snapshot snapshot) {
    var missing = new ArrayList<>(all(snapshot, MacBinding.class));
    for (var row : select("MAC_Binding", "")) {
      var binding =
          MacBinding.newBuilder()
              .setLogicalPort(row.get("logical_port").getAsString())
              .setIp(row.get("ip").getAsString())
              .setMac(row.get("mac").getAsString())
              .build();
      if (!missing.remove(binding)) {
        writes.add(
            json("{op: delete, table: MAC_Binding, where: [[_uuid, '==', %s]]}", row.get("_uuid")));
      }
    }
    for (var binding : missing) {
      port(binding.getLogicalPort())
          .map(
              port ->
                  json(
                      "{op: insert, table: MAC_Binding, row: {logical_port: '%s', ip: '%s', mac: '%s', datapath: %s, timestamp: %d}}",
                      binding.getLogicalPort(),
                      binding.getIp(),
                      binding.getMac(),
                      port.get("datapath"),
                      System.currentTimeMillis()))
          .ifPresent(writes::add);
    }
  }

  private void groups(Snapshot snapshot) {
    var heard = "[chassis_name, '!=', %s], [ports, '!=', [set, []]]".formatted(OWNER);
    if (!select("IGMP_Group", heard).isEmpty()) {
      // As ovn-sbctl ip-multicast-flush.
      writes.add(
          json("{op: mutate, table: IP_Multicast, where: [], mutations: [[seq_no, '+=', 1]]}"));
    }
    var groups = new HashMap<Group, Set<String>>();
    for (var member : all(snapshot, IgmpGroup.class)) {
      snapshot
          .get(LogicalSwitchPort.class, UUID.fromString(member.getPort()))
          .flatMap(row -> port(row.getName()))
          .ifPresent(
              port ->
                  groups
                      .computeIfAbsent(
                          new Group(port.get("datapath"), member.getAddress()),
                          group -> new TreeSet<>())
                      .add(port.get("_uuid").toString()));
    }
    if (!groups.equals(copiedGroups)) {
      var owner = owner();
      writes.add(json("{op: delete, table: IGMP_Group, where: [[chassis, '==', %s]]}", owner));
      groups.forEach(
          (group, ports) ->
              writes.add(
                  json(
                      "{op: insert, table: IGMP_Group, row: {address: '%s', datapath: %s, chassis: %s, chassis_name: %s, ports: [set, %s]}}",
                      group.address(), group.datapath(), owner, OWNER, ports)));
      copiedGroups = groups;
    }
  }

  /** The chassis has a transport zone of its own, so that no host makes a tunnel to it. */
  private JsonElement owner() {
    var named = "[name, '==', %s]".formatted(OWNER);
    if (select("Chassis", named).isEmpty()) {
      central
          .databases()
          .transact(
              OracleCentral.SOUTHBOUND,
              List.of(
                  json(
                      "{op: insert, table: Encap, uuid-name: encap, row: {type: geneve, ip: '127.0.0.1', chassis_name: %s}}",
                      OWNER),
                  json(
                      "{op: insert, table: Chassis, row: {name: %s, encaps: [named-uuid, encap], transport_zones: %s, other_config: [map, [[is-remote, 'true']]]}}",
                      OWNER, OWNER)));
    }
    return select("Chassis", named).get(0).get("_uuid");
  }

  private void status(String table, String conditions, String status) {
    if (!select(table, "%s, [status, '!=', %s]".formatted(conditions, status)).isEmpty()) {
      writes.add(
          json(
              "{op: update, table: %s, where: [%s], row: {status: %s}}",
              table, conditions, status));
    }
  }

  private Optional<JsonObject> port(String name) {
    return select("Port_Binding", "[logical_port, '==', '%s']".formatted(name)).stream()
        .findFirst();
  }

  private List<JsonObject> select(String table, String conditions) {
    var rows = central.southbound(json("{op: select, table: %s, where: [%s]}", table, conditions));
    return rows.asList().stream().map(JsonElement::getAsJsonObject).toList();
  }

  static <T extends Message> List<T> all(Snapshot snapshot, Class<T> type) {
    return snapshot.rows(type).keySet().stream()
        .flatMap(uuid -> snapshot.get(type, uuid).stream())
        .toList();
  }
}
