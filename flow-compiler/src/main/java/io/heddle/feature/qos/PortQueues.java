package io.heddle.feature.qos;

import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.pipeline.Zones;
import io.heddle.framework.topology.BoundPorts.Placed;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.Uplinks;
import io.heddle.framework.topology.Uplinks.Uplink;
import io.heddle.model.host.PortQueue;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Optional;

/**
 * Queues in which a port's frames wait for the physical network ({@link PortQueue}). A port has one
 * on its chassis if its switch is connected to such a network there.
 */
public final class PortQueues {
  private PortQueues() {}

  /** The queue of a VM's port at one of its interfaces, if it has one. */
  public static Optional<Action> of(Placed placed, Reads network) {
    return placed.port().queued() && uplink(placed, network).isPresent()
        ? network
            .get(LogicalSwitchPort.class, placed.port().uuid())
            .flatMap(PortQueue::of)
            .flatMap(queue -> Zones.at(placed, network))
            .map(zone -> new Action.Queue(zone.zone()))
        : Optional.empty();
  }

  /** The link into the physical network of a port's switch, on the chassis of an interface. */
  public static Optional<Uplink> uplink(Placed placed, Reads network) {
    return network.first(
        Uplinks.UPLINKS, new Site(placed.port().logicalSwitch(), placed.binding().chassis()));
  }
}
