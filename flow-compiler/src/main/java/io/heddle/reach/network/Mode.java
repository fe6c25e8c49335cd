package io.heddle.reach.network;

/** What counts as reaching a port. */
public enum Mode {
  /** The first packet arrives, to whichever MAC address and IP address it is sent. */
  ANY_WAY,
  /** The first packet arrives by the way that a VM takes, with its routes and after ARP. */
  USUAL_WAY,
  /** The same, and the reply returns. */
  CONVERSATION
}
