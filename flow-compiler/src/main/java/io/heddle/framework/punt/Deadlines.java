package io.heddle.framework.punt;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** At most one deadline for each key. Times are nanoseconds of one clock. */
public final class Deadlines<K> {
  private final Map<K, Long> times = new HashMap<>();
  private final TreeMap<Long, LinkedHashSet<K>> order = new TreeMap<>();

  /** Sets the deadline of a key, and replaces the previous one. */
  public void set(K key, long at) {
    clear(key);
    times.put(key, at);
    order.computeIfAbsent(at, t -> new LinkedHashSet<>()).add(key);
  }

  /** The earliest deadline. */
  public Optional<Long> first() {
    return Optional.ofNullable(order.firstEntry()).map(Map.Entry::getKey);
  }

  public void clear(K key) {
    var at = times.remove(key);
    if (at != null) {
      var together = order.get(at);
      together.remove(key);
      if (together.isEmpty()) {
        order.remove(at);
      }
    }
  }

  /**
   * The keys that are due, oldest deadline first. They stay due until they are set again or
   * cleared.
   */
  public List<K> due(long now) {
    var due = new ArrayList<K>();
    order.headMap(now, true).values().forEach(due::addAll);
    return due;
  }
}
