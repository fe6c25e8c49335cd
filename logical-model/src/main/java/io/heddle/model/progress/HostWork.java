package io.heddle.model.progress;

import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * The part of the progress of revisions that is about the hosts' own databases: tunnels, patch
 * ports and queues that a revision still needs. Such work can add facts to the store, for instance
 * the number of a new patch port. The revision that caused the work then counts only together with
 * the revision that has these facts, its follow-up. Not thread-safe.
 */
public final class HostWork {
  /** Limit on remembered follow-ups. Only a chassis that is stuck can still lack the oldest. */
  private static final int FOLLOW_UPS = 256;

  /** The oldest revision for which each chassis may need work. */
  private final OldestFirst pending = new OldestFirst();

  /**
   * The cause of each follow-up. A follow-up is left out if a later one has a cause as old, so the
   * causes ascend too.
   */
  private final NavigableMap<Long, Long> followUps = new TreeMap<>();

  /** The newest revision whose work is known. Without an OVSDB side, no revision needs any. */
  private long examined = Long.MAX_VALUE;

  public void examined(long revision) {
    examined = examined == Long.MAX_VALUE ? revision : Math.max(examined, revision);
  }

  public void pending(UUID chassis, long since) {
    pending.put(chassis, since);
  }

  /**
   * @param followUp a revision with the facts that the work has caused, or 0
   */
  public void done(UUID chassis, long followUp) {
    var cause = pending.remove(chassis).filter(since -> followUp > since);
    var later = followUps.ceilingEntry(followUp);
    if (cause.isPresent() && (later == null || later.getValue() > cause.get())) {
      var earlier = followUps.headMap(followUp, true);
      while (!earlier.isEmpty() && earlier.lastEntry().getValue() >= cause.get()) {
        earlier.pollLastEntry();
      }
      followUps.put(followUp, cause.get());
      if (followUps.size() > FOLLOW_UPS) {
        followUps.pollFirstEntry();
      }
    }
  }

  public void clear() {
    pending.clear();
    followUps.clear();
    examined = Long.MAX_VALUE;
  }

  /** Returns the newest revision for which a chassis has both its flows and its configuration. */
  public long configured(UUID chassis, long flows) {
    return configured(pending.get(chassis), flows);
  }

  /** The same for all chassis that count. */
  public long configured(Predicate<UUID> counts, long flows) {
    return configured(pending.oldest(counts), flows);
  }

  private long configured(Optional<Long> since, long flows) {
    long known = known(flows);
    return since.isEmpty() ? known : Math.max(0, Math.min(known, since.get() - 1));
  }

  /** Returns the newest revision up to this one whose work is known. */
  long known(long revision) {
    return Math.min(revision, examined);
  }

  /** Returns the newest revision that has no follow-up after the configured one. */
  public long complete(long configured) {
    return complete(configured, configured);
  }

  /** The same, but no newer than the limit. */
  public long complete(long limit, long configured) {
    var next = followUps.higherEntry(configured);
    return Math.max(0, next == null ? limit : Math.min(limit, next.getValue() - 1));
  }
}
