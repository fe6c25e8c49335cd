package io.heddle.feature.fabric;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.move;
import static io.heddle.framework.flow.Action.set;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.TunnelExemptBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Mark;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.PacketActions.Move;
import io.heddle.framework.flow.Table;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.TunnelType;
import java.util.ArrayList;
import java.util.List;

/**
 * What a frame's header in the tunnel contains. Geneve (RFC 8926) has the frame's network as the
 * VNI and its ingress and egress ports as an option, so the receiver delivers the frame without a
 * lookup. VXLAN (RFC 7348) and GRE (RFC 2890) have only the VNI or key, which {@link
 * Table#TUNNEL_KEY} chose, so the receiver looks up the destination again.
 *
 * <p>The group bit of the frame's source address carries {@link Flag#ANSWER}. All tunnels have room
 * for it, and it makes no frame longer. Only Geneve has room for {@link TunnelMarks}.
 */
final class TunnelHeader {
  private static final int PORT_BITS = 15;
  private static final int OUTPORT_BITS = 16;
  private static final int REPLY_BIT = OUTPORT_BITS + PORT_BITS;

  /** The host would look for a route of marked tunnel packets, and might have none. */
  static final Action UNMARKED = load(Field.PACKET_MARK, 0);

  /** The bit of a MAC address that makes it a group's. No frame has it in its source address. */
  private static final int GROUP_BIT = Long.numberOfTrailingZeros(PortAddresses.GROUP);

  private TunnelHeader() {}

  /** Actions of the sender. */
  static List<Action> written(TunnelType type) {
    var actions = new ArrayList<Action>();
    if (type.carriesPorts()) {
      actions.add(move(Field.DATAPATH, Field.TUNNEL_ID));
      actions.add(new Move(Field.OUTPORT, 0, Field.TUNNEL_PORTS, 0, OUTPORT_BITS));
      actions.add(new Move(Field.INPORT, 0, Field.TUNNEL_PORTS, OUTPORT_BITS, PORT_BITS));
      actions.add(new Move(Field.MARKS, Mark.REPLY.position(), Field.TUNNEL_PORTS, REPLY_BIT, 1));
    }
    actions.add(new Move(Field.FLAGS, Flag.ANSWER.number(), Field.ETH_SRC, GROUP_BIT, 1));
    return actions;
  }

  /**
   * Actions of the receiver.
   *
   * @param from chassis_key of the sender
   */
  static List<Action> read(TunnelType type, int from) {
    var actions = new ArrayList<Action>();
    actions.add(move(Field.TUNNEL_ID, Field.DATAPATH));
    if (type.carriesPorts()) {
      actions.add(new Move(Field.TUNNEL_PORTS, 0, Field.OUTPORT, 0, OUTPORT_BITS));
      actions.add(new Move(Field.TUNNEL_PORTS, OUTPORT_BITS, Field.INPORT, 0, PORT_BITS));
      actions.add(new Move(Field.TUNNEL_PORTS, REPLY_BIT, Field.MARKS, Mark.REPLY.position(), 1));
    }
    actions.add(load(Field.CHASSIS, from));
    actions.add(set(Flag.FROM_TUNNEL));
    if (!type.carriesPorts()) {
      actions.add(set(Flag.LOOK_UP_AGAIN));
    }
    return actions;
  }

  /** The table after {@link #read}. */
  static Table next(TunnelType type) {
    return type.carriesPorts() ? Table.TUNNEL_EXEMPT : Table.TUNNEL_SENDER;
  }

  /** The receiver's flow for frames that {@link Flag#ANSWER} was set for. */
  static Flow answers() {
    var group = Bits.of(PortAddresses.GROUP);
    var marked = Match.ALL.and(Field.ETH_SRC, group, group);
    var source = new Action.Load(Field.ETH_SRC, GROUP_BIT, 1, Bits.ZERO);
    return Flow.of(Table.TUNNEL_EXEMPT, TunnelExemptBands.ANSWERS, marked, source, set(Flag.ANSWER))
        .proceed();
  }
}
