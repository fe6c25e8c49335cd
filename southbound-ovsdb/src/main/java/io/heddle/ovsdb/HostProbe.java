package io.heddle.ovsdb;

import io.heddle.ovsdb.wire.ConnectionEnd;
import io.heddle.ovsdb.wire.OvsdbConnection;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Probes a host and closes its connection if it does not answer. Hosts are probed at common ticks,
 * because waking the threads costs more than a probe.
 */
final class HostProbe {
  /** Hosts that share their ticks. More would delay other work. */
  private static final int TOGETHER = 500;

  /** Such groups in an interval. */
  private static final int GROUPS = 20;

  private final SessionContext context;
  private final OvsdbConnection connection;
  private final BooleanSupplier open;

  /** The time by which this host's ticks follow those of the first group, in nanoseconds. */
  private final long offset;

  /** {@link Scheduler#nanos} of the first probe since the host was last heard. */
  private long probedAt;

  HostProbe(SessionContext context, OvsdbConnection connection, BooleanSupplier open) {
    this.context = context;
    this.connection = connection;
    this.open = open;
    this.offset = context.sessions().size() / TOGETHER * (interval() / GROUPS);
    this.probedAt = connection.heardNanos();
  }

  /** Starts periodic probes, which continue while the connection is open. */
  void beat() {
    connection.later(context.settings().timing().probeInterval(), this::probe);
  }

  private long interval() {
    return context.settings().timing().probeInterval().toNanos();
  }

  private void beat(long longestPause) {
    long untilTick = interval() - Math.floorMod(context.nanos() - offset, interval());
    connection.later(Duration.ofNanos(Math.min(untilTick, longestPause)), this::probe);
  }

  private void probe() {
    if (!open.getAsBoolean()) {
      return;
    }
    long now = context.nanos();
    long heard = connection.heardNanos();
    if (probedAt - heard <= 0) {
      probedAt = now;
      connection.echo();
    }
    // The host has its time to answer even if a busy member asks late.
    long silence = now - heard;
    long counted = Math.min(silence, now - probedAt + interval());
    long left = context.settings().timing().deadAfter().toNanos() - counted;
    if (left > 0) {
      beat(left);
    } else {
      long seconds = Duration.ofNanos(silence).toSeconds();
      connection.close(ConnectionEnd.fault("it sent nothing for " + seconds + " s"));
    }
  }

  /** Sends a probe and closes the connection if it is not answered in time. */
  void check() {
    long asked = context.nanos();
    connection.echo();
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
