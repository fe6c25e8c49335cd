package io.heddle.model.store;

import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.model.state.Change;
import io.heddle.model.state.StoredRows;
import io.heddle.v1.StoredChange;
import io.heddle.v1.StoredCommit;
import io.vavr.collection.Queue;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/**
 * Changes of the newest commits, so that a client that knows an older revision can receive just the
 * difference. Immutable. It is stored on disk next to the snapshot, and so survives a restart.
 *
 * @param oldest the revision before the first of the commits
 * @param newest the revision of the last commit, or {@code oldest} if there is none
 * @param bytes size of the changed rows, before and after the change
 */
public record LastCommits(long oldest, long newest, long bytes, Queue<Commit> commits) {
  /** Maximum number of commits. */
  public static final int COMMITS = 10_000;

  /** Maximum size in bytes of the changed rows, before and after the change. */
  public static final long BYTES = 4 << 20;

  /** Approximate heap overhead in bytes of a change, without its rows. */
  private static final int CHANGE_BYTES = 64;

  /**
   * Changes from one revision to another. That is the next revision, unless this member was behind
   * and took over the state of another member.
   */
  public record Commit(long before, long revision, List<Change> changes) {
    private long bytes() {
      long bytes = 0;
      for (var change : changes) {
        bytes += CHANGE_BYTES + change.bytes();
      }
      return bytes;
    }
  }

  /** Returns an empty history that starts at the revision. */
  public static LastCommits none(long revision) {
    return new LastCommits(revision, revision, 0, Queue.empty());
  }

  /** Adds a commit, and removes the oldest ones if a limit is exceeded. */
  public LastCommits with(long revision, List<Change> changes) {
    var commit = new Commit(newest, revision, changes);
    long size = bytes + commit.bytes();
    if (size - bytes > BYTES) {
      return none(revision);
    }
    var kept = commits.enqueue(commit);
    long first = oldest;
    while (size > BYTES || kept.size() > COMMITS) {
      var forgotten = kept.dequeue();
      size -= forgotten._1.bytes();
      first = forgotten._1.revision();
      kept = forgotten._2;
    }
    return new LastCommits(first, revision, size, kept);
  }

  /**
   * Returns the changes between two revisions, merged to one per row. Empty if they are no longer
   * known, or if this member never had one of the revisions.
   */
  public Optional<List<Change>> between(long after, long upTo) {
    if (after < oldest || after > upTo || upTo > newest) {
      return Optional.empty();
    }
    long reached = after;
    var merged = new LinkedHashMap<RowIdentity, Change>();
    for (var commit : commits) {
      if (commit.revision() <= after || commit.before() >= upTo) {
        continue;
      }
      if (commit.before() != reached) {
        return Optional.empty();
      }
      reached = commit.revision();
      for (var change : commit.changes()) {
        merged.merge(new RowIdentity(change.kind(), change.uuid()), change, Change::then);
      }
    }
    merged.values().removeIf(change -> change.before().equals(change.after()));
    return reached == upTo ? Optional.of(List.copyOf(merged.values())) : Optional.empty();
  }

  /** Writes the oldest revision and the number of commits, then each commit, length-delimited. */
  public void write(DataOutputStream to) throws IOException {
    to.writeLong(oldest);
    to.writeInt(commits.size());
    for (var commit : commits) {
      var stored = StoredCommit.newBuilder().setRevision(commit.revision());
      for (var change : commit.changes()) {
        var written = StoredChange.newBuilder();
        change.before().map(StoredRows::of).ifPresent(written::setBefore);
        change.after().map(StoredRows::of).ifPresent(written::setAfter);
        stored.addChanges(written);
      }
      stored.build().writeDelimitedTo(to);
    }
  }

  /**
   * Reads a history that {@link #write} wrote.
   *
   * @throws IOException if the format is invalid
   */
  public static LastCommits read(DataInputStream from) throws IOException {
    var last = none(from.readLong());
    int count = from.readInt();
    for (int i = 0; i < count; i++) {
      var stored = StoredCommit.parseDelimitedFrom(from);
      if (stored == null) {
        throw new IOException("only " + i + " of the last " + count + " commits");
      }
      var changes = new ArrayList<Change>();
      for (var change : stored.getChangesList()) {
        changes.add(read(change));
      }
      last = last.with(stored.getRevision(), List.copyOf(changes));
    }
    return last;
  }

  private static Change read(StoredChange stored) throws IOException {
    Optional<Row> before =
        stored.hasBefore() ? Optional.of(StoredRows.read(stored.getBefore())) : Optional.empty();
    Optional<Row> after =
        stored.hasAfter() ? Optional.of(StoredRows.read(stored.getAfter())) : Optional.empty();
    var row = after.or(() -> before).orElseThrow(() -> new IOException("a change of no row"));
    return new Change(row.kind(), row.uuid(), before, after);
  }
}
