package io.heddle.ovsdb;

import io.heddle.ovsdb.host.HostRows;
import io.heddle.ovsdb.wire.OvsdbConnection;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.JoinQueue;
import io.heddle.v1.Controller;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * Decides when a member reads which tables of a host. In a cluster, each member first reads only
 * the host's identity, and the owner then reads all. The others need all tables only for a quick
 * takeover, so they read them when the owners have done their work, one host at a time. Methods are
 * called on the host's executor.
 */
final class HostReading {
  /** How long a member waits for the owners at most, because one of their hosts may be stuck. */
  static final Duration PATIENCE = Duration.ofMinutes(2);

  private final SessionContext context;
  private final OvsdbConnection connection;
  private Optional<TableRequest> request = Optional.empty();
  private Optional<JoinQueue.Turn> turn = Optional.empty();

  /** Whether all tables are requested, or none is needed any more. */
  private boolean complete;

  private Future<?> owners = CompletableFuture.completedFuture(null);
  private boolean deferred;
  private boolean current;

  HostReading(SessionContext context, OvsdbConnection connection) {
    this.context = context;
    this.connection = connection;
  }

  void start() {
    request(context.store().snapshot().rows(Controller.class).size() <= 1);
  }

  /** Whether the requested tables have come. */
  boolean isCurrent() {
    return current;
  }

  /** Requests all tables unless that has happened, and returns whether they have come. */
  boolean readAll() {
    if (!complete) {
      request(true);
    }
    return current;
  }

  /** Returns whether all tables have come. The first delay lets the host reach its owner too. */
  boolean readAllLater() {
    if (!deferred) {
      deferred = true;
      connection.later(context.settings().timing().settling(), this::queue);
    }
    return complete && current;
  }

  void received() {
    current = true;
    request.ifPresent(TableRequest::end);
    turn.ifPresent(JoinQueue.Turn::end);
    owners.cancel(false);
  }

  void closed() {
    complete = true;
    received();
  }

  private void request(boolean all) {
    complete = all;
    current = false;
    request =
        Optional.of(
            new TableRequest(context, connection, all ? HostRows.COLUMNS : HostRows.IDENTITY));
  }

  private void queue() {
    if (!complete) {
      // With the newest revision of each turn, steady commits would delay every host anew.
      long revision = context.store().snapshot().revision();
      long latest = context.nanos() + PATIENCE.toNanos();
      turn =
          Optional.of(
              context
                  .standbyReads()
                  .add(
                      begun ->
                          connection.later(Duration.ZERO, () -> awaitOwners(revision, latest))));
    }
  }

  private void awaitOwners(long revision, long latest) {
    if (complete) {
      return;
    }
    var installed = context.progress().whenInstalled(revision);
    owners = installed;
    BackgroundTasks.whenComplete(
        context
            .scheduler()
            .orTimeout(installed, Duration.ofNanos(Math.max(0, latest - context.nanos()))),
        (nothing, late) -> readAll(),
        connection.executor());
  }
}
