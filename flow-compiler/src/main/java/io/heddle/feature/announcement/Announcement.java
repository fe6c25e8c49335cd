package io.heddle.feature.announcement;

import io.heddle.model.net.Address;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/**
 * An address that one chassis announces in the physical network of a switch.
 *
 * @param switchPort the port of the VM, or the port that leads to the address's router
 * @param ip empty if only the MAC address is announced
 * @param period the longest pause between announcements, if they never end
 */
record Announcement(
    UUID chassis,
    UUID switchPort,
    boolean ofVm,
    long mac,
    Optional<Address> ip,
    Optional<Duration> period) {}
