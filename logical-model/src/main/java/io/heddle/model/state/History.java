package io.heddle.model.state;

import io.heddle.v1.HistoryRecord;
import io.vavr.collection.TreeMap;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The newest commits that changed the {@link Configuration}, with their rows before and after.
 * Immutable. It is a part of the replicated state, so that a rollback is a pure function of a
 * snapshot. It is stored on disk next to the snapshot, but not in backups.
 */
public final class History {
  /** Maximum number of commits. */
  public static final int COMMITS = 10_000;

  /** Maximum size in bytes of the commits, with their rows before and after. */
  public static final long BYTES = 16 << 20;

  private final long completeAfter;
  private final long newest;
  private final long bytes;
  private final TreeMap<Long, PastCommit> commits;

  /** Commits that wait for a confirmation, oldest first. The limits do not remove them. */
  private final List<PastCommit> held;

  private History(
      long completeAfter,
      long newest,
      long bytes,
      TreeMap<Long, PastCommit> commits,
      List<PastCommit> held) {
    this.completeAfter = completeAfter;
    this.newest = newest;
    this.bytes = bytes;
    this.commits = commits;
    this.held = held;
  }

  /** Returns an empty history that begins after the revision. */
  public static History after(long revision) {
    return new History(revision, revision, 0, TreeMap.empty(), List.of());
  }

  /** Returns whether a commit with these changes is small enough to be kept. */
  public static boolean canHold(List<Change> changes) {
    return PastCommit.size(Configuration.changes(changes)) <= BYTES;
  }

  /** Returns the revision after which no commit is missing. */
  public long completeAfter() {
    return completeAfter;
  }

  /** Returns the last revision that changed the configuration, or that began the history. */
  public long newest() {
    return newest;
  }

  /** Adds a commit, and removes the oldest ones if a limit is exceeded. */
  public History with(PastCommit commit) {
    var kept = commits.put(commit.revision(), commit);
    long size = bytes + commit.size();
    long first = completeAfter;
    while (size > BYTES || kept.size() > COMMITS) {
      var oldest = kept.head();
      size -= oldest._2.size();
      first = oldest._1;
      kept = kept.remove(first);
    }
    return new History(first, commit.revision(), size, kept, held);
  }

  /** Returns the commits that wait for a confirmation, oldest first. */
  public List<PastCommit> held() {
    return held;
  }

  /** Returns the same history with other commits that wait for a confirmation. */
  public History holding(List<PastCommit> others) {
    return new History(completeAfter, newest, bytes, commits, List.copyOf(others));
  }

  /** Returns all commits, also those that are only held. */
  public Stream<PastCommit> newestFirst() {
    var all = new ArrayList<>(held.stream().filter(c -> c.revision() <= completeAfter).toList());
    commits.valuesIterator().forEach(all::add);
    Collections.reverse(all);
    return all.stream();
  }

  public Optional<PastCommit> commit(long revision) {
    return commits
        .get(revision)
        .toJavaOptional()
        .or(() -> held.stream().filter(commit -> commit.revision() == revision).findFirst());
  }

  /** Returns the commits after a revision, oldest first, as far as the history is complete. */
  public List<PastCommit> since(long revision) {
    return commits.valuesIterator().filter(commit -> commit.revision() > revision).toJavaList();
  }

  /**
   * Explains why there is no {@link #commit} with a revision.
   *
   * @param current the newest revision of the store
   */
  public String absence(long revision, long current) {
    if (revision <= 0 || revision > current) {
      return "there is no revision " + Long.toUnsignedString(revision);
    }
    return revision <= completeAfter
        ? "the history begins after revision "
            + completeAfter
            + ", so it lacks revision "
            + revision
        : "revision " + revision + " did not change the configuration";
  }

  /**
   * Writes the history of a snapshot: two revisions, then the commits and the held ones, each list
   * after its length.
   */
  public static void write(Snapshot snapshot, DataOutputStream to) throws IOException {
    var history = snapshot.history;
    to.writeLong(history.completeAfter);
    to.writeLong(history.newest);
    write(history.commits.valuesIterator().toJavaList(), to);
    write(history.held, to);
  }

  private static void write(List<PastCommit> commits, DataOutputStream to) throws IOException {
    to.writeInt(commits.size());
    for (var commit : commits) {
      var record = commit.record().toByteArray();
      to.writeInt(record.length);
      to.write(record);
    }
  }

  /**
   * Reads a history that {@link #write} wrote.
   *
   * @throws IOException if the format is invalid
   */
  public static History read(DataInputStream from) throws IOException {
    long completeAfter = from.readLong();
    long newest = from.readLong();
    var commits = commits(from);
    long bytes = commits.stream().mapToLong(PastCommit::size).sum();
    TreeMap<Long, PastCommit> byRevision = TreeMap.empty();
    for (var commit : commits) {
      byRevision = byRevision.put(commit.revision(), commit);
    }
    return new History(completeAfter, newest, bytes, byRevision, commits(from));
  }

  private static List<PastCommit> commits(DataInputStream from) throws IOException {
    var commits = new ArrayList<PastCommit>();
    for (int left = from.readInt(); left > 0; left--) {
      int length = from.readInt();
      if (length < 0) {
        throw new IOException("the history contains a record with the invalid length " + length);
      }
      commits.add(PastCommit.of(HistoryRecord.parseFrom(from.readNBytes(length))));
    }
    return List.copyOf(commits);
  }
}
