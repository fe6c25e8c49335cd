package io.heddle.northbound.raft.transport;

import io.atomix.utils.net.Address;
import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreOpenException.Reason;
import io.heddle.northbound.raft.settings.StoreSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.locks.LockSupport;

/** Creates the transport between the members. */
public final class Transport {

  private static final int UNUSED_PORT = 1;

  /** A connection without replies for this many election timeouts is considered broken. */
  private static final int SILENCE = 3;

  private Transport() {}

  /**
   * The transport, not started yet.
   *
   * @throws StoreOpenException if this member cannot listen on its address
   */
  public static MemberTransport of(StoreSettings settings) {
    if (settings.listen().isEmpty()) {
      return new LocalTransport(Address.from("127.0.0.1", UNUSED_PORT));
    }
    var listen = available(settings.listen().get());
    var advertised = settings.address().filter(a -> a.getPort() != 0).orElse(listen);
    var silence = settings.electionTimeout().multipliedBy(SILENCE);
    return new NetworkTransport(
        address(advertised), listen, settings.tls(), settings.members(), silence);
  }

  public static Address address(InetSocketAddress address) {
    return Address.from(address.getHostString(), address.getPort());
  }

  /**
   * Tries the address first, so that the error names the cause. Also replaces port 0 by a free
   * port.
   */
  private static InetSocketAddress available(InetSocketAddress wanted) {
    long end = System.nanoTime() + NetworkTransport.LEFT_SOCKETS.toNanos();
    while (true) {
      try (var socket = new ServerSocket()) {
        socket.setReuseAddress(true);
        socket.bind(wanted);
        return new InetSocketAddress(wanted.getAddress(), socket.getLocalPort());
      } catch (IOException e) {
        if (System.nanoTime() > end) {
          throw unavailable(wanted, e);
        }
        LockSupport.parkNanos(NetworkTransport.RETRY.toNanos());
      }
    }
  }

  private static StoreOpenException unavailable(InetSocketAddress wanted, IOException e) {
    return new StoreOpenException(
        Reason.ADDRESS,
        "The store cannot listen on "
            + wanted.getHostString()
            + ":"
            + wanted.getPort()
            + ": "
            + e.getMessage()
            + ". Is another Heddle running, or is it another machine's address?",
        e);
  }
}
