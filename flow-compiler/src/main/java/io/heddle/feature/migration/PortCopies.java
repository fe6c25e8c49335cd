package io.heddle.feature.migration;

import static io.heddle.flow.Action.load;
import static io.heddle.flow.Action.resubmit;

import io.heddle.engine.Reads;
import io.heddle.flow.Action;
import io.heddle.flow.Bits;
import io.heddle.flow.EgressTables.ExitBands;
import io.heddle.flow.Field;
import io.heddle.flow.Flag;
import io.heddle.flow.Flow;
import io.heddle.flow.Match;
import io.heddle.flow.Stage;
import io.heddle.flow.Table;
import io.heddle.flow.TransmissionTables.LocateBands;
import io.heddle.flow.TransmissionTables.UplinkBands;
import io.heddle.model.net.PortAddresses;
import io.heddle.plan.Emission;
import io.heddle.plan.Layer;
import io.heddle.topology.BoundPorts.Placed;
import io.heddle.topology.Topology.PortOf;
import io.heddle.topology.Uplinks;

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
