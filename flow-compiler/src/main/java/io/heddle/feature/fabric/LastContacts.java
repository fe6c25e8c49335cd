package io.heddle.feature.fabric;

import io.heddle.model.progress.ConnectedHosts;
import io.heddle.model.progress.ConnectedHosts.Protocol;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.PortBinding;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The last revision at which each host was connected. A host has no flows for chassis that have
 * joined later, so it drops their probes although it forwards. Not thread-safe.
 */
final class LastContacts {
  private final ConnectedHosts connected;
  private final Map<UUID, Long> revisions = new HashMap<>();

  LastContacts(ConnectedHosts connected) {
    this.connected = connected;
  }

  void update(Snapshot rows) {
    var all = rows.rows(Chassis.class).keySet();
    revisions.keySet().retainAll(all);
    for (var host : all) {
      if (connected.has(Protocol.OPENFLOW, host)) {
        revisions.put(host, rows.revision());
      }
    }
  }

  /** Selects the chassis that existed while a host was connected. */
  Predicate<UUID> knownTo(UUID host, Snapshot rows) {
    long last = revisions.computeIfAbsent(host, unseen -> lastReport(unseen, rows));
    return peer -> rows.row(Chassis.class, peer).filter(row -> row.created() <= last).isPresent();
  }

  /** If this member has never seen a host, the rows that the host has reported show a contact. */
  private static long lastReport(UUID host, Snapshot rows) {
    return Stream.concat(
            rows.row(Chassis.class, host).stream(),
            rows.streamRows(PortBinding.class, "chassis", host.toString()))
        .mapToLong(Row::created)
        .max()
        .orElse(0);
  }
}
