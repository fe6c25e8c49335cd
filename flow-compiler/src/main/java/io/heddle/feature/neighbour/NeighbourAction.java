package io.heddle.feature.neighbour;

import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.framework.punt.PuntedPacket;
import java.util.Optional;
import java.util.UUID;

/** An action that {@link NeighbourTable} asks for. */
sealed interface NeighbourAction {
  /** A waiting packet, and the chassis whose switch sent the packet-in. */
  record Held(UUID chassis, PuntedPacket packet) {}

  /**
   * Ask for the MAC address of a neighbour.
   *
   * @param mac the MAC address to ask; empty to ask all
   * @param chassis the chassis to ask from; empty for any
   */
  record Ask(Neighbour neighbour, Optional<Long> mac, Optional<UUID> chassis)
      implements NeighbourAction {}

  /** Send a packet on to its next hop. */
  record Forward(Neighbour neighbour, Held held, long mac) implements NeighbourAction {}

  /** Send an ICMP error to the sender of a packet, because its next hop does not answer. */
  record Unreachable(Neighbour neighbour, Held held) implements NeighbourAction {}

  /** Write the MAC address of a neighbour to its row. */
  record Learn(Neighbour neighbour, long mac) implements NeighbourAction {}

  /** Delete the row of a neighbour. */
  record Forget(Neighbour neighbour) implements NeighbourAction {}
}
