package io.heddle.model.observation;

import io.heddle.model.gateway.PhysicalNetworks;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Groups the switches and routers that are connected without a physical network between them. In
 * such a group an address usually has one holder, while other groups may use it too. Groups are
 * computed when they are needed. Not thread-safe.
 */
final class Tenants {

  /** The first node of each node's group, by UUID. */
  private final Map<String, String> groups = new HashMap<>();

  void follow(List<Change> changes) {
    boolean relinked =
        changes.stream()
            .flatMap(change -> change.sides())
            .anyMatch(
                row ->
                    row.value() instanceof LogicalRouterPort
                        || (row.value() instanceof LogicalSwitchPort port
                            && !port.getType().isEmpty()));
    if (relinked) {
      groups.clear();
    }
  }

  /** Whether two switches or routers are in one group, by their UUIDs. */
  boolean connected(String network, String other, Snapshot snapshot) {
    if (!groups.containsKey(network)) {
      groups.put(network, network);
      var open =
          new ArrayDeque<>(isPhysical(network, snapshot) ? List.<String>of() : List.of(network));
      while (!open.isEmpty()) {
        neighbours(open.remove(), snapshot)
            .filter(
                node -> !isPhysical(node, snapshot) && groups.putIfAbsent(node, network) == null)
            .forEach(open::add);
      }
    }
    return groups.get(network).equals(groups.get(other));
  }

  private static boolean isPhysical(String node, Snapshot snapshot) {
    return PhysicalNetworks.links(node, snapshot).findAny().isPresent();
  }

  private Stream<String> neighbours(String node, Snapshot snapshot) {
    var ofSwitch =
        SwitchPorts.values(node, "router", snapshot)
            .flatMap(link -> router(link.getOptionsOrDefault("router-port", ""), snapshot));
    var ofRouter =
        snapshot
            .values(LogicalRouterPort.class, "logical_router", node)
            .flatMap(
                port ->
                    Stream.concat(
                        router(port.getPeer(), snapshot),
                        SwitchPorts.leadingTo(port.getName(), snapshot)
                            .map(link -> link.as(LogicalSwitchPort.class).getLogicalSwitch())));
    return Stream.concat(ofSwitch, ofRouter);
  }

  private static Stream<String> router(String port, Snapshot snapshot) {
    return snapshot
        .values(LogicalRouterPort.class, "name", port)
        .map(LogicalRouterPort::getLogicalRouter);
  }
}
