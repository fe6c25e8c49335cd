package io.heddle.reach.network;

/** What counts as reaching a port. */
public enum Mode {
  /**
   * The first packet arrives, to whichever MAC address it is sent, also at a link-local address.
   */
  ANY_WAY,
  /** The first packet arrives by the way that a VM takes: directly within its switch. */
  USUAL_WAY,
  /** The same, and the reply returns. */
  CONVERSATION
}
