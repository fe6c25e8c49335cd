package io.heddle.model.gateway;

import io.heddle.runtime.Timings;
import io.heddle.v1.Chassis;
import java.time.Duration;
import java.util.Locale;

/** The values of {@code drain_stage}. A drain passes them in this order, and a return backwards. */
public enum DrainStage {
  IN_SERVICE,
  /** A gateway that would take over may not work, so nothing has changed yet. */
  BLOCKED,
  /** The host has its roles, but gateways do not announce its router ports. */
  PREPARING,
  /** Other hosts have its roles, and do not announce the ports yet. */
  HANDING_OVER,
  /** The new gateways announce the ports, and BGP peers get the new routes. */
  ANNOUNCING,
  /** Ports still need the host, or it may not have its new flows. */
  INCOMPLETE,
  DRAINED;

  /** Bridges learn from cached flows when these are revalidated. */
  private static final Duration SETTLING = Timings.REVALIDATION.multipliedBy(3);

  /** Hosts hand a gateway over in three seconds, and peers pass routes on meanwhile. */
  private static final Duration HANDOVER = Duration.ofSeconds(4);

  public static DrainStage of(Chassis chassis) {
    return chassis.hasDrainStage()
        ? valueOf(chassis.getDrainStage().toUpperCase(Locale.ROOT).replace('-', '_'))
        : IN_SERVICE;
  }

  /** Returns the row with this stage. */
  public Chassis.Builder in(Chassis chassis) {
    return this == IN_SERVICE
        ? chassis.toBuilder().clearDrainStage()
        : chassis.toBuilder().setDrainStage(name().toLowerCase(Locale.ROOT).replace('_', '-'));
  }

  /** Whether the host is the last choice for its roles. */
  public boolean hasMoved() {
    return compareTo(HANDING_OVER) >= 0;
  }

  /** Whether gateways do not announce the host's router ports. */
  public boolean isSilent() {
    return this == PREPARING || this == HANDING_OVER;
  }

  /** Whether the stage answers a request to drain the host. */
  public boolean isVerdict() {
    return this == BLOCKED || this == INCOMPLETE || this == DRAINED;
  }

  /** How long the stage lasts after the hosts have its flows. */
  public Duration pause() {
    if (this == ANNOUNCING) {
      return HANDOVER;
    }
    return isSilent() ? SETTLING : Duration.ZERO;
  }
}
