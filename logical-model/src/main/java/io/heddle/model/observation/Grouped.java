package io.heddle.model.observation;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Sets of values by key, in the order in which they were put. */
final class Grouped<K, V> {
  private final Map<K, Set<V>> groups = new HashMap<>();

  void put(K key, V value) {
    groups.computeIfAbsent(key, first -> new LinkedHashSet<>(2)).add(value);
  }

  Set<V> get(K key) {
    return groups.getOrDefault(key, Set.of());
  }

  List<V> values() {
    return groups.values().stream().flatMap(Set::stream).toList();
  }
}
