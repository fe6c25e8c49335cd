package io.heddle.feature.fabric;

import static io.heddle.framework.flow.Action.output;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.mirror.CaptureFlows;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.AddressActions;
import io.heddle.framework.flow.ArrivalTables.PhysicalInBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.TransmitBands;
import io.heddle.framework.flow.TransmissionTables.TunnelOutBands;
import io.heddle.framework.pipeline.TunnelPeers;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Underlay;
import io.heddle.model.net.Address;
import io.heddle.model.net.TunnelType;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Sends frames between chassis through the tunnels of their own settings. If both chassis support
 * Geneve and VXLAN, Geneve is used. Frames for the local chassis take no tunnel.
 *
 * <p>Flow priorities alone decide which of these applies to a chassis. So all {@link TunnelPeers}
 * of a chassis with the same types and kind of ports share the flows that lead there.
 */
public final class Tunnels implements Feature {

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.fixed(out -> out.flow(new Layer.Pipeline(), TunnelHeader.answers())),
        Rule.fixed(TunnelMarks::emit),
        Rule.forEach(Domain.rows(Chassis.class), Tunnels::emitOwn),
        Rule.forEach(Domain.rows(Encap.class), Tunnels::emitTunnel));
  }

  private static void emitOwn(UUID chassis, Reads network, Emission.Sink out) {
    var here = Match.of(Field.CHASSIS, network.ask(new ChassisKey(chassis)));
    var layer = new Layer.Host(chassis);
    out.flow(layer, Flow.of(Table.TRANSMIT, TransmitBands.THIS_CHASSIS, here).then(Stage.DELIVERY));
    // This chassis already has its copy of a frame for several chassis.
    out.flow(layer, Flow.of(Table.TUNNEL_OUT, TunnelOutBands.THIS_CHASSIS, here));
  }

  private static void emitTunnel(UUID uuid, Reads network, Emission.Sink out) {
    var encap = network.get(Encap.class, uuid).orElseThrow();
    var chassis = UUID.fromString(encap.getChassis());
    int key = network.ask(new ChassisKey(chassis));
    for (var way : network.ask(new Underlay.OwnWaysTo(chassis))) {
      if (way.type() != TunnelType.required(encap.getType())) {
        continue;
      }
      var band = way.type() == TunnelType.GENEVE ? TunnelOutBands.GENEVE : TunnelOutBands.VXLAN;
      var sent = sent(way, Match.of(Field.CHASSIS, key), band);
      TunnelPeers.emit(
          chassis, way.layer(), CaptureFlows.sent(sent, chassis, network), network, out);
      // SharedTunnels has the flows that receive by a port for all chassis.
      if (way.address().isEmpty()) {
        var received =
            CaptureFlows.received(received(way.type(), key, way.ofport()), chassis, network);
        TunnelPeers.emit(chassis, way.layer(), received, network, out);
      }
    }
  }

  /** The flows of a host whose Geneve tunnel to the chassis with this key has another number. */
  public static List<Flow> kept(int key, int ofport) {
    var type = TunnelType.GENEVE;
    var there = Match.of(Field.CHASSIS, key);
    return List.of(
        received(type, key, ofport),
        Flow.of(Table.TUNNEL_OUT, TunnelOutBands.GENEVE.top(), there, through(type, ofport)));
  }

  private static Flow received(TunnelType type, int key, int ofport) {
    var packets = Match.of(Field.IN_PORT, ofport);
    return Flow.of(
            Table.PHYSICAL_IN, PhysicalInBands.INTERFACES, packets, TunnelHeader.read(type, key))
        .then(TunnelHeader.next(type));
  }

  static Flow sent(Underlay.OwnWay way, Match match, Priority priority) {
    var actions = through(way.type(), way.address(), way.ofport());
    return Flow.of(Table.TUNNEL_OUT, priority, TunnelMarks.fitting(way.type(), match), actions);
  }

  /** The actions that send a frame through the tunnel with this OpenFlow port. */
  public static List<Action> through(TunnelType type, int ofport) {
    return through(type, Optional.empty(), ofport);
  }

  /**
   * @param to the receiver, if the port leads to all chassis
   */
  static List<Action> through(TunnelType type, Optional<Address> to, int ofport) {
    var actions = new ArrayList<>(TunnelHeader.written(type));
    to.ifPresent(address -> actions.addAll(AddressActions.tunnelDestination(address)));
    actions.add(TunnelHeader.UNMARKED);
    actions.add(output(ofport));
    return actions;
  }
}
