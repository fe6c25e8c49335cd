package io.heddle.northbound.grpc;

import io.heddle.model.state.Change;
import io.heddle.model.store.LastCommits;
import io.heddle.model.store.Store;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The newest commits, from which a reader that knows a revision learns what came after it. All
 * readers share this ring buffer and keep only the revision that they have reached. It begins with
 * the commits that the store kept from before its start.
 */
public final class CommitHistory implements AutoCloseable {
  /** Default number of commits. */
  public static final int DEFAULT_CAPACITY = 10_000;

  /** Default limit on the bytes of all commits' rows, before and after the change. */
  public static final long DEFAULT_BYTES = 128L << 20;

  /** Bytes that a change counts in addition to its rows. */
  private static final int CHANGE_BYTES = 200;

  /** A revision and its changes. */
  public record Commit(long revision, List<Change> changes) {
    private long bytes() {
      long bytes = 0;
      for (var change : changes) {
        bytes += CHANGE_BYTES + change.bytes();
      }
      return bytes;
    }
  }

  private final Commit[] ring;
  private final long maxBytes;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final Store.Subscription subscription;
  private long first;
  private long newest;
  private long bytes;

  public CommitHistory(Store store, int capacity) {
    this(store, capacity, DEFAULT_BYTES);
  }

  /**
   * @param capacity maximum number of commits
   * @param maxBytes maximum bytes of their rows; the newest commit is kept whatever its size
   */
  public CommitHistory(Store store, int capacity, long maxBytes) {
    this.ring = new Commit[capacity];
    this.maxBytes = maxBytes;
    synchronized (this) {
      // New commits wait here until the earlier ones are added.
      this.subscription =
          store.subscribe((after, changes) -> append(new Commit(after.revision(), changes)));
      remember(store.lastCommits(), subscription.from().revision());
    }
  }

  /** Adds the earlier commits up to the given revision. */
  private void remember(LastCommits last, long revision) {
    startAfter(last.oldest());
    for (var commit : last.commits()) {
      if (commit.revision() <= revision) {
        remember(new Commit(commit.revision(), commit.changes()));
      }
    }
    if (newest != revision) {
      startAfter(revision);
    }
  }

  private void startAfter(long revision) {
    Arrays.fill(ring, null);
    bytes = 0;
    newest = revision;
    first = revision + 1;
  }

  private void append(Commit commit) {
    synchronized (this) {
      remember(commit);
    }
    listeners.forEach(Runnable::run);
  }

  private void remember(Commit commit) {
    if (commit.revision() != newest + 1) {
      // The changes span several revisions, so they would be wrong for a reader of the last one.
      startAfter(commit.revision());
      return;
    }
    if (newest - first + 1 == ring.length) {
      forgetFirst();
    }
    newest = commit.revision();
    ring[place(newest)] = commit;
    bytes += commit.bytes();
    while (bytes > maxBytes && first < newest) {
      forgetFirst();
    }
  }

  private void forgetFirst() {
    bytes -= ring[place(first)].bytes();
    ring[place(first)] = null;
    first++;
  }

  private int place(long revision) {
    return (int) (revision % ring.length);
  }

  /** The newest revision that {@link #after} reaches. */
  public synchronized long newest() {
    return newest;
  }

  /** Whether all commits after the revision are still available. */
  public synchronized boolean reaches(long revision) {
    return revision + 1 >= first;
  }

  /** The commit after the revision, if there is one and it is still available. */
  public synchronized Optional<Commit> after(long revision) {
    return revision < newest && reaches(revision)
        ? Optional.of(ring[place(revision + 1)])
        : Optional.empty();
  }

  /** Runs the listener after each commit until the returned handle is closed; it must be quick. */
  public Listening listen(Runnable listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  /** Ends a listener's calls when closed. */
  @FunctionalInterface
  public interface Listening extends AutoCloseable {
    @Override
    void close();
  }

  @Override
  public void close() {
    subscription.close();
  }
}
