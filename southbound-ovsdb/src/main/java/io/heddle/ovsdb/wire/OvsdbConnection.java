package io.heddle.ovsdb.wire;

import io.heddle.model.relation.Operation;
import io.heddle.runtime.Scheduler;
import io.heddle.tls.TlsPeer;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * A connection with the ovsdb-server of one host. Methods do not block. The listener and the
 * futures are called on the connection's own executor, one at a time and in the order of the host's
 * messages. Its text is the host's address.
 */
public interface OvsdbConnection {
  /** Receives the events of a connection. */
  interface Listener {
    /** Takes all rows of a new monitor, which replace those of an earlier one. */
    void read(TableChanges rows);

    void changed(TableChanges changes);

    /** Called once, as the last event. */
    void closed(ConnectionEnd ending);
  }

  InetSocketAddress peer();

  /** Heddle's address on this connection. */
  InetSocketAddress local();

  /** Identity in the host's certificate; empty without TLS. */
  Optional<TlsPeer> authenticated();

  /** Runs all tasks of this host, one at a time and in order. */
  Executor executor();

  /** {@link Scheduler#nanos} when the host was last heard. */
  long heardNanos();

  /** {@link Scheduler#nanos} when {@link #monitor} last sent a request. */
  long askedNanos();

  /** Sets the listener; must be called once, before {@link #monitor}. */
  void listen(Listener told);

  /**
   * Runs a task on the executor after a delay, behind the messages that have arrived by then. So a
   * time limit that is checked there does not count the member's own backlog.
   */
  void later(Duration delay, Runnable task);

  /**
   * Sends the listener first all rows, then every change. Ends the previous monitor, so that the
   * changes of a transaction stay in one update.
   *
   * @param columns columns to monitor, by table; those that the host's schema lacks are left out
   * @return completes after the first call of the listener
   */
  CompletableFuture<Void> monitor(Map<String, Set<String>> columns);

  /**
   * Applies comments and operations of {@link RowEdits} in one transaction. Columns that the host's
   * schema lacks are left out.
   *
   * @return fails with {@link TransactionRefusedException} if the host's database refuses it
   */
  CompletableFuture<Void> transact(List<Operation> edits);

  /** Sends an echo request. The reply only counts for {@link #heardNanos}. */
  void echo();

  /** Closes the connection. The listener gets the first reason given. */
  void close(ConnectionEnd ending);
}
