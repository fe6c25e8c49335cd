package io.heddle.feature.fabric;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.load;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.TunnelExemptBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ControlTables.ErrorBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.SwitchInTables.AdmissionBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.TunnelErrorBands;
import io.heddle.framework.flow.TransmissionTables.TunnelOutBands;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.model.net.PortAddresses;
import java.util.List;

/**
 * ICMP errors for long packets without a controller. Since Linux 5.9, a Geneve or VXLAN device
 * answers a packet that exceeds the MTU of its route (skb_tunnel_check_pmtu). The error has the
 * packet's MAC addresses swapped, and seems to come from the other chassis. So the tunnel gets a
 * copy of each long packet, to an address that marks the error and contains the port to which it
 * returns.
 */
public final class KernelErrors {
  /** A local group address, without the 16 bits for the port. */
  private static final Bits MARK = Bits.of(0x0bfd_7fff_0000L);

  private static final Bits MARK_BITS = Bits.of(0xffff_ffff_0000L);

  /** Only tunnels may get these. */
  public static final Match COPIES = Match.ALL.and(Field.ETH_DST, MARK, MARK_BITS);

  private KernelErrors() {}

  /** Sends the copy from {@link Table#TUNNEL_OUT}. */
  static Action copy() {
    return Action.clone(
        load(Field.ETH_DST, MARK),
        new Action.Move(Field.INPORT, 0, Field.ETH_DST, 0, Short.SIZE),
        load(Field.OUTPORT, 0),
        clear(Flag.ANSWER),
        Action.clearMarks(),
        Action.resubmit(Table.TUNNEL_OUT));
  }

  static void emit(Emission.Sink out) {
    var layer = new Layer.Pipeline();
    out.flow(
        new Layer.Userspace(), Flow.of(Table.TUNNEL_OUT, TunnelOutBands.KERNEL_ERRORS, COPIES));
    for (int several : List.of(ReservedPorts.EVERYWHERE, ReservedPorts.VTEP_CHASSIS)) {
      out.flow(
          layer,
          Flow.of(
              Table.TUNNEL_OUT,
              TunnelOutBands.KERNEL_ERRORS.plus(1),
              COPIES.and(Field.CHASSIS, several)));
    }

    // A copy arrives if the route has a larger MTU than the chassis reports.
    out.flow(layer, Flow.of(Table.TUNNEL_EXEMPT, TunnelExemptBands.KERNEL_ERRORS.top(), COPIES));
    // In a tunnel, replies have the group bit in their source, which would turn these into the
    // mark.
    var similar =
        Match.ALL.and(Field.ETH_SRC, Bits.of(MARK.low() & ~PortAddresses.GROUP), MARK_BITS);
    out.flow(layer, Flow.of(Table.SWITCH_IN_ADMISSION, AdmissionBands.RESERVED_ADDRESSES, similar));
    var marked = Match.ALL.and(Field.ETH_SRC, MARK, MARK_BITS);
    for (var errors :
        List.of(
            Family.IPV4
                .of(marked)
                .and(Field.IP_PROTO, HeaderOffsets.ICMP)
                .and(Field.ICMPV4_TYPE, 3),
            Family.IPV6
                .of(marked)
                .and(Field.IP_PROTO, HeaderOffsets.ICMPV6)
                .and(Field.ICMPV6_TYPE, 2))) {
      out.flow(
          layer,
          Flow.of(
                  Table.TUNNEL_EXEMPT,
                  TunnelExemptBands.KERNEL_ERRORS,
                  errors,
                  new Action.Move(Field.ETH_SRC, 0, Field.INPORT, 0, Short.SIZE),
                  load(Field.ETH_SRC, MARK.low() & ~PortAddresses.GROUP),
                  load(Field.OUTPORT, 0),
                  clear(Flag.FROM_TUNNEL),
                  clear(Flag.LOOK_UP_AGAIN),
                  Action.mayReturn(),
                  Action.set(Flag.KERNEL_ERROR))
              .then(Stage.TUNNELS));
    }
    // The flows that find the router for a long packet find it for the error too.
    var error = Match.ALL.and(Flag.KERNEL_ERROR, true);
    out.flow(
        layer,
        Flow.of(Table.TUNNEL_OUT, TunnelOutBands.KERNEL_ERRORS.top(), error)
            .then(Table.TUNNEL_ERROR));
    out.flow(
        layer,
        Flow.of(
            Table.ROUTER_ERROR,
            ErrorBands.KERNEL_ERRORS,
            error,
            clear(Flag.KERNEL_ERROR),
            Action.resubmit(Stage.ROUTER_ADMISSION)));
    out.flow(
        layer,
        Flow.of(
                Table.TUNNEL_ERROR,
                TunnelErrorBands.KERNEL_ERRORS,
                error,
                clear(Flag.KERNEL_ERROR),
                Action.move(Field.INPORT, Field.OUTPORT),
                load(Field.INPORT, 0))
            .then(Stage.DELIVERY));
  }
}
