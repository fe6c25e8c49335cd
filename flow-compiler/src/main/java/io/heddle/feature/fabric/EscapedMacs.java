package io.heddle.feature.fabric;

import static io.heddle.feature.fabric.NextHopMacs.ESCAPED;
import static io.heddle.feature.fabric.NextHopMacs.FRAMES;
import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.ArrivalTables.UnescapeBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.SwitchInTables.AdmissionBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.v1.Chassis;
import java.util.List;
import java.util.UUID;

/**
 * Lets machines have MAC addresses of the form that stands for next hops ({@link NextHopMacs}).
 * VXLAN and GRE carry no output port, so the receiver knows a packet without a next hop only by
 * such an address. A real one therefore has the group bit while the frame is in a tunnel. Frames
 * that VMs send to these group addresses are dropped.
 */
public final class EscapedMacs implements Feature {
  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.fixed(EscapedMacs::emit),
        Rule.forEach(Domain.rows(Chassis.class), EscapedMacs::emitOwn));
  }

  private static void emit(Emission.Sink out) {
    var layer = new Layer.Pipeline();
    out.flow(layer, Flow.of(Table.SWITCH_IN_ADMISSION, AdmissionBands.RESERVED_ADDRESSES, ESCAPED));
    // Answers that a router relays to the DHCP clients of another chassis have no output port.
    for (int none : List.of(ReservedPorts.NEXTHOP, 0)) {
      out.flow(layer, Flow.of(Table.TUNNEL_ESCAPE, 20, FRAMES.and(Field.OUTPORT, none)).proceed());
    }
    out.flow(layer, Flow.of(Table.TUNNEL_ESCAPE, 10, FRAMES, NextHopMacs.ESCAPE).proceed());
    out.flow(
        layer,
        Flow.of(Table.TUNNEL_UNESCAPE, UnescapeBands.ADDRESSES, ESCAPED, NextHopMacs.UNESCAPE)
            .proceed());
    var withoutPort = FRAMES.and(Flag.LOOK_UP_AGAIN, true);
    out.flow(
        layer,
        Flow.of(
                Table.TUNNEL_UNESCAPE,
                UnescapeBands.ADDRESSES,
                withoutPort,
                load(Field.OUTPORT, ReservedPorts.NEXTHOP))
            .proceed());
  }

  /** Frames for this chassis take no tunnel. */
  private static void emitOwn(UUID chassis, Reads network, Emission.Sink out) {
    var here = FRAMES.and(Field.CHASSIS, network.ask(new ChassisKey(chassis)));
    out.flow(new Layer.Host(chassis), Flow.of(Table.TUNNEL_ESCAPE, 30, here).proceed());
  }
}
