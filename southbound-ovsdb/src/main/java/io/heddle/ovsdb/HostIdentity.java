package io.heddle.ovsdb;

import io.heddle.runtime.Scheduler;
import java.util.Optional;

/**
 * Facts about a connected host that can conflict with other hosts.
 *
 * @param formerChassis chassis of this connection before its system-id changed
 * @param address tunnel address; empty if the host has no valid one
 * @param addressNanos {@link Scheduler#nanos} when the host first reported the address
 */
record HostIdentity(Optional<String> formerChassis, Optional<String> address, long addressNanos) {
  static final HostIdentity UNKNOWN = new HostIdentity(Optional.empty(), Optional.empty(), 0);

  HostIdentity after(Optional<String> chassis) {
    return new HostIdentity(chassis, address, addressNanos);
  }

  HostIdentity at(Optional<String> current, long now) {
    return current.equals(address) ? this : new HostIdentity(formerChassis, current, now);
  }
}
