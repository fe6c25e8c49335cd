package io.heddle.feature.dns;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.pipeline.PortShare;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing.Mac;
import io.heddle.framework.topology.Machines;
import io.heddle.framework.topology.Nodes;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.gateway.ServedMachines;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Answers DNS queries of machines in physical networks, on the chassis that receive them: the one
 * that serves the machine, and the gateways to name servers elsewhere.
 */
public final class MachineQueries implements Feature {
  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(Rule.forEach(Domain.keys(Machines.MACHINES), MachineQueries::emit));
  }

  private static void emit(Mac mac, Reads network, Emission.Sink out) {
    var uuid = network.first(Machines.MACHINES, mac).orElseThrow().port();
    var row = network.get(LogicalSwitchPort.class, uuid).orElseThrow();
    var port = network.ask(new PortOf(uuid)).orElseThrow();
    for (var chassis : reached(row, network)) {
      Machines.uplink(row, chassis, network)
          .map(
              uplink ->
                  Match.of(Field.DATAPATH, port.datapath())
                      .and(Field.INPORT, uplink.key())
                      .and(Field.ETH_SRC, mac.address()))
          .ifPresent(
              from ->
                  DnsQueries.emitClient(
                      port,
                      PortShare.withoutZone(port),
                      from,
                      new Layer.Host(chassis),
                      network,
                      out));
    }
  }

  /**
   * The chassis that receive what a machine sends to hosts outside its network and to services of
   * its switch: the one that serves it, and the gateways of the switch's routers.
   */
  private static List<UUID> reached(LogicalSwitchPort row, Reads network) {
    var logicalSwitch = UUID.fromString(row.getLogicalSwitch());
    var gateways =
        Nodes.routerPorts(logicalSwitch, network)
            .flatMap(port -> network.ask(new PlaceOf(port.uuid())).chassis(network).stream());
    return Stream.concat(ServedMachines.chassis(row, network).stream(), gateways)
        .distinct()
        .sorted()
        .toList();
  }
}
