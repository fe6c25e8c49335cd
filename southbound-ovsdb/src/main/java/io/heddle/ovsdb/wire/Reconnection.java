package io.heddle.ovsdb.wire;

import java.util.OptionalInt;

/**
 * The timers of a host's connection to a controller or manager, in milliseconds.
 *
 * @param maxBackoff longest pause between attempts to connect. Open vSwitch also abandons each
 *     attempt after the present pause, which doubles from one second up to this value
 * @param inactivityProbe silence after which the host sends a probe, and again until it disconnects
 */
public record Reconnection(int maxBackoff, int inactivityProbe) {
  /** Without TLS a connection costs a member almost nothing, so hosts may return at once. */
  static final Reconnection PLAIN = new Reconnection(1_000, 5_000);

  /** Gives a busy member time for the handshake, and keeps connections while it pauses. */
  static final Reconnection ENCRYPTED = new Reconnection(8_000, 15_000);

  public static Reconnection of(String target) {
    return target.startsWith("ssl:") ? ENCRYPTED : PLAIN;
  }

  /** Whether a row has these values. */
  public boolean isIn(OptionalInt backoff, OptionalInt probe) {
    return backoff.equals(OptionalInt.of(maxBackoff))
        && probe.equals(OptionalInt.of(inactivityProbe));
  }

  /** The target and its timers, as columns of a Controller or Manager row. */
  public static RowValues columns(String target) {
    var timers = of(target);
    return RowValues.of()
        .with("target", target)
        .with("max_backoff", (long) timers.maxBackoff)
        .with("inactivity_probe", (long) timers.inactivityProbe);
  }
}
