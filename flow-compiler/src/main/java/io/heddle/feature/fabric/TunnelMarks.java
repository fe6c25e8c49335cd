package io.heddle.feature.fabric;

import static io.heddle.framework.flow.Action.load;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.UnescapeBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Mark;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.PacketActions.Move;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.TunnelOutBands;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.model.net.TunnelType;
import java.util.ArrayList;
import java.util.List;

/**
 * Carries each {@link Mark} in the Geneve option with the ports, so that no frame gets longer.
 *
 * <p>{@link Mark#REPLY} is the option's highest bit, which OVN ignores. A packet with another mark
 * has all its marks in place of the egress port, as a group that no switch has. So a host that does
 * not know marks drops it. The egress port takes the upper half, and the ingress port is lost, as
 * in VXLAN.
 */
public final class TunnelMarks {
  /** The groups from this number on stand for marks. */
  private static final int GROUPS = 0xfe00;

  private static final int PORT_BITS = 15;
  private static final int FIRST = Mark.REPLY.position();

  /** Packets whose way need not carry marks. */
  public static final Match PLAIN = Match.ALL.and(Mark.PACKED, false);

  /** Packets that must not take a way without marks. */
  public static final Match PACKED = Match.ALL.and(Mark.PACKED, true);

  private TunnelMarks() {}

  /** Restricts a match to the packets that a tunnel can carry. */
  static Match fitting(TunnelType type, Match match) {
    return type.carriesPorts() ? match : match.and(PLAIN);
  }

  static void emit(Emission.Sink out) {
    var layer = new Layer.Pipeline();
    var packed =
        Action.clone(
            load(Field.INPORT, 0),
            new Move(Field.OUTPORT, 0, Field.INPORT, 0, Short.SIZE),
            load(Field.OUTPORT, GROUPS),
            new Move(Field.MARKS, FIRST, Field.OUTPORT, 0, Mark.CARRIED),
            // The tunnel takes the highest bit of its upper half from there.
            new Move(Field.INPORT, PORT_BITS, Field.MARKS, FIRST, 1),
            Action.set(Mark.PACKED),
            Action.resubmit(Table.TUNNEL_OUT));
    var without = PLAIN;
    for (var mark : Mark.values()) {
      if (mark != Mark.REPLY && mark.number() < Mark.CARRIED) {
        out.flow(
            layer,
            Flow.of(Table.TUNNEL_OUT, TunnelOutBands.MARKS, without.and(mark, true), packed));
        without = without.and(mark, false);
      }
    }
    var toVteps = PACKED.and(Field.CHASSIS, ReservedPorts.VTEP_CHASSIS);
    out.flow(layer, Flow.of(Table.TUNNEL_OUT, TunnelOutBands.MARKS, toVteps));

    var arriving =
        Match.ALL.and(
            Field.OUTPORT, Bits.of(GROUPS), Field.OUTPORT.all().and(Bits.ones(Mark.CARRIED).not()));
    var unpacked =
        new ArrayList<Action>(
            List.of(
                new Move(Field.OUTPORT, 0, Field.MARKS, FIRST, Mark.CARRIED),
                new Move(Field.TUNNEL_PORTS, Short.SIZE, Field.OUTPORT, 0, Short.SIZE),
                load(Field.INPORT, 0)));
    var table = Table.TUNNEL_UNESCAPE;
    out.flow(layer, Flow.of(table, UnescapeBands.MARKS, arriving, unpacked).proceed());
    unpacked.add(NextHopMacs.UNESCAPE);
    out.flow(
        layer,
        Flow.of(table, UnescapeBands.ESCAPED_MARKS, arriving.and(NextHopMacs.ESCAPED), unpacked)
            .proceed());
  }
}
