package io.heddle.ovsdb;

import java.time.Instant;
import java.util.List;

/**
 * Current state of one OVSDB connection.
 *
 * @param chassis name of the chassis; empty until the host has reported it
 * @param peer the host's end, "ADDRESS:PORT"
 * @param local Heddle's end, "ADDRESS:PORT"
 * @param since when the connection was opened
 * @param tunnels number of working tunnels to other chassis
 * @param openVSwitch version of Open vSwitch, or empty
 * @param unheard the gateways that do not answer this one over a provider network
 */
public record OvsdbHost(
    String chassis,
    State state,
    String peer,
    String local,
    Instant since,
    int tunnels,
    String openVSwitch,
    List<String> unheard) {
  /** State of a connection. */
  public enum State {
    /**
     * The host has not reported its chassis yet, its settings cannot be used, or the chassis is
     * remote.
     */
    JOINING,
    /** The host is not admitted. */
    WAITING,
    /** This member observes and configures the chassis over this connection. */
    CONNECTED,
    /** Another member owns the chassis, and observes and configures it. */
    STANDBY,
    /** An earlier connection of the same chassis is still alive. */
    REFUSED;

    /** Whether the chassis is known and this is its only or first connection. */
    boolean known() {
      return this == CONNECTED || this == STANDBY;
    }
  }
}
