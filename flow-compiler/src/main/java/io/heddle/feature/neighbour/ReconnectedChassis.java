package io.heddle.feature.neighbour;

import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.framework.topology.links.LinkedSwitches;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.MacBinding;
import io.heddle.v1.PortBinding;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chassis whose switches have connected since the last check. No controller received the
 * announcements of their ports before that, so addresses that routers know there may have moved.
 * For one thread at a time.
 */
final class ReconnectedChassis {
  private final Set<UUID> chassis = new HashSet<>();

  void add(UUID connected) {
    chassis.add(connected);
  }

  /** Returns the addresses that may have moved, and removes all chassis. */
  List<Neighbour> take(Snapshot snapshot) {
    if (snapshot.rows(MacBinding.class).isEmpty()) {
      chassis.clear();
    }
    if (chassis.isEmpty()) {
      return List.of();
    }
    var switches = chassis.stream().flatMap(c -> switches(snapshot, c)).collect(Collectors.toSet());
    chassis.clear();
    var segments = new HashSet<UUID>();
    for (var one : switches) {
      if (!segments.contains(one)) {
        segments.addAll(LinkedSwitches.with(snapshot, one));
      }
    }
    return segments.stream()
        .flatMap(one -> snapshot.get(LogicalSwitch.class, one).stream())
        .flatMap(
            one ->
                Links.inSwitch(
                    snapshot,
                    one.getTunnelKey(),
                    name -> !snapshot.index(MacBinding.class, "logical_port", name).isEmpty()))
        .flatMap(link -> snapshot.values(MacBinding.class, "logical_port", link.name()))
        .map(row -> Neighbour.of(row.getLogicalPort(), row.getIp()))
        .toList();
  }

  /** The switches of which a chassis has ports. */
  private static Stream<UUID> switches(Snapshot snapshot, UUID chassis) {
    return snapshot
        .values(PortBinding.class, "chassis", chassis.toString())
        .flatMap(row -> snapshot.values(LogicalSwitchPort.class, "name", row.getLogicalPort()))
        .map(port -> UUID.fromString(port.getLogicalSwitch()));
  }
}
