package io.heddle.it.simulation;

import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.grpc.CommitHistory;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * The revisions, UUIDs and the watch of clients that keep running, also through a recovery. None of
 * these may go back or get another meaning. The watch resumes at one member after the other.
 */
final class ClientMemory {
  private static final int COMMITS = 20;

  private final SimulatedCluster cluster;
  private final Set<String> uuids = new HashSet<>();
  private final Map<SimulatedMember.Life, CommitHistory> histories = new HashMap<>();
  private Snapshot watched = Snapshot.empty();
  private long highest;
  private int turn;

  ClientMemory(SimulatedCluster cluster) {
    this.cluster = cluster;
    cluster.log().observe(this::committed);
  }

  private void committed(SimulatedLog.Entry entry) {
    var result = entry.result();
    if (result.changes().isEmpty()) {
      return;
    }
    if (result.snapshot().revision() <= highest) {
      cluster.story().fail("revision " + result.snapshot().revision() + " is used again");
    }
    highest = result.snapshot().revision();
    var operations = entry.proposal().transaction.getOperationsList();
    for (var change : result.changes()) {
      var uuid = change.uuid().toString();
      // Clients may choose a UUID again, and rollbacks and restores bring rows back.
      if (!uuids.add(uuid)
          && change.before().isEmpty()
          && result.outcome() instanceof Outcome.Committed
          && !operations.isEmpty()
          && operations.stream().noneMatch(one -> one.getPut().getUuid().equals(uuid))) {
        cluster.story().fail("the UUID " + uuid + " is used again");
      }
    }
  }

  /** To be called often. */
  void watch() {
    var member = cluster.members().get(turn++ % cluster.members().size());
    if (!member.isReady()) {
      return;
    }
    var life = member.life().orElseThrow();
    var history =
        histories.computeIfAbsent(life, first -> new CommitHistory(life.store(), COMMITS));
    var rows = life.store().snapshot();
    if (rows.revision() <= watched.revision()) {
      return;
    }
    if (history.reaches(watched.revision())) {
      var copy = all(watched);
      for (long known = watched.revision(); known < rows.revision(); known++) {
        for (var change : history.after(known).orElseThrow().changes()) {
          copy.compute(change.uuid(), (uuid, former) -> change.after().orElse(null));
        }
      }
      if (!copy.equals(all(rows))) {
        cluster.story().fail("a watch from revision " + watched.revision() + " gets other rows");
      }
    }
    watched = rows;
  }

  private static Map<UUID, Row> all(Snapshot rows) {
    var all = new HashMap<UUID, Row>();
    rows.allRows().values().forEach(all::putAll);
    return all;
  }
}
