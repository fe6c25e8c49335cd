package io.heddle.model.gateway;

import io.heddle.model.gateway.GatewayChoice.Origin;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the router ports that make hosts begin or cease to watch each other in a physical network.
 * Only the first and the last port of two gateways in a switch does ({@link GatewayLinks}), and the
 * first and the last one without a gateway ({@link DesignatedWatch}).
 */
public final class WatchReasons {
  private WatchReasons() {}

  /**
   * Returns the reasons that some ports give in one snapshot, and no port gives in another. The
   * search in the other snapshot ends when it has found them all.
   *
   * @param toRouters names of switch ports
   * @return by switch, the names of two gateways, or no names for a port without a gateway
   */
  public static Map<String, Set<List<String>>> onlyIn(
      Snapshot one, Snapshot other, Set<String> toRouters) {
    var reasons = new HashMap<String, Set<List<String>>>();
    toRouters.stream()
        .flatMap(name -> one.values(LogicalSwitchPort.class, "name", name))
        .filter(port -> port.getType().equals("router"))
        .filter(port -> PhysicalNetworks.links(port.getLogicalSwitch(), one).findAny().isPresent())
        .forEach(
            port ->
                reasons
                    .computeIfAbsent(port.getLogicalSwitch(), first -> new HashSet<>())
                    .addAll(of(port, one)));
    reasons.forEach(
        (logicalSwitch, left) -> {
          var ports = SwitchPorts.values(logicalSwitch, "router", other).iterator();
          while (!left.isEmpty() && ports.hasNext()) {
            left.removeAll(of(ports.next(), other));
          }
        });
    return reasons;
  }

  private static Set<List<String>> of(LogicalSwitchPort toRouter, Snapshot rows) {
    var choice = GatewayChoice.behind(toRouter, rows);
    if (choice.filter(found -> found.origin() == Origin.NONE).isPresent()) {
      return Set.of(List.of());
    }
    var names = choice.stream().flatMap(found -> found.candidates().stream()).sorted().toList();
    var pairs = new HashSet<List<String>>();
    for (int i = 0; i < names.size(); i++) {
      for (var later : names.subList(i + 1, names.size())) {
        pairs.add(List.of(names.get(i), later));
      }
    }
    return pairs;
  }
}
