package io.heddle.feature.dhcp;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.dhcp.Dhcp.Client;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.pipeline.PortShare;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing.Mac;
import io.heddle.framework.topology.Machines;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.gateway.ServedMachines;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Answers machines in physical networks. All connected chassis see their questions, but only the
 * one that serves the machine answers, so that it gets one answer.
 */
public final class MachineClients implements Feature {
  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(Machines.MACHINES), MachineClients::emit),
        Rule.forEach(Topology.MACHINE_ENDS, MachineClients::report));
  }

  private static void emit(Mac mac, Reads network, Emission.Sink out) {
    var uuid = network.first(Machines.MACHINES, mac).orElseThrow().port();
    var row = network.get(LogicalSwitchPort.class, uuid).orElseThrow();
    var chassis = ServedMachines.chassis(row, network);
    if (chassis.isEmpty()) {
      return;
    }
    var port = network.ask(new PortOf(uuid)).orElseThrow();
    Machines.uplink(row, chassis.get(), network)
        .map(uplink -> client(port, mac.address(), uplink.key(), chassis.get()))
        .ifPresent(client -> Dhcp.emit(client, row, network, out));
  }

  private static Client client(Port port, long mac, int uplink, UUID chassis) {
    var from =
        Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, uplink).and(Field.ETH_SRC, mac);
    return new Client(
        new Layer.Host(chassis),
        from,
        List.of(load(Field.OUTPORT, port.key())),
        PortShare.withoutZone(port));
  }

  private static void report(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(LogicalSwitchPort.class, uuid).orElseThrow();
    if (!row.hasDhcpv4Options() && !row.hasDhcpv6Options()) {
      return;
    }
    var chassis = ServedMachines.chassis(row, network);
    var fault =
        chassis.isEmpty()
            ? Optional.of("ha_chassis_group names no chassis that exists; add one")
            : Machines.uplink(row, chassis.get(), network).isEmpty()
                ? Optional.of(
                    "the chassis of ha_chassis_group has no port to the physical network; see"
                        + " ovn-bridge-mappings there")
                : Optional.<String>empty();
    fault.ifPresentOrElse(
        why -> out.problem("LogicalSwitchPort", row.getName(), "no answers to DHCP: " + why),
        () -> Dhcp.reportAddresses(row, network, out));
  }
}
