package io.heddle.feature.fabric;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.set;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.mirror.Mirroring;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.PhysicalInBands;
import io.heddle.framework.flow.EgressTables.ExitBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.LookupBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.LocateBands;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing.Mac;
import io.heddle.framework.topology.Machines;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.gateway.ServedMachines;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Ports of type "localport": each chassis has an interface of its own for the port, which only its
 * VMs reach, and machines in a physical network that it serves. Other frames from there never leave
 * the chassis, so they are treated like those that came by a tunnel.
 */
public final class LocalPorts implements Feature {
  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(Topology.LOCAL_PORTS), LocalPorts::emit),
        Rule.forEach(Domain.keys(Machines.MACHINES), LocalPorts::emitToMachine));
  }

  private static void emit(UUID logicalSwitch, Reads network, Emission.Sink out) {
    network.related(Topology.LOCAL_PORTS, logicalSwitch).stream()
        .map(port -> network.ask(new PortOf(port)).orElseThrow())
        .forEach(port -> emit(port, network, out));
  }

  private static void emit(Port port, Reads network, Emission.Sink out) {
    boolean filtered = Need.LEAVING.in(port.logicalSwitch(), network);
    var exit = filtered ? Table.PORT_OUT : Table.PHYSICAL_OUT;
    network.index(PortBinding.class, "logical_port", port.name()).stream()
        .sorted()
        .flatMap(binding -> network.get(PortBinding.class, binding).stream())
        .filter(binding -> binding.getOfport() != 0)
        .forEach(binding -> emit(port, binding, exit, network, out));
  }

  private static void emit(
      Port port, PortBinding binding, Table exit, Reads network, Emission.Sink out) {
    var chassis = UUID.fromString(binding.getChassis());
    var layer = new Layer.Host(chassis);
    var from = Match.of(Field.IN_PORT, binding.getOfport());
    var entering = new ArrayList<Action>();
    entering.add(Action.ctClear());
    entering.add(load(Field.DATAPATH, port.datapath()));
    entering.add(load(Field.INPORT, port.key()));
    entering.addAll(Mirroring.sent(port, network));
    entering.add(set(Flag.FROM_TUNNEL));
    out.flow(
        layer,
        Flow.of(Table.PHYSICAL_IN, PhysicalInBands.INTERFACES, from, entering)
            .then(Stage.SWITCH_ADMISSION));
    var to = Match.of(Field.DATAPATH, port.datapath()).and(Field.OUTPORT, port.key());
    int key = network.ask(new ChassisKey(chassis));
    out.flow(
        layer,
        Flow.of(Table.LOCATE, LocateBands.PORTS, to, load(Field.CHASSIS, key))
            .then(Stage.TRANSMISSION));
    out.flow(
        layer,
        Flow.of(exit, ExitBands.PORTS, to, Mirroring.output(port, binding.getOfport(), network)));
  }

  private static void emitToMachine(Mac mac, Reads network, Emission.Sink out) {
    if (network.related(Topology.LOCAL_PORTS, mac.logicalSwitch()).isEmpty()) {
      return;
    }
    var port = network.first(Machines.MACHINES, mac).orElseThrow().port();
    var row = network.get(LogicalSwitchPort.class, port).orElseThrow();
    ServedMachines.chassis(row, network)
        .ifPresent(
            chassis ->
                Machines.uplink(row, chassis, network)
                    .map(uplink -> toMachine(mac, uplink.key(), network))
                    .ifPresent(flow -> out.flow(new Layer.Host(chassis), flow)));
  }

  private static Flow toMachine(Mac mac, int uplink, Reads network) {
    var frames =
        Match.of(Field.DATAPATH, network.ask(new DatapathKey(mac.logicalSwitch())))
            .and(Field.ETH_DST, mac.address())
            .and(Flag.FROM_TUNNEL, true);
    return Flow.of(
            Table.SWITCH_IN_LOOKUP, LookupBands.LOCAL_PORTS, frames, load(Field.OUTPORT, uplink))
        .then(Stage.AFTER_LOOKUP);
  }
}
