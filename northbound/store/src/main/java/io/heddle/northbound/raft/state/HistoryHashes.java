package io.heddle.northbound.raft.state;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import io.heddle.model.replay.OldRule;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.raft.settings.RaftLimits;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * A running hash of the entries that this member has applied, and of the revisions that they made.
 * Members with different hashes after the same entry have diverged.
 *
 * <p>The hash begins with the entry that ends {@link OldRule#NO_HASH}, since earlier snapshots lack
 * it. Its first value covers the versions of all rows, so it also shows differences from before.
 *
 * <p>Members compare the sum of that hash and the {@link RowDigest}. The digest is never stored,
 * but computed from the rows that a member has loaded.
 */
public final class HistoryHashes {
  /** The value before the hash has begun. */
  static final long NONE = 0;

  private static final HashFunction FUNCTION = Hashing.murmur3_128();

  /** The hash after an entry. */
  public record Point(long entry, long hash) {}

  private final NavigableMap<Long, Long> recent = new TreeMap<>();

  // Used only under the replica's lock.
  private long running = NONE;
  private OptionalLong digest = OptionalLong.empty();

  /** The newest hash, or {@link #NONE} at entry 0. */
  public synchronized Point last() {
    return recent.isEmpty()
        ? new Point(0, NONE)
        : new Point(recent.lastKey(), recent.lastEntry().getValue());
  }

  /** Whether another member's hash equals this one's; empty if its entry is too old or too new. */
  public synchronized Optional<Boolean> agrees(Point other) {
    return Optional.ofNullable(recent.floorEntry(other.entry()))
        .filter(own -> other.entry() <= recent.lastKey())
        .map(own -> own.getValue() == other.hash());
  }

  /** The hash that checkpoints and snapshots store. */
  long running() {
    return running;
  }

  /** Continues from a checkpoint or a snapshot. */
  void restart(long entry, long hash, Snapshot rows) {
    running = hash;
    digest = OptionalLong.empty();
    long compared = compared(rows);
    synchronized (this) {
      recent.clear();
      add(entry, compared);
    }
  }

  /** Notes the changes of one transaction. */
  void changed(List<Change> changes) {
    if (digest.isPresent()) {
      digest = OptionalLong.of(digest.getAsLong() + RowDigest.of(changes));
    }
  }

  private long compared(Snapshot rows) {
    if (running == NONE || rows.rules().has(OldRule.NO_ROW_DIGEST)) {
      return running;
    }
    digest = OptionalLong.of(digest.orElseGet(() -> RowDigest.of(rows)));
    return running + digest.getAsLong();
  }

  /** Adds an entry, and returns the new running hash. */
  long applied(long entry, byte[] bytes, Snapshot after) {
    long before = running;
    if (before == NONE && after.rules().has(OldRule.NO_HASH)) {
      return NONE;
    }
    var hasher = FUNCTION.newHasher().putLong(before == NONE ? ofRows(after) : before);
    running = hasher.putLong(entry).putLong(after.revision()).putBytes(bytes).hash().asLong();
    add(entry, compared(after));
    return running;
  }

  private synchronized void add(long entry, long hash) {
    if (hash != NONE) {
      recent.put(entry, hash);
    }
    if (recent.size() > RaftLimits.HISTORY_HASHES) {
      recent.pollFirstEntry();
    }
  }

  /** A sum, because members keep their rows in different orders. */
  private static long ofRows(Snapshot snapshot) {
    return Schema.rows().kinds().stream()
        .flatMap(kind -> snapshot.rows(kind).values().stream())
        .mapToLong(
            row ->
                FUNCTION
                    .newHasher()
                    .putLong(row.uuid().getMostSignificantBits())
                    .putLong(row.uuid().getLeastSignificantBits())
                    .putLong(row.version())
                    .hash()
                    .asLong())
        .sum();
  }
}
