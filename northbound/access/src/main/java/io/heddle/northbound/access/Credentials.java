package io.heddle.northbound.access;

import io.heddle.northbound.unix.LocalClient;
import io.heddle.tls.TlsPeer;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;

/**
 * What a client presents to authenticate itself.
 *
 * @param peer the client's identity in TLS; empty without TLS
 * @param token the bearer token as it was sent; empty without one
 * @param from the client's address
 */
public record Credentials(
    Optional<TlsPeer> peer, Optional<String> token, Optional<SocketAddress> from) {
  /** Whether the client connects from this machine. */
  boolean local() {
    return from.filter(
            a -> a instanceof InetSocketAddress ip && ip.getAddress().isLoopbackAddress())
        .isPresent();
  }

  /** The client as a user of this machine; empty if Linux has not reported one. */
  Optional<LocalClient> user() {
    return from.filter(LocalClient.class::isInstance).map(LocalClient.class::cast);
  }

  /** Whether the client connects over plain TCP from this machine, and sends no token. */
  public boolean onlyLocal() {
    return local() && peer.isEmpty() && token.isEmpty();
  }

  /** As in "192.0.2.1:4711"; empty without a connection. */
  public String address() {
    return from.filter(InetSocketAddress.class::isInstance)
        .map(InetSocketAddress.class::cast)
        .map(
            a ->
                (a.getAddress().getHostAddress().contains(":")
                        ? "[" + a.getAddress().getHostAddress() + "]"
                        : a.getAddress().getHostAddress())
                    + ":"
                    + a.getPort())
        .orElse("");
  }
}
