package io.heddle.model.bgp;

import java.time.Duration;

/** Limits of EVPN. */
public final class EvpnLimits {
  /** {@code EvpnRoute} rows of all switches together. */
  public static final int ROUTES = 100_000;

  /** VTEPs that get the floods of one switch. Their copies must fit into one batch of tunnels. */
  public static final int FLOODED_VTEPS = 100;

  /** Hosts at which the fabric may enter a router port that each host has. */
  public static final int ENTRANCES = 4;

  /** How long the sequence number of a MAC address is kept after its last route. */
  public static final Duration SEQUENCE_MEMORY = Duration.ofHours(1);

  private EvpnLimits() {}
}
