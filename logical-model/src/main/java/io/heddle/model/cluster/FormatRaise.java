package io.heddle.model.cluster;

import io.heddle.model.replay.OldRule;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Transaction;
import java.util.HashMap;
import java.util.Optional;

/**
 * The leader's commit that raises the format version. A version beyond {@link FormatVersion#OLDEST}
 * needs all members, because one that is down may return with the last release. Members of older
 * releases cannot return, so a majority suffices up to there.
 */
public final class FormatRaise {
  private FormatRaise() {}

  /** Returns the version to which the cluster can rise now; empty if it has that version. */
  public static Optional<Integer> due(Snapshot snapshot, Cluster cluster) {
    var versions = new HashMap<String, Integer>();
    for (var member : cluster.members()) {
      member.told().ifPresent(told -> versions.put(member.name(), told.version()));
    }
    int all =
        cluster.known().stream().mapToInt(name -> versions.getOrDefault(name, 0)).min().orElse(0);
    return Optional.of(Math.max(all, FormatVersion.OLDEST))
        .filter(version -> version > FormatVersion.of(snapshot));
  }

  /** The precondition prevents a conflict with another member that considers itself the leader. */
  public static Transaction to(int version, Snapshot snapshot) {
    var current = snapshot.rows(ClusterVersion.class).values().stream().findFirst();
    var uuid = current.map(Row::uuid).orElse(FormatVersion.ROW);
    long base = current.map(Row::version).orElse(0L);
    return Edit.observation(Edit.put(uuid, row(version, snapshot))).toBuilder()
        .addPreconditions(Edit.unchanged(ClusterVersion.class, uuid, base))
        .build();
  }

  /** Returns the row for these rows at a later version. It remembers lenient filters. */
  public static ClusterVersion row(int version, Snapshot earlier) {
    boolean filtered =
        earlier.rules().has(OldRule.LENIENT_FILTERS)
            && !earlier.rows(LogicalSwitch.class).isEmpty();
    boolean lenient =
        earlier.values(ClusterVersion.class).anyMatch(row -> filtered || row.getLenient());
    return ClusterVersion.newBuilder().setVersion(version).setLenient(lenient).build();
  }
}
