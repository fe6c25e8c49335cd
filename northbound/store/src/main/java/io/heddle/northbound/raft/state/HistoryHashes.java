package io.heddle.northbound.raft.state;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.raft.settings.RaftLimits;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A running hash of the entries that this member has applied, and of the revisions that they made.
 * Members with different hashes after the same entry have diverged.
 *
 * <p>The hash begins with the entry that raises the cluster to {@link
 * FormatVersion#HISTORY_HASHES}, since earlier snapshots lack it. Its first value covers the
 * versions of all rows, so it also shows differences from before.
 */
public final class HistoryHashes {
  /** The value before the hash has begun. */
  static final long NONE = 0;

  private static final HashFunction FUNCTION = Hashing.murmur3_128();

  /** The hash after an entry. */
  public record Point(long entry, long hash) {}

  private final NavigableMap<Long, Long> recent = new TreeMap<>();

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

  /** Continues from a checkpoint or a snapshot. */
  synchronized void restart(long entry, long hash) {
    recent.clear();
    add(entry, hash);
  }

  /** Adds an entry, and returns the new hash. */
  long applied(long entry, byte[] bytes, Snapshot after) {
    long before = last().hash();
    if (before == NONE && FormatVersion.of(after) < FormatVersion.HISTORY_HASHES) {
      return NONE;
    }
    var hasher = FUNCTION.newHasher().putLong(before == NONE ? ofRows(after) : before);
    long hash = hasher.putLong(entry).putLong(after.revision()).putBytes(bytes).hash().asLong();
    add(entry, hash);
    return hash;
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
