package io.heddle.ovsdb;

import io.heddle.ovsdb.wire.ConnectionEnd;
import io.heddle.ovsdb.wire.OvsdbConnection;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Probes a host and closes its connection if it does not answer. */
final class HostProbe {
  private final SessionContext context;
  private final OvsdbConnection connection;
  private final BooleanSupplier open;

  /** {@link Scheduler#nanos} of the first probe since the host was last heard. */
  private long probedAt;

  HostProbe(SessionContext context, OvsdbConnection connection, BooleanSupplier open) {
    this.context = context;
    this.connection = connection;
    this.open = open;
    this.probedAt = connection.heardNanos();
  }

  /** Starts periodic probes, which continue while the connection is open. */
  void beat() {
    connection.later(context.settings().timing().probeInterval(), this::probe);
  }

  private void probe() {
    if (!open.getAsBoolean()) {
      return;
    }
    var timing = context.settings().timing();
    long now = context.nanos();
    long heard = connection.heardNanos();
    var silence = Duration.ofNanos(now - heard);
    boolean probed = probedAt - heard > 0;
    // The host has its time to answer even if a busy member asks late.
    if (probed && now - probedAt > timing.deadAfter().minus(timing.probeInterval()).toNanos()) {
      connection.close(ConnectionEnd.fault("it sent nothing for " + silence.toSeconds() + " s"));
      return;
    }
    if (!probed && silence.compareTo(timing.probeInterval()) >= 0) {
      probedAt = now;
      var unused = connection.echo();
    }
    beat();
  }

  /** Sends a probe and closes the connection if it is not answered in time. */
  void check() {
    long asked = context.nanos();
    var unused = connection.echo();
    connection.later(
        context.settings().timing().takeover(),
        () -> {
          if (connection.heardNanos() - asked < 0) {
            connection.close(
                ConnectionEnd.of(
                    "the chassis has a newer connection, and this one does not answer"));
          }
        });
  }
}
