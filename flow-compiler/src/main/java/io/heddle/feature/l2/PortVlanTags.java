package io.heddle.feature.l2;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.mirror.Mirroring;
import io.heddle.feature.security.SecuredPorts;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.Placed;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.PortVlans;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.problem.Impact;
import java.util.List;
import java.util.UUID;

/**
 * Ports that have only some of the VLANs of their switch, like trunk and access ports of physical
 * switches ({@link PortVlans}). A frame has the tag of its VLAN everywhere in the switch, also if
 * the port sent it without one. Frames of other VLANs are dropped at the port, in both directions.
 *
 * <p>The addresses of such ports are valid only in their VLANs. So the switch learns them, for each
 * VLAN separately, and does not answer requests for them.
 */
public final class PortVlanTags implements Feature {
  /** Ports whose rows restrict their VLANs. */
  private static final Domain<UUID> VLAN_PORTS = Topology.ports(port -> port.vlans().isPresent());

  private static final int OWN = 110;
  private static final int TRUNKS = 100;

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(Rule.forEach(VLAN_PORTS, PortVlanTags::emit));
  }

  private static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var port = network.ask(new PortOf(uuid)).orElseThrow();
    var vlans = port.vlans().orElseThrow();
    var impact = vlans.applies() ? Impact.FAILURE : Impact.DEGRADED;
    vlans.fault().ifPresent(fault -> out.problem(impact, "LogicalSwitchPort", port.name(), fault));
    if (vlans.applies()) {
      network
          .ask(new WhereaboutsOf(uuid))
          .placed()
          .map(Placed::each)
          .orElse(List.of())
          .forEach(
              placed -> {
                emitEntrance(placed, vlans, network, out);
                emitExit(placed, vlans, network, out);
              });
    }
  }

  private static void emitEntrance(
      Placed placed, PortVlans vlans, Reads network, Emission.Sink out) {
    var port = placed.port();
    var layer = new Layer.Host(placed.binding().chassis());
    var sent = Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, port.key());
    var next = SecuredPorts.entrance(port, network);
    if (vlans.tag() != 0) {
      var plain = VlanFrames.withoutVlan(sent);
      out.flow(layer, Flow.of(Table.VLAN_IN, OWN, plain, VlanFrames.addTag(vlans)).then(next));
    } else if (vlans.untagged()) {
      out.flow(layer, Flow.of(Table.VLAN_IN, OWN, VlanFrames.withoutVlan(sent)).then(next));
    }
    if (vlans.strips() && !vlans.trunks().isEmpty()) {
      out.flow(layer, Flow.of(Table.VLAN_IN, OWN, VlanFrames.ofOwn(vlans, sent)).then(next));
    }
    for (var tagged : VlanFrames.ofTrunks(vlans, sent)) {
      out.flow(layer, Flow.of(Table.VLAN_IN, TRUNKS, tagged).then(next));
    }
  }

  private static void emitExit(Placed placed, PortVlans vlans, Reads network, Emission.Sink out) {
    var port = placed.port();
    var layer = new Layer.Host(placed.binding().chassis());
    var delivered = Match.of(Field.DATAPATH, port.datapath()).and(Field.OUTPORT, port.key());
    var output = Mirroring.output(port, placed.binding().ofport(), network);
    if (vlans.strips()) {
      var own = VlanFrames.ofOwn(vlans, delivered);
      out.flow(layer, Flow.of(Table.VLAN_OUT, OWN, own, Action.Vlan.POP, output));
    } else if (vlans.untagged()) {
      out.flow(layer, Flow.of(Table.VLAN_OUT, OWN, VlanFrames.withoutTag(delivered), output));
    }
    for (var tagged : VlanFrames.ofTrunks(vlans, delivered)) {
      out.flow(layer, Flow.of(Table.VLAN_OUT, TRUNKS, tagged, output));
    }
  }
}
