package io.heddle.feature.neighbour;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.Mac;
import io.heddle.model.net.PortAddresses;

/**
 * The second MAC address of a router's port. The port accepts frames for both addresses and sends
 * from the first. On a datapath that cannot create neighbour advertisements, a host that probes one
 * address gets a reply with the other, because Linux accepts such a reply only if the address has
 * changed.
 */
public final class SecondMac {
  /**
   * The bit in which both addresses differ: 0x80 of the second byte. It is neither the group bit
   * nor the local bit.
   */
  public static final int BIT = PortAddresses.SECOND_MAC_BIT;

  private SecondMac() {}

  /** Returns the other one of the two addresses. */
  public static long of(long mac) {
    return mac ^ 1L << BIT;
  }

  /**
   * Whether a router's port with this address has a second one, that is, whether the second address
   * is unused.
   */
  public record Free(Mac first) implements Query.Inline<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      long second = SecondMac.of(first.address());
      return network
          .related(Addressing.PORTS_WITH_MAC, new Mac(first.logicalSwitch(), second))
          .isEmpty();
    }
  }
}
