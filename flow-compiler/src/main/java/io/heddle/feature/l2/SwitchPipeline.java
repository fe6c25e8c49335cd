package io.heddle.feature.l2;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.framework.flow.ArrivalTables.TunnelInBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.EgressTables.DeliverBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.LookupBands;
import io.heddle.framework.flow.LookupTables.UnknownBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.SwitchInTables.AdmissionBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.LocateBands;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import java.util.List;

/**
 * Flows that every switch needs, whatever its ports. They include the tables' miss rules. Frames
 * from a group address are dropped. Frames to a group address go to all ports. Frames to an address
 * that is neither configured nor learned are dropped. Frames from a tunnel never enter another
 * tunnel.
 */
public final class SwitchPipeline implements Feature {
  private static final Bits GROUP_BIT = Bits.of(0x0100_0000_0000L);

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(Rule.fixed(SwitchPipeline::emit));
  }

  private static void emit(Emission.Sink out) {
    var layer = new Layer.Pipeline();
    Table.all().stream()
        .filter(table -> table.miss().isPresent())
        .forEach(table -> out.flow(layer, Flow.onMiss(table)));

    var fromGroup = Match.ALL.and(Field.ETH_SRC, GROUP_BIT, GROUP_BIT);
    out.flow(layer, Flow.of(Table.SWITCH_IN_ADMISSION, AdmissionBands.GROUP_SOURCES, fromGroup));

    var toGroup = Match.ALL.and(Field.ETH_DST, GROUP_BIT, GROUP_BIT);
    out.flow(
        layer,
        Flow.of(
                Table.SWITCH_IN_LOOKUP,
                LookupBands.FLOOD,
                toGroup,
                load(Field.OUTPORT, ReservedPorts.FLOOD))
            .then(Stage.AFTER_LOOKUP));
    out.flow(
        layer,
        Flow.of(Table.SWITCH_IN_LOOKUP, LookupBands.UNKNOWN, Match.ALL, resubmit(Table.LEARNED))
            .then(Table.SWITCH_IN_UNKNOWN));
    out.flow(
        layer, Flow.of(Table.SWITCH_IN_UNKNOWN, UnknownBands.DROPPED, Match.of(Field.OUTPORT, 0)));

    out.flow(
        layer,
        Flow.of(Table.TUNNEL_IN, TunnelInBands.LOOKUP, Match.ALL.and(Flag.LOOK_UP_AGAIN, true))
            .then(Stage.LOOKUP));
    // The sender knew only the chassis of the destination; this chassis knows its port.
    out.flow(
        layer,
        Flow.of(
                Table.TUNNEL_IN,
                TunnelInBands.LOOKUP.plus(10),
                Match.of(Field.OUTPORT, ReservedPorts.SOMEWHERE))
            .then(Stage.LOOKUP));
    out.flow(
        layer,
        Flow.of(Table.LOCATE, LocateBands.FROM_TUNNELS, Match.ALL.and(Flag.FROM_TUNNEL, true))
            .then(Stage.DELIVERY));
    out.flow(
        layer,
        Flow.of(Table.LOCATE, LocateBands.GROUPS, Match.of(Field.OUTPORT, ReservedPorts.SOMEWHERE))
            .then(Stage.TRANSMISSION));
    // Frames for a group without ports on this chassis.
    for (int group : List.of(ReservedPorts.FLOOD, ReservedPorts.UNKNOWN)) {
      out.flow(
          layer, Flow.of(Table.DELIVER, DeliverBands.NO_PORTS, Match.of(Field.OUTPORT, group)));
    }
  }
}
