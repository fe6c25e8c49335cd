package io.heddle.feature.qos;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.SwitchInTables.AdmissionBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.Placed;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.ChassisName;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.host.PortQueue;
import io.heddle.model.problem.Impact;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.UUID;

/**
 * Reports ports whose rates cannot be kept. Frames get their queue where they enter their switch
 * ({@link PortQueues}), and hosts make the queues. A port with an invalid highest rate sends
 * nothing, because its frames would have no limit.
 */
public final class Queues implements Feature {
  /** Ports whose rows ask for a queue. */
  private static final Domain<UUID> QUEUED_PORTS = Topology.ports(Port::queued);

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(Rule.forEach(QUEUED_PORTS, Queues::report));
  }

  private static void report(UUID uuid, Reads network, Emission.Sink out) {
    var port = network.ask(new PortOf(uuid)).orElseThrow();
    var row = network.get(LogicalSwitchPort.class, uuid).orElseThrow();
    var placed = network.ask(new WhereaboutsOf(uuid)).placed();
    var connected =
        placed.map(Placed::each).orElse(List.of()).stream()
            .filter(one -> PortQueues.uplink(one, network).isPresent())
            .toList();
    boolean drops = PortQueue.lacksLimit(row) && !connected.isEmpty();
    if (drops) {
      var sent = Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, port.key());
      for (var one : connected) {
        out.flow(
            new Layer.Host(one.binding().chassis()),
            Flow.of(Table.SWITCH_IN_ADMISSION, AdmissionBands.UNLIMITED, sent));
      }
    }
    for (var fault : PortQueue.faults(row)) {
      if (drops) {
        out.problem("LogicalSwitchPort", port.name(), "drops all frames of its VM: " + fault);
      } else {
        out.problem(Impact.DEGRADED, "LogicalSwitchPort", port.name(), fault);
      }
    }
    if (PortQueue.of(row).isPresent() && placed.isPresent() && connected.isEmpty()) {
      out.problem(
          Impact.DEGRADED,
          "LogicalSwitchPort",
          port.name(),
          "options:qos_… have no effect: they limit frames to the physical network of the switch,"
              + " and it has none on "
              + network.ask(new ChassisName(placed.get().binding().chassis()))
              + "; remove them or connect the network there");
    }
  }
}
