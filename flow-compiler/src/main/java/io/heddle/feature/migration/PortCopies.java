package io.heddle.feature.migration;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.EgressTables.ExitBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.LocateBands;
import io.heddle.framework.flow.TransmissionTables.UplinkBands;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.Placed;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.PortAddresses;

/**
 * Copies the frames for a port to all its interfaces that are not blocked. As in OVN, the copies
 * take tunnels even in a switch with a physical network, which knows only one place of a MAC
 * address.
 */
final class PortCopies {
  private static final Bits GROUP = Bits.of(PortAddresses.GROUP);

  private PortCopies() {}

  static void emit(Placed placed, Reads network, Emission.Sink out) {
    var active = placed.each().stream().map(Placed::binding).filter(at -> !at.waiting()).toList();
    var port = placed.port();
    var to = Match.of(Field.DATAPATH, port.datapath()).and(Field.OUTPORT, port.key());
    var layer = new Layer.Datapath(port.logicalSwitch());
    var own = to.and(Field.INPORT, port.key()).and(Field.ETH_DST, GROUP, GROUP);
    out.flow(layer, Flow.of(Table.PHYSICAL_OUT, ExitBands.OWN_BROADCASTS.top(), own));
    if (active.size() < 2) {
      return;
    }
    var copies =
        active.stream()
            .map(at -> at.chassisKey())
            .sorted()
            .map(
                chassis -> Action.clone(load(Field.CHASSIS, chassis), resubmit(Stage.TRANSMISSION)))
            .toList();
    out.flow(layer, Flow.of(Table.LOCATE, LocateBands.PORTS.top(), to, copies));
    var uplinks = network.related(Uplinks.NETWORK_PORTS, port.logicalSwitch());
    if (!uplinks.isEmpty()) {
      // The receivers apply all rules, as they do to frames from the physical network.
      out.flow(
          layer,
          Flow.of(Table.UPLINK, UplinkBands.SEVERAL_INTERFACES, to, Action.clear(Flag.ANSWER))
              .proceed());
    }
    // The physical network may flood a frame to all chassis. Only those of the port pass it on.
    for (var uplink : uplinks) {
      var arrived = to.and(Field.INPORT, network.ask(new PortOf(uplink)).orElseThrow().key());
      out.flow(layer, Flow.of(Table.UPLINK, UplinkBands.SEVERAL_INTERFACES.plus(1), arrived));
      for (var at : active) {
        out.flow(
            new Layer.Host(at.chassis()),
            Flow.of(
                    Table.UPLINK,
                    UplinkBands.SEVERAL_INTERFACES.top(),
                    arrived,
                    Action.clear(Flag.ANSWER))
                .proceed());
      }
    }
  }
}
