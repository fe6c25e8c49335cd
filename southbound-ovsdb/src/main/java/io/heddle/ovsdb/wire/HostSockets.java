package io.heddle.ovsdb.wire;

import io.heddle.runtime.Scheduler;
import io.heddle.tls.Tls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** The way by which hosts and a member reach each other. */
public interface HostSockets extends AutoCloseable {
  /** Creates the sockets of a member when it starts. */
  @FunctionalInterface
  interface Factory {
    /**
     * @param executors creates one sequential executor per connection
     */
    HostSockets open(int maxMessageBytes, Supplier<Executor> executors);
  }

  /** Decides about incoming connections and receives them. Methods must not block. */
  interface ConnectionListener {
    /** Whether the peer may connect; called before memory is allocated for it. */
    boolean admits(InetSocketAddress peer);

    void accepted(OvsdbConnection connection);

    /**
     * Called when a TLS handshake failed.
     *
     * @param refusal whether the cause is the setup of TLS, and not a slow or broken connection
     */
    void failed(InetSocketAddress peer, String why, boolean refusal);
  }

  /** Returns the machine's sockets, whose times are those of {@link Scheduler#system}. */
  static Factory tcp() {
    return OvsdbTransport::new;
  }

  /**
   * Starts to accept connections.
   *
   * @param tls empty for plain TCP
   * @param listener decides about connections and receives them
   * @return the address that is listened on, with the actual port if port 0 was requested
   * @throws IOException if the address cannot be listened on
   */
  InetSocketAddress listen(
      InetSocketAddress address, Optional<Tls> tls, ConnectionListener listener) throws IOException;

  /**
   * Connects to a host. Fails with an {@link IOException} if the host does not answer in time or
   * its certificate is not accepted.
   *
   * @param tls empty for plain TCP
   */
  CompletableFuture<OvsdbConnection> connect(
      InetSocketAddress host, Optional<Tls> tls, Duration timeout);

  /** Number of incoming connections whose TLS handshake is not complete. */
  int handshakes();

  /** The same for one address. */
  int handshakes(InetAddress peer);

  /** Closes all sockets. */
  @Override
  void close();
}
