package io.heddle.feature.fabric;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.mirror.CaptureFlows;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.PhysicalInBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.TunnelOutBands;
import io.heddle.framework.pipeline.TunnelPeers;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Underlay;
import io.heddle.model.host.TunnelPlan;
import io.heddle.model.net.Address;
import io.heddle.model.net.TunnelProtocol;
import io.heddle.model.net.TunnelType;
import io.heddle.model.problem.Impact;
import io.heddle.v1.Chassis;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Sends frames between chassis through tunnel ports that lead to all other chassis. Each frame has
 * the receiver's address as metadata, and receivers recognise the sender by its address.
 *
 * <p>A chassis has the flows that receive from its {@link TunnelPeers} as soon as it has the port.
 * The others send to it only after it has confirmed these flows ({@link TunnelPlan}). So a change
 * of the encapsulation loses no frame.
 */
public final class SharedTunnels implements Feature {

  private static final String INVALID =
      "options:%s is neither geneve, vxlan nor gre, or has an invalid UDP port, so all tunnels stay"
          + " as they are; set one of them, for instance geneve:6081";

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.rows(Chassis.class), SharedTunnels::emit),
        Rule.forEach(new Domain.Once(), (once, network, out) -> check(network, out)));
  }

  private static void emit(UUID chassis, Reads network, Emission.Sink out) {
    var protocols = network.related(Underlay.SHARED, new Domain.Once());
    if (Remotes.isRemote(chassis, network)) {
      return;
    }
    var addresses = network.ask(new Underlay.Addresses(chassis));
    if (addresses.isEmpty()) {
      return;
    }
    int key = network.ask(new ChassisKey(chassis));
    var used = new LinkedHashSet<>(protocols);
    Underlay.ownTypes(chassis, network).forEach(type -> used.add(TunnelProtocol.of(type)));
    for (var protocol : used) {
      for (var address : addresses) {
        var layer = layer(protocol, address);
        var received = CaptureFlows.received(received(protocol, address, key), chassis, network);
        TunnelPeers.emit(chassis, layer, received, network, out);
      }
    }
    var ways = network.ask(new Underlay.WaysTo(chassis));
    for (int i = 0; i < ways.size(); i++) {
      var way = ways.get(i);
      var band = way.preferred() ? TunnelOutBands.PREFERRED_TUNNELS : TunnelOutBands.SPARE_TUNNELS;
      var priority = band.top().plus(-i);
      var there = Match.of(Field.CHASSIS, key);
      var layer = new Layer.Addressed(way.layer(), Family.of(addresses.get(0)));
      var sent = sent(way.protocol(), addresses.get(0), there, priority);
      TunnelPeers.emit(chassis, layer, CaptureFlows.sent(sent, chassis, network), network, out);
    }
    if (!protocols.isEmpty()) {
      emitTrials(chassis, key, addresses.get(0), network, out);
    }
  }

  /** Sends the probes of trials by the tunnel that they name, whichever one is in use. */
  private static void emitTrials(
      UUID chassis, int key, Address address, Reads network, Emission.Sink out) {
    for (var protocol : network.related(Underlay.SHARED, new Domain.Once())) {
      var probes = TunnelProbes.from(TunnelProbes.by(protocol)).and(Field.CHASSIS, key);
      TunnelPeers.emit(
          chassis,
          layer(protocol, address),
          sent(protocol, address, probes, TunnelOutBands.TRIALS.top()),
          network,
          out);
    }
    var own = TunnelProbes.from(TunnelProbes.BY_OWN).and(Field.CHASSIS, key);
    var types = network.ask(new Underlay.Encapsulations(chassis));
    var first = TunnelOutBands.TRIALS.top();
    for (var way : network.ask(new Underlay.OwnWaysTo(chassis))) {
      var priority = first.plus(-TunnelType.SEPARATE.indexOf(way.type()));
      TunnelPeers.emit(chassis, way.layer(), Tunnels.sent(way, own, priority), network, out);
    }
    if (types.contains(TunnelProtocol.GRE.toString())) {
      var last = first.plus(-TunnelType.SEPARATE.size());
      TunnelPeers.emit(
          chassis,
          layer(TunnelProtocol.GRE, address),
          sent(TunnelProtocol.GRE, address, own, last),
          network,
          out);
    }
  }

  private static Layer layer(TunnelProtocol protocol, Address other) {
    return new Layer.Addressed(new Layer.Tunnels(protocol.toString()), Family.of(other));
  }

  private static Flow sent(TunnelProtocol protocol, Address to, Match match, Priority priority) {
    var actions = Tunnels.through(protocol.type(), Optional.of(to), protocol.ofport());
    return Flow.of(
        Table.TUNNEL_OUT, priority, TunnelMarks.fitting(protocol.type(), match), actions);
  }

  private static Flow received(TunnelProtocol protocol, Address from, int key) {
    var actions = new ArrayList<>(TunnelHeader.read(protocol.type(), key));
    // The packet may go on to another chassis by the same port.
    actions.add(Action.mayReturn());
    var match = Match.of(Field.IN_PORT, protocol.ofport()).andTunnelSource(from);
    return Flow.of(Table.PHYSICAL_IN, PhysicalInBands.INTERFACES, match, actions)
        .then(TunnelHeader.next(protocol.type()));
  }

  private static void check(Reads network, Emission.Sink out) {
    var text = Underlay.option(network);
    if (!text.isEmpty() && TunnelProtocol.parse(text).isEmpty()) {
      out.problem(Impact.DEGRADED, "NbGlobal", "", INVALID.formatted(TunnelPlan.OPTION));
    }
  }
}
