package io.heddle.model.progress;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * A revision for each of some chassis. Finds the oldest without a walk over all. Not thread-safe.
 */
final class OldestFirst {
  private record Place(long revision, UUID chassis) {}

  private final Map<UUID, Long> revisions = new HashMap<>();
  private final NavigableSet<Place> ordered =
      new TreeSet<>(Comparator.comparingLong(Place::revision).thenComparing(Place::chassis));

  void put(UUID chassis, long revision) {
    remove(chassis);
    revisions.put(chassis, revision);
    ordered.add(new Place(revision, chassis));
  }

  /** Returns the revision that the chassis had. */
  Optional<Long> remove(UUID chassis) {
    var before = Optional.ofNullable(revisions.remove(chassis));
    before.ifPresent(revision -> ordered.remove(new Place(revision, chassis)));
    return before;
  }

  Optional<Long> get(UUID chassis) {
    return Optional.ofNullable(revisions.get(chassis));
  }

  /** Returns the oldest revision of the chassis that count. */
  Optional<Long> oldest(Predicate<UUID> counts) {
    for (var place : ordered) {
      if (counts.test(place.chassis())) {
        return Optional.of(place.revision());
      }
    }
    return Optional.empty();
  }

  void clear() {
    revisions.clear();
    ordered.clear();
  }
}
