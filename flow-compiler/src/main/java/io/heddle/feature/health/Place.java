package io.heddle.feature.health;

import io.heddle.feature.health.ServiceProbes.Sender;
import io.heddle.model.net.Address;
import java.util.UUID;

/**
 * The place of a checked service.
 *
 * @param sender the service, as the sender of answers
 * @param mac the MAC address of its VM
 * @param source the source address of probes
 * @param entrance the key of the port that gets the probes. For a network function it is not the
 *     port of the sender
 */
record Place(
    UUID chassis, String chassisName, Sender sender, long mac, Address source, long entrance) {
  /** The same place for a network function that gets the probes by another port. */
  Place through(long port) {
    return new Place(chassis, chassisName, sender, ServiceProbes.BEYOND, source, port);
  }

  /** Whether the VM forwards the probes instead of answering them. */
  boolean forwards() {
    return entrance != sender.inport();
  }
}
