package io.heddle.model.progress;

import io.heddle.model.host.RemoteChassis;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The hosts that are connected with this member, whichever member owns them. Thread-safe. */
public final class ConnectedHosts {
  /** The protocols of a host's two connections. */
  public enum Protocol {
    OPENFLOW,
    OVSDB
  }

  private final Map<Protocol, Set<UUID>> connected = new ConcurrentHashMap<>();

  /**
   * Records that a listener is open.
   *
   * @param chassis a thread-safe view of the chassis that are connected to it
   */
  public void listening(Protocol protocol, Set<UUID> chassis) {
    connected.put(protocol, chassis);
  }

  /** Records that a listener is closed. */
  public void closed(Protocol protocol) {
    connected.remove(protocol);
  }

  /** Whether the chassis is connected to the listener. */
  public boolean has(Protocol protocol, UUID chassis) {
    return connected.getOrDefault(protocol, Set.of()).contains(chassis);
  }

  /** Whether the listener is open, and the chassis is not connected to it. */
  public boolean lacks(Protocol protocol, UUID chassis) {
    var there = connected.get(protocol);
    return there != null && !there.contains(chassis);
  }

  /** The chassis that lack a connection; empty unless both listeners are open. */
  public Optional<Set<UUID>> missing(Snapshot network) {
    if (connected.size() < Protocol.values().length) {
      return Optional.empty();
    }
    return Optional.of(
        network.rows(Chassis.class).values().stream()
            .filter(row -> isMissing(row) && !RemoteChassis.is(row))
            .map(Row::uuid)
            .collect(Collectors.toUnmodifiableSet()));
  }

  private boolean isMissing(Row chassis) {
    return lacks(Protocol.OPENFLOW, chassis.uuid()) || lacks(Protocol.OVSDB, chassis.uuid());
  }
}
