package io.heddle.tls;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Refuses peers in spite of a valid certificate, such as revoked ones. A trust manager could not do
 * that: it sees neither resumed sessions nor open connections.
 */
public final class PeerAdmission {
  private record Open(TlsPeer peer, Consumer<String> end) {}

  private final Map<Object, Open> open = new ConcurrentHashMap<>();
  private volatile Function<TlsPeer, Optional<String>> rule = peer -> Optional.empty();

  /**
   * Replaces the rule, and ends the open connections that it refuses.
   *
   * @param refusal returns why a peer is refused
   */
  public void follow(Function<TlsPeer, Optional<String>> refusal) {
    rule = refusal;
    open.values().forEach(one -> refusal.apply(one.peer()).ifPresent(one.end()));
  }

  /**
   * Checks a connection now, and with each new rule until it is {@link #closed}.
   *
   * @param end receives the reason of a later refusal, on any thread
   * @return why the connection is refused now
   */
  public Optional<String> refusal(Object connection, TlsPeer peer, Consumer<String> end) {
    open.put(connection, new Open(peer, end));
    return rule.apply(peer);
  }

  public void closed(Object connection) {
    open.remove(connection);
  }
}
