package io.heddle.feature.drain;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.bgp.SpareExits;
import io.heddle.feature.gateway.Gateways;
import io.heddle.feature.gateway.Passages;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.topology.Nodes;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Topology;
import io.heddle.model.gateway.Drain;
import io.heddle.model.gateway.DrainStage;
import io.heddle.model.problem.Impact;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Reports the ports that stop working when a host in a {@link Drain} is switched off. It has no
 * flows: each topic moves its own roles away. The leader reads these problems for its verdict.
 */
public final class DrainedHosts implements Feature {
  private static final int EXAMPLES = 3;

  /** Types of ports that each host has for itself. */
  private static final Set<String> ON_ALL_HOSTS = Set.of("localnet", "localport");

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.rows(Chassis.class), DrainedHosts::report),
        Rule.forEach(
            Domain.rows(Chassis.class, row -> DrainStage.of(row) == DrainStage.BLOCKED),
            DrainedHosts::reportBlocked));
  }

  private static void reportBlocked(UUID chassis, Reads network, Emission.Sink out) {
    var row = network.get(Chassis.class, chassis).orElseThrow();
    for (var obstacle : row.getDrainObstaclesList()) {
      out.problem(Impact.NOTICE, "Chassis", row.getName(), "waits for its drain: " + obstacle);
    }
  }

  private static void report(UUID chassis, Reads network, Emission.Sink out) {
    if (!network.ask(new Gateways.Drained(chassis))) {
      return;
    }
    var host = network.ask(new Topology.ChassisName(chassis));
    report(host, "has %s; move or stop the VMs", switchPorts(chassis, network), out);
    report(
        host,
        "is the gateway of %s; add a gateway chassis that works",
        routerPorts(chassis, network),
        out);
  }

  private static void report(String host, String fault, Stream<String> ports, Emission.Sink out) {
    var names = ports.distinct().sorted().toList();
    if (!names.isEmpty()) {
      var text =
          String.join(", ", names.subList(0, Math.min(EXAMPLES, names.size())))
              + (names.size() > EXAMPLES
                  ? " and " + (names.size() - EXAMPLES) + " more ports"
                  : "");
      out.problem(
          Impact.NOTICE, Drain.PROBLEMS, host, "is drained, but still " + fault.formatted(text));
    }
  }

  private static Stream<String> switchPorts(UUID chassis, Reads network) {
    return network
        .values(PortBinding.class, "chassis", chassis.toString())
        .flatMap(claim -> network.values(LogicalSwitchPort.class, "name", claim.getLogicalPort()))
        .filter(port -> !ON_ALL_HOSTS.contains(port.getType()))
        .map(LogicalSwitchPort::getName);
  }

  private static Stream<String> routerPorts(UUID chassis, Reads network) {
    return network.related(Passages.SWITCHES_BY_GATEWAY, chassis).stream()
        .flatMap(logicalSwitch -> Nodes.routerPorts(logicalSwitch, network))
        .filter(port -> network.ask(new Gateways.Active(port.uuid())).equals(Optional.of(chassis)))
        .filter(port -> !SpareExits.contain(port, network))
        .map(RouterPort::name);
  }
}
