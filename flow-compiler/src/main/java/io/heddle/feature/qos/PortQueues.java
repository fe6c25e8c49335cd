package io.heddle.feature.qos;

import io.heddle.engine.Reads;
import io.heddle.flow.Action;
import io.heddle.model.PortQueue;
import io.heddle.pipeline.Zones.ZoneOf;
import io.heddle.topology.Topology.Port;
import io.heddle.topology.Topology.Site;
import io.heddle.topology.Topology.WhereaboutsOf;
import io.heddle.topology.Uplinks;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Optional;

/**
 * Queues in which a port's frames wait for the physical network ({@link PortQueue}). A port has one
 * on its chassis if its switch is connected to such a network there.
 */
public final class PortQueues {
  private PortQueues() {}

  /** The queue of a port, if it has one. */
  public static Optional<Action> of(Port port, Reads network) {
    return port.queued() && connected(port, network)
        ? network
            .get(LogicalSwitchPort.class, port.uuid())
            .flatMap(PortQueue::of)
            .flatMap(queue -> network.ask(new ZoneOf(port.uuid())))
            .map(zone -> new Action.Queue(zone.zone()))
        : Optional.empty();
  }

  /** Whether a port's chassis connects its switch with a physical network. */
  public static boolean connected(Port port, Reads network) {
    return network
        .ask(new WhereaboutsOf(port.uuid()))
        .placed()
        .map(placed -> new Site(port.logicalSwitch(), placed.binding().chassis()))
        .flatMap(site -> network.first(Uplinks.UPLINKS, site))
        .isPresent();
  }
}
