package io.heddle.framework.pipeline;

import io.heddle.engine.Reads;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.Topology.Port;
import java.util.UUID;

/**
 * A port's own share of each {@link Meter}, so that a VM that floods the controller does not affect
 * other ports. The share follows from the connection tracking zone, which is different for each VM
 * of a chassis. Containers have shares of their own, with or without a zone.
 */
public final class PortShare {
  private PortShare() {}

  /** Returns the share of a placed port. */
  public static int of(UUID port, Reads network) {
    var placed = network.ask(new WhereaboutsOf(port)).placed().orElseThrow();
    var row = placed.port();
    return Zones.at(placed, network)
        .filter(zone -> row.tag() == 0)
        .map(zone -> Meter.share(0, zone.zone()))
        .orElseGet(() -> withoutZone(row.datapath(), row.key()));
  }

  /** Returns the share of a port of a container, a machine or a physical network. */
  public static int withoutZone(Port port) {
    return withoutZone(port.datapath(), port.key());
  }

  /**
   * These shares are counted from the highest number down, so that they rarely equal those of
   * zones.
   */
  public static int withoutZone(int datapath, int port) {
    return Meter.share(-datapath, -port);
  }
}
