package io.heddle.framework.topology;

import io.heddle.engine.Reads;
import io.heddle.v1.Chassis;
import java.util.UUID;

/**
 * Open vSwitch's userspace datapath. In Open vSwitch 3.1.0 this datapath aborts on a packet of an
 * expired connection whose translation changed neither addresses nor ports. So such a chassis gets
 * no flow that begins these connections.
 */
public final class UserspaceDatapath {
  private UserspaceDatapath() {}

  public static boolean isUsedBy(UUID chassis, Reads network) {
    return network.ask(new Topology.AbilitiesOf(chassis)).userspace();
  }

  /** Whether the host has reported this datapath for its integration bridge. */
  public static boolean isUsedBy(Chassis row) {
    return Topology.AbilitiesOf.isUserspace(row);
  }
}
