package io.heddle.model.progress;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Futures that wait until a stage has reached their revisions. Those of later revisions cost
 * nothing, so each of a thousand joining hosts can have one. Not thread-safe.
 */
final class RevisionWaiters {
  /**
   * @param further a condition that must hold too
   */
  record Waiter(long revision, BooleanSupplier further, CompletableFuture<Void> future) {}

  private final LongSupplier reached;
  private final NavigableMap<Long, Set<Waiter>> byRevision = new TreeMap<>();

  /**
   * @param reached the newest revision that the stage has reached
   */
  RevisionWaiters(LongSupplier reached) {
    this.reached = reached;
  }

  /** Adds a waiter unless its wait is over already, and returns whether it was added. */
  boolean add(Waiter waiter) {
    return (reached.getAsLong() < waiter.revision() || !waiter.further().getAsBoolean())
        && byRevision.computeIfAbsent(waiter.revision(), r -> new LinkedHashSet<>()).add(waiter);
  }

  void remove(Waiter waiter) {
    var all = byRevision.get(waiter.revision());
    if (all != null && all.remove(waiter) && all.isEmpty()) {
      byRevision.remove(waiter.revision());
    }
  }

  /** Moves the waiters whose wait is over. */
  void takeDone(Collection<Waiter> done) {
    if (!byRevision.isEmpty()) {
      var due = byRevision.headMap(reached.getAsLong(), true).values();
      due.forEach(all -> all.removeIf(one -> one.further().getAsBoolean() && done.add(one)));
      due.removeIf(Set::isEmpty);
    }
  }

  int size() {
    return byRevision.values().stream().mapToInt(Set::size).sum();
  }
}
