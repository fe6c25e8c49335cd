package io.heddle.ovsdb;

import io.heddle.ovsdb.host.Outdated;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Collects what commits have made {@link Outdated} for each connected host, until its session asks.
 */
final class StoreChanges {
  /**
   * The changes for one host.
   *
   * @param revision the newest commit that they include; the store may be further already
   */
  record Taken(Outdated outdated, long revision) {}

  private final Map<UUID, Outdated> hosts = new HashMap<>();
  private long revision;

  synchronized void committed(long newest, Map<UUID, Outdated> concerned) {
    revision = Math.max(revision, newest);
    concerned.forEach(
        (chassis, more) -> Optional.ofNullable(hosts.get(chassis)).ifPresent(o -> o.addAll(more)));
  }

  /** Returns the changes since the last call. The first call for a host begins to collect them. */
  synchronized Taken take(UUID chassis) {
    var collected = Optional.ofNullable(hosts.put(chassis, new Outdated()));
    return new Taken(collected.orElseGet(Outdated::new), revision);
  }

  /** Stops collecting for a host. */
  synchronized void forget(UUID chassis) {
    hosts.remove(chassis);
  }
}
