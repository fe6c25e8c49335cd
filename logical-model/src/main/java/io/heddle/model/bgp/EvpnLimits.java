package io.heddle.model.bgp;

/** Limits of EVPN. */
public final class EvpnLimits {
  /** {@code EvpnRoute} rows of all switches together. */
  public static final int ROUTES = 100_000;

  /** VTEPs that get the floods of one switch. Their copies must fit into one batch of tunnels. */
  public static final int FLOODED_VTEPS = 100;

  /** Hosts at which the fabric may enter a router port that each host has. */
  public static final int ENTRANCES = 4;

  private EvpnLimits() {}
}
