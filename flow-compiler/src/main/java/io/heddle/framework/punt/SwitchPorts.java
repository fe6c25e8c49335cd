package io.heddle.framework.punt;

import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Finds the rows of switches and their ports by the keys that packets carry. Commits keep this
 * index up to date, so that answers to packets need no search.
 */
public final class SwitchPorts implements AutoCloseable {
  private final Predicate<LogicalSwitchPort> wanted;
  private final Store.Subscription subscription;
  private Snapshot snapshot;

  /** By switch and key. */
  private final Map<UUID, Map<Integer, UUID>> ports = new HashMap<>();

  /**
   * @param wanted selects the ports that can be found
   */
  public SwitchPorts(Store store, Predicate<LogicalSwitchPort> wanted) {
    this.wanted = wanted;
    synchronized (this) {
      this.subscription = store.valid().subscribe(this::committed);
      begin(subscription.from());
    }
  }

  private void begin(Snapshot from) {
    snapshot = from;
    from.rows(LogicalSwitchPort.class)
        .forEach((uuid, row) -> add(uuid, row.as(LogicalSwitchPort.class)));
  }

  private synchronized void committed(Snapshot after, List<Change> changes) {
    snapshot = after;
    for (var change : changes) {
      if (change.kind().type() == LogicalSwitchPort.class) {
        change.before().ifPresent(row -> remove(change.uuid(), row.as(LogicalSwitchPort.class)));
        change.after().ifPresent(row -> add(change.uuid(), row.as(LogicalSwitchPort.class)));
      }
    }
  }

  private void add(UUID uuid, LogicalSwitchPort port) {
    if (wanted.test(port)) {
      ports
          .computeIfAbsent(UUID.fromString(port.getLogicalSwitch()), s -> new HashMap<>())
          .put(port.getTunnelKey(), uuid);
    }
  }

  private void remove(UUID uuid, LogicalSwitchPort port) {
    ports.computeIfPresent(
        UUID.fromString(port.getLogicalSwitch()),
        (s, keys) -> {
          // Another port may have got the key in the same commit.
          keys.remove(port.getTunnelKey(), uuid);
          return keys.isEmpty() ? null : keys;
        });
  }

  /** The switch with this key. */
  public static Optional<UUID> logicalSwitch(long datapath, Snapshot snapshot) {
    return snapshot
        .index(LogicalSwitch.class, "tunnel_key", String.valueOf((int) datapath))
        .stream()
        .findFirst();
  }

  /** The port with these keys, if it is one of the wanted ones. */
  public synchronized Optional<UUID> port(long datapath, long port) {
    return logicalSwitch(datapath, snapshot)
        .map(found -> ports.getOrDefault(found, Map.of()).get((int) port));
  }

  @Override
  public void close() {
    subscription.close();
  }
}
