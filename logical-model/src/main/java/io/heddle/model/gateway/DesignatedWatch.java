package io.heddle.model.gateway;

import io.heddle.model.gateway.GatewayChoice.Origin;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Finds the {@link DesignatedHosts} that watch each other. */
public final class DesignatedWatch {
  private DesignatedWatch() {}

  /** The other hosts of all groups that a chassis is in. */
  public static List<Row> peers(UUID chassis, Snapshot snapshot) {
    var peers = new HashSet<UUID>();
    // The VLANs of one network have the same hosts, once all have their patch ports.
    var groups = new HashMap<List<?>, List<UUID>>();
    for (var logicalSwitch : switches(snapshot).toList()) {
      var group =
          groups.computeIfAbsent(
              kind(logicalSwitch, snapshot),
              first ->
                  isNearFront(chassis, logicalSwitch, snapshot)
                      ? PhysicalNetworks.group(logicalSwitch, snapshot)
                      : List.of());
      if (group.contains(chassis)
          && !peers.containsAll(group)
          && SwitchPorts.values(logicalSwitch, "router", snapshot)
              .anyMatch(port -> lacksGateway(port, snapshot))) {
        peers.addAll(group);
      }
    }
    peers.remove(chassis);
    return peers.stream().flatMap(peer -> snapshot.row(Chassis.class, peer).stream()).toList();
  }

  /** The switches with a physical network. */
  public static Stream<String> switches(Snapshot snapshot) {
    return Stream.of(ProviderPort.LOCALNET, ProviderPort.L2GATEWAY)
        .flatMap(type -> snapshot.values(LogicalSwitchPort.class, "type", type))
        .map(LogicalSwitchPort::getLogicalSwitch)
        .distinct()
        .sorted();
  }

  /** The networks of a switch, and the numbers of their hosts. */
  private static List<?> kind(String logicalSwitch, Snapshot snapshot) {
    return PhysicalNetworks.links(logicalSwitch, snapshot)
        .map(
            port ->
                List.of(
                    port.getOptionsMap(),
                    snapshot.index(PortBinding.class, "logical_port", port.getName()).size()))
        .toList();
  }

  /** Whether a chassis can be in the group of a switch. For most, this reads only a few others. */
  private static boolean isNearFront(UUID chassis, String logicalSwitch, Snapshot snapshot) {
    if (snapshot.row(Chassis.class, chassis).isEmpty()) {
      return false;
    }
    var order = DesignatedHosts.order(snapshot);
    return PhysicalNetworks.connects(chassis, logicalSwitch, snapshot)
        && PhysicalNetworks.links(logicalSwitch, snapshot)
                .flatMap(port -> snapshot.values(PortBinding.class, "logical_port", port.getName()))
                .map(claim -> UUID.fromString(claim.getChassis()))
                .filter(other -> order.compare(other, chassis) < 0)
                .distinct()
                .limit(DesignatedHosts.MOST)
                .count()
            < DesignatedHosts.MOST;
  }

  /** Whether a switch's port leads to a router port without a gateway. */
  private static boolean lacksGateway(LogicalSwitchPort toRouter, Snapshot snapshot) {
    return GatewayChoice.behind(toRouter, snapshot)
        .filter(choice -> choice.origin() == Origin.NONE)
        .isPresent();
  }

  /** The switch whose group a claim of its port into a physical network may alter, if any. */
  public static Stream<String> switches(PortBinding claim, Snapshot rows) {
    return rows.values(LogicalSwitchPort.class, "name", claim.getLogicalPort())
        .filter(ProviderPort::is)
        .map(LogicalSwitchPort::getLogicalSwitch)
        .filter(to -> isNearFront(UUID.fromString(claim.getChassis()), to, rows));
  }
}
