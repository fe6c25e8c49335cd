package io.heddle.feature.migration;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.DropCause;
import io.heddle.framework.flow.EgressTables.ExitBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.LocateBands;
import io.heddle.framework.flow.TransmissionTables.TunnelOutBands;
import io.heddle.framework.flow.TransmissionTables.UplinkBands;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.Binding;
import io.heddle.framework.topology.BoundPorts.Placed;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.PortAddresses;
import java.util.List;

/**
 * Copies the frames for a port to all its interfaces, also to blocked ones, because only their
 * hosts know when the block ends. As in OVN, the copies take tunnels even in a switch with a
 * physical network, which knows only one place of a MAC address. There, only the port's own hosts
 * make copies while all further interfaces wait, so that frames keep their full size.
 */
final class PortCopies {
  private static final Bits GROUP = Bits.of(PortAddresses.GROUP);

  private PortCopies() {}

  static void emit(Placed placed, Reads network, Emission.Sink out) {
    var all = placed.each().stream().map(Placed::binding).filter(at -> !at.barred()).toList();
    var waiting = all.stream().filter(Binding::waiting).toList();
    var port = placed.port();
    var to = Match.of(Field.DATAPATH, port.datapath()).and(Field.OUTPORT, port.key());
    var layer = new Layer.Datapath(port.logicalSwitch());
    var own = to.and(Field.INPORT, port.key()).and(Field.ETH_DST, GROUP, GROUP);
    out.flow(layer, Flow.of(Table.PHYSICAL_OUT, ExitBands.OWN_BROADCASTS.top(), own));
    if (all.size() < 2) {
      return;
    }
    for (var at : waiting) {
      var tooLarge = to.and(Field.CHASSIS, at.chassisKey()).and(Flag.TOO_LARGE, true);
      out.flow(
          layer,
          Flow.of(Table.TUNNEL_OUT, TunnelOutBands.TOO_LARGE_COPIES, tooLarge)
              .because(DropCause.TOO_LARGE));
    }
    var uplinks = network.related(Uplinks.NETWORK_PORTS, port.logicalSwitch());
    if (!uplinks.isEmpty() && waiting.size() == all.size() - 1) {
      var holder = new Layer.Host(placed.binding().chassis());
      out.flow(holder, copies(to, all));
      out.flow(holder, tunnelled(UplinkBands.SEVERAL_INTERFACES, to));
      for (var at : waiting) {
        out.flow(new Layer.Host(at.chassis()), copies(to, List.of(placed.binding(), at)));
      }
      return;
    }
    out.flow(layer, copies(to, all));
    if (!uplinks.isEmpty()) {
      out.flow(layer, tunnelled(UplinkBands.SEVERAL_INTERFACES, to));
    }
    // The physical network may flood a frame to all chassis. Only those of the port pass it on.
    for (var uplink : uplinks) {
      var arrived = to.and(Field.INPORT, network.ask(new PortOf(uplink)).orElseThrow().key());
      out.flow(layer, Flow.of(Table.UPLINK, UplinkBands.SEVERAL_INTERFACES.plus(1), arrived));
      for (var at : all) {
        out.flow(
            new Layer.Host(at.chassis()), tunnelled(UplinkBands.SEVERAL_INTERFACES.top(), arrived));
      }
    }
  }

  private static Flow copies(Match frames, List<Binding> interfaces) {
    var copies =
        interfaces.stream()
            .map(Binding::chassisKey)
            .sorted()
            .map(
                chassis -> Action.clone(load(Field.CHASSIS, chassis), resubmit(Stage.TRANSMISSION)))
            .toList();
    return Flow.of(Table.LOCATE, LocateBands.PORTS.top(), frames, copies);
  }

  /** The receivers apply all rules, as they do to frames from the physical network. */
  private static Flow tunnelled(Priority priority, Match frames) {
    return Flow.of(Table.UPLINK, priority, frames, Action.clear(Flag.ANSWER)).proceed();
  }
}
