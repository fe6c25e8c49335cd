package io.heddle.model.migration;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The controller that serves a host during a migration: a value of {@code Migration.hosts}. */
public enum HostController {
  OVN,
  /** OVN still serves the host, which is expected to connect to Heddle. */
  MOVING,
  HEDDLE,
  /** Heddle still serves the host, which is expected to start ovn-controller. */
  RETURNING;

  public static Optional<HostController> named(String text) {
    return Stream.of(values()).filter(state -> state.text().equals(text)).findFirst();
  }

  /** Returns whether Heddle serves the host. Otherwise the host is a remote chassis. */
  public boolean isHeddle() {
    return this == HEDDLE || this == RETURNING;
  }

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
