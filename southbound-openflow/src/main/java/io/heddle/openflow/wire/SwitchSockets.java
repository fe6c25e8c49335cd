package io.heddle.openflow.wire;

import io.heddle.runtime.Pool;
import io.heddle.runtime.Scheduler;
import io.heddle.tls.Tls;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Function;

/** The way by which switches reach a member. */
@FunctionalInterface
public interface SwitchSockets {
  /** Returns the machine's sockets, whose times are those of {@link Scheduler#system}. */
  static SwitchSockets tcp() {
    return OpenflowListener::open;
  }

  /**
   * Opens the port and serves it until closed.
   *
   * @param address port 0 takes any free port
   * @param tls empty for plain TCP
   * @param pool runs the connections' executors
   * @param receiverFactory creates each connection's receiver, on the network thread
   */
  Listening listen(
      InetSocketAddress address,
      Optional<Tls> tls,
      Pool pool,
      Function<OpenflowChannel, ChannelReceiver> receiverFactory)
      throws ListenException;

  /** An open port. */
  interface Listening extends AutoCloseable {
    int port();

    /** Closes all connections and the port, which is free when this returns. */
    @Override
    void close();
  }
}
