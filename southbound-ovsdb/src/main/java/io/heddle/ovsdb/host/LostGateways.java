package io.heddle.ovsdb.host;

import com.google.common.collect.Sets;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.host.WatchedHosts;
import io.heddle.model.net.WatchPort;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.v1.Chassis;
import io.heddle.v1.LostGateway;
import io.heddle.v1.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Compares the gateways that a host has lost with its {@link LostGateway} rows. A gateway is lost
 * if its session on a {@link WatchPort} is down. If no session has ever been up, this says nothing,
 * because each one begins as down.
 */
final class LostGateways {
  private LostGateways() {}

  /** Returns the changes that are missing in the store. */
  static List<Operation> edits(Row chassis, HostState host, Bridge bridge, Snapshot snapshot) {
    var stored = new HashMap<UUID, UUID>();
    for (var uuid : snapshot.index(LostGateway.class, "chassis", chassis.uuid().toString())) {
      var row = snapshot.get(LostGateway.class, uuid).orElseThrow();
      stored.put(UUID.fromString(row.getGateway()), uuid);
    }
    var edits = new ArrayList<Operation>();
    for (var gateway : lost(chassis, stored.keySet(), host, bridge, snapshot)) {
      if (stored.remove(gateway) == null) {
        edits.add(
            Edit.put(
                LostGateway.newBuilder()
                    .setChassis(chassis.uuid().toString())
                    .setGateway(gateway.toString())
                    .build()));
      }
    }
    stored.values().forEach(row -> edits.add(Edit.delete(LostGateway.class, row)));
    return edits;
  }

  /**
   * A session between designated hosts counts only once it has been up, because nothing else keeps
   * the ports in place while it starts. So does one with a further witness, which would otherwise
   * make room for the next host at once. After a restart, the stored report stands until then.
   */
  private static Set<UUID> lost(
      Row chassis, Set<UUID> stored, HostState host, Bridge bridge, Snapshot snapshot) {
    var sessions =
        host.infrastructureOf(bridge).stream()
            .flatMap(port -> host.interfacesOf(port).stream())
            .filter(row -> row.type().equals("patch"))
            .toList();
    var lost =
        new HashSet<>(
            lost(sessions.stream().filter(row -> !row.bfdStatus().isEmpty()).toList(), snapshot));
    var unproven =
        sessions.stream()
            .filter(row -> !row.bfd().isEmpty() && neverUp(row))
            .map(row -> row.ofportRequest().orElse(0))
            .collect(Collectors.toSet());
    for (var other : Set.copyOf(Sets.symmetricDifference(lost, stored))) {
      var row = snapshot.row(Chassis.class, other).orElseThrow();
      if (unproven.contains(WatchPort.session(row.as(Chassis.class).getChassisKey()))
          && !WatchedHosts.isGateway(row.name(), snapshot)
          && !WatchedHosts.isFirstWitness(row, chassis, snapshot)) {
        if (stored.contains(other)) {
          lost.add(other);
        } else {
          lost.remove(other);
        }
      }
    }
    return lost;
  }

  private static Set<UUID> lost(List<Interface> sessions, Snapshot snapshot) {
    if (sessions.stream().allMatch(LostGateways::neverUp)) {
      return Set.of();
    }
    var down = new HashMap<Integer, Interface>();
    sessions.stream()
        .filter(row -> "false".equals(row.bfdStatus().get("forwarding")))
        .filter(row -> !isStarting(row))
        .forEach(row -> down.put(row.ofport().orElse(0), row));
    return down.isEmpty()
        ? Set.of()
        : snapshot.rows(Chassis.class).values().stream()
            .filter(row -> isLost(row.as(Chassis.class), down))
            .map(Row::uuid)
            .collect(Collectors.toSet());
  }

  /**
   * The sessions of a restarted host come up one after the other. If it reported a gateway that has
   * already answered, routes would leave that gateway for a moment.
   */
  private static boolean isStarting(Interface session) {
    return neverUp(session) && "init".equals(session.bfdStatus().get("state"));
  }

  /** OVN's gateways have no sessions with hosts that do not use their routers. */
  private static boolean isLost(Chassis gateway, Map<Integer, Interface> down) {
    var session = down.get(WatchPort.session(gateway.getChassisKey()));
    return session != null && !(RemoteChassis.speaksOvn(gateway) && neverUp(session));
  }

  static boolean neverUp(Interface row) {
    return "0".equals(row.bfdStatus().getOrDefault("flap_count", "0"));
  }
}
