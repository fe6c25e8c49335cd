package io.heddle.ovsdb;

import io.heddle.ovsdb.wire.ConnectionEnd;
import io.heddle.ovsdb.wire.OvsdbConnection;
import io.heddle.runtime.JoinQueue;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * Requests tables of a host when it is its turn, and closes the connection if they do not come.
 * Methods are called on the host's executor.
 */
final class TableRequest {
  private final SessionContext context;
  private final OvsdbConnection connection;
  private final Duration limit;
  private final JoinQueue.Turn turn;
  private boolean over;

  TableRequest(
      SessionContext context, OvsdbConnection connection, Map<String, Set<String>> columns) {
    this.context = context;
    this.connection = connection;
    this.limit = context.settings().timing().handshake();
    this.turn =
        context.joins().add(begun -> connection.later(Duration.ZERO, () -> request(columns)));
  }

  private void request(Map<String, Set<String>> columns) {
    if (over) {
      return;
    }
    connection
        .monitor(columns)
        .exceptionally(
            failure -> {
              connection.close(ConnectionEnd.fault(cause(failure)));
              return null;
            });
    connection.later(JoinQueue.TURN_TIME, turn::end);
    connection.later(limit, this::require);
  }

  private static String cause(Throwable failure) {
    var cause = failure.getCause() == null ? failure : failure.getCause();
    return cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
  }

  /** Called when the tables have come or the connection has ended. */
  void end() {
    if (!over) {
      over = true;
      turn.end();
    }
  }

  /** The host has the time limit for each request, so the member's own delay does not count. */
  private void require() {
    if (over) {
      return;
    }
    var left = limit.minusNanos(context.nanos() - connection.askedNanos());
    if (left.compareTo(Duration.ZERO) > 0) {
      connection.later(left, this::require);
    } else {
      connection.close(
          ConnectionEnd.fault("it did not send its tables within " + limit.toSeconds() + " s"));
    }
  }
}
