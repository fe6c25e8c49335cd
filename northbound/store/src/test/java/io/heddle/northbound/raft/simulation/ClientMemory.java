package io.heddle.northbound.raft.simulation;

import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * The revisions, UUIDs and the watch of clients that keep running while clusters are lost and
 * recovered. None of these may go back or get another meaning.
 */
final class ClientMemory {
  private static final String RULE = "Clients remember";

  private final Map<UUID, String> names = new HashMap<>();
  private final Map<UUID, Row> watched = new HashMap<>();
  private long watchedRevision;
  private long highest;

  /** A cluster begins to serve clients with these rows. */
  void open(SimulatedCluster cluster, Snapshot rows) {
    cluster.check(
        rows.revision() > highest, RULE, () -> "revision " + rows.revision() + " after " + highest);
  }

  /** Takes the rows of each revision. {@link MixedCommits} renames no row. */
  void note(SimulatedCluster cluster, Snapshot rows) {
    highest = Math.max(highest, rows.revision());
    for (var row : all(rows).values()) {
      var name = row.kind().name() + " " + row.name();
      cluster.check(
          isChosenByAClient(row.uuid())
              || names.computeIfAbsent(row.uuid(), none -> name).equals(name),
          RULE,
          () -> name + " has the UUID of " + names.get(row.uuid()));
    }
  }

  /** Continues by the member's changes if it has them, and otherwise by its rows. */
  void resumeWatch(SimulatedCluster cluster, Store store) {
    var rows = store.snapshot();
    if (rows.revision() < watchedRevision) {
      return;
    }
    store
        .lastCommits()
        .between(watchedRevision, rows.revision())
        .ifPresent(
            changes -> {
              for (var change : changes) {
                watched.compute(change.uuid(), (uuid, former) -> change.after().orElse(null));
              }
              cluster.check(
                  watched.equals(all(rows)),
                  RULE,
                  () -> "a watch from revision " + watchedRevision + " gets other rows");
            });
    watched.clear();
    watched.putAll(all(rows));
    watchedRevision = rows.revision();
  }

  private static boolean isChosenByAClient(UUID uuid) {
    return uuid.getMostSignificantBits() == 1;
  }

  private static Map<UUID, Row> all(Snapshot rows) {
    var all = new HashMap<UUID, Row>();
    rows.allRows().values().forEach(all::putAll);
    return all;
  }
}
