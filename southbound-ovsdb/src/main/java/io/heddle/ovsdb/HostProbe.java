package io.heddle.ovsdb;

import io.heddle.ovsdb.wire.ConnectionEnd;
import io.heddle.ovsdb.wire.OvsdbConnection;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Probes a host and closes its connection if it does not answer. */
final class HostProbe {
  private final SessionContext context;
  private final OvsdbConnection connection;
  private final BooleanSupplier open;

  /** {@link System#nanoTime} of the last periodic probe. Used only by the timer. */
  private long probedAt;

  HostProbe(SessionContext context, OvsdbConnection connection, BooleanSupplier open) {
    this.context = context;
    this.connection = connection;
    this.open = open;
    this.probedAt = connection.heardNanos();
  }

  /** Starts periodic probes, which continue while the connection is open. */
  void beat() {
    context.later(context.settings().timing().probeInterval(), this::probe);
  }

  private void probe() {
    if (!open.getAsBoolean()) {
      return;
    }
    var timing = context.settings().timing();
    var silence = Duration.ofNanos(System.nanoTime() - connection.heardNanos());
    // A late timer must not drop a host that has not been asked.
    if (probedAt - connection.heardNanos() > 0 && silence.compareTo(timing.deadAfter()) > 0) {
      connection.close(
          ConnectionEnd.fault(
              "it sent nothing for %d s; check the host and the network to it"
                  .formatted(silence.toSeconds())));
      return;
    }
    if (silence.compareTo(timing.probeInterval()) >= 0) {
      probedAt = System.nanoTime();
      var unused = connection.echo();
    }
    beat();
  }

  /** Sends a probe and closes the connection if it is not answered in time. */
  void check() {
    long asked = System.nanoTime();
    var unused = connection.echo();
    context.later(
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
