package io.heddle.model.net;

import java.util.Locale;

/** What a host's shared tunnel port is used for, as in {@code SharedTunnel.use}. */
public enum TunnelUse {
  /** Nothing: Open vSwitch could not create the port. */
  FAILED,
  /** Nothing yet. */
  PREPARED,
  /** Others send to the host by this tunnel if they have no other one. */
  SPARE,
  /** The host uses this tunnel with all others that prefer it too. */
  PREFERRED,
  /** The same, and all connected hosts have the flows for it. */
  SETTLED;

  /** Returns the use with this text, which the store has checked. */
  public static TunnelUse of(String text) {
    return valueOf(text.toUpperCase(Locale.ROOT));
  }

  /** Whether others use the tunnel even if they have another one. */
  public boolean isPreferred() {
    return this == PREFERRED || this == SETTLED;
  }

  /** Whether others use the tunnel at all. */
  public boolean receives() {
    return this == SPARE || isPreferred();
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
