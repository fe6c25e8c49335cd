package io.heddle.topology;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.v1.Chassis;
import java.util.UUID;

/**
 * Whether a chassis uses Open vSwitch's userspace datapath. In Open vSwitch 3.1.0 this datapath
 * aborts on a packet of an expired connection whose translation changed neither addresses nor
 * ports. So such a chassis gets no flow that begins these connections.
 */
public record UserspaceDatapath(UUID chassis) implements Query<Boolean> {
  @Override
  public Boolean answer(Reads network) {
    return network.get(Chassis.class, chassis).filter(UserspaceDatapath::isUsedBy).isPresent();
  }

  /** Whether the host has reported this datapath for its integration bridge. */
  public static boolean isUsedBy(Chassis row) {
    return row.getOtherConfigOrDefault("datapath-type", "").equals("netdev");
  }
}
