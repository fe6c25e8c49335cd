package io.heddle.feature.gateway;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.ChassisName;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.gateway.DesignatedHosts;
import io.heddle.model.problem.Impact;
import io.heddle.v1.LogicalSwitch;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Chooses the chassis that has the router ports without a gateway in the physical network of a
 * switch ({@link DesignatedHosts}).
 */
final class DesignatedGateways {
  private DesignatedGateways() {}

  /** The connected chassis with the least keys; drained and then remote ones come last. */
  private record First(UUID logicalSwitch) implements Query<List<UUID>> {
    @Override
    public List<UUID> answer(Reads network) {
      return network.related(Uplinks.CONNECTED_CHASSIS, logicalSwitch).stream()
          .sorted(
              Comparator.comparing((UUID chassis) -> Remotes.isRemote(chassis, network))
                  .thenComparing(chassis -> network.ask(new Gateways.Drained(chassis)))
                  .thenComparingInt(chassis -> network.ask(new ChassisKey(chassis))))
          .limit(DesignatedHosts.MOST)
          .toList();
    }
  }

  /** The chassis that watch each other for a switch. */
  static List<UUID> group(UUID logicalSwitch, Reads network) {
    return DesignatedHosts.group(network.ask(new First(logicalSwitch)), network);
  }

  static Optional<UUID> active(UUID logicalSwitch, Reads network) {
    var group = group(logicalSwitch, network);
    return group.isEmpty()
        ? network.ask(new First(logicalSwitch)).stream().findFirst()
        : Optional.of(DesignatedHosts.active(group, network));
  }

  /** Reports a failover, which named gateways would have made without a controller. */
  static void report(UUID logicalSwitch, Reads network, Emission.Sink out) {
    var first = network.ask(new First(logicalSwitch)).stream().findFirst();
    var active = active(logicalSwitch, network);
    if (!active.equals(first)) {
      out.problem(
          Impact.NOTICE,
          "LogicalSwitch",
          network.get(LogicalSwitch.class, logicalSwitch).orElseThrow().getName(),
          ("%s routes for its external machines, because %s does not answer; check that host, and"
                  + " give the router ports gateway chassis if they must fail over without a"
                  + " controller")
              .formatted(
                  network.ask(new ChassisName(active.orElseThrow())),
                  network.ask(new ChassisName(first.orElseThrow()))));
    }
  }
}
