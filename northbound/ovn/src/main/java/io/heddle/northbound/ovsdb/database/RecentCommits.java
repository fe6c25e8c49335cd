package io.heddle.northbound.ovsdb.database;

import io.heddle.northbound.ovsdb.database.Database.Commit;
import io.heddle.northbound.ovsdb.database.Database.Listening;
import io.heddle.northbound.ovsdb.database.Database.View;
import java.util.HashSet;
import java.util.List;
import java.util.Map.Entry;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The newest commits of one database. Each client reads them at its own pace. Commits that all
 * clients have read are dropped, because each commit references the rows of its revision and so
 * keeps replaced tree nodes in memory.
 */
public final class RecentCommits {
  /**
   * Number of commits between two searches for those that all readers have read. Each search visits
   * every reader.
   */
  private static final int EACH = 16;

  private final int capacity;
  private final List<Consumer<Commit>> listeners = new CopyOnWriteArrayList<>();
  private final Set<Reader> readers = new HashSet<>();
  private final TreeMap<Long, Commit> commits = new TreeMap<>();
  private View newest;
  private long oldest;
  private int unseen;

  /** Number of rows changed by all commits so far. */
  private long changed;

  /**
   * @param capacity maximum number of remembered commits
   */
  RecentCommits(int capacity, View first) {
    this.capacity = capacity;
    this.newest = first;
    this.oldest = first.revision();
  }

  void append(Commit commit) {
    synchronized (this) {
      commits.put(commit.revision(), commit);
      newest = commit.after();
      changed += commit.rows();
      if (commits.size() > capacity) {
        oldest = commits.pollFirstEntry().getKey();
      }
      if (++unseen >= EACH) {
        forget();
      }
    }
    listeners.forEach(listener -> listener.accept(commit));
  }

  private void forget() {
    unseen = 0;
    long read = newest.revision();
    for (var reader : readers) {
      if (!reader.isBehind()) {
        read = Math.min(read, reader.view.revision());
      }
    }
    commits.headMap(read, true).clear();
    oldest = Math.max(oldest, read);
  }

  synchronized View newest() {
    return newest;
  }

  /** The number of remembered commits. */
  public synchronized int size() {
    return commits.size();
  }

  /** Returns a reader that starts after the newest commit. */
  synchronized Reader follow() {
    var reader = new Reader();
    readers.add(reader);
    return reader;
  }

  Listening listen(Consumer<Commit> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  /** The position of one client in the sequence of commits. */
  public final class Reader implements AutoCloseable {
    private View view = newest;

    /** The value of {@link #changed} at this reader's position. */
    private long reached = changed;

    /**
     * The value of {@link #changed} at the previous position, whose update may still be on its way
     * to the client.
     */
    private long held = changed;

    /** The view at this reader's position. */
    public View view() {
      synchronized (RecentCommits.this) {
        return view;
      }
    }

    /** Whether the next commits for this reader are no longer remembered. */
    public boolean isBehind() {
      synchronized (RecentCommits.this) {
        return view.revision() < oldest;
      }
    }

    /**
     * Rows changed since the revision that the client is still receiving. Their old contents stay
     * in memory for that long.
     */
    public long oldRows() {
      synchronized (RecentCommits.this) {
        return changed - held;
      }
    }

    /**
     * Moves to the next commit; empty if there is none or if it is no longer remembered. The client
     * must have received all earlier updates.
     */
    public Optional<Commit> next() {
      synchronized (RecentCommits.this) {
        held = reached;
        if (isBehind()) {
          return Optional.empty();
        }
        var next = Optional.ofNullable(commits.higherEntry(view.revision())).map(Entry::getValue);
        next.ifPresent(this::reach);
        return next;
      }
    }

    private void reach(Commit commit) {
      view = commit.after();
      reached += commit.rows();
    }

    /** Skips all unread commits and returns the newest view. */
    public View skip() {
      synchronized (RecentCommits.this) {
        view = newest;
        reached = changed;
        return view;
      }
    }

    @Override
    public void close() {
      synchronized (RecentCommits.this) {
        readers.remove(this);
      }
    }
  }
}
