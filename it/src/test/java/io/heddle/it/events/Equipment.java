package io.heddle.it.events;

/** What the provider network does with the frames of hosts. */
enum Equipment {
  /** A switch that carries everything. */
  PLAIN,
  /** The switch floods no unknown unicast to hosts. */
  NO_UNKNOWN_UNICAST,
  /** The switch accepts only the MAC addresses that are in rows. */
  LISTED_MACS,
  /** Hosts reach the upstream router, but not each other. */
  ISOLATED_PORTS,
  /**
   * Hosts share no segment. Each has a router that answers by proxy ARP and takes all IP packets,
   * and an agent routes each external address to its host.
   */
  PROXY_ARP
}
