package io.heddle.model.store;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Changes that wait to be written: the newest value of each key. The owners of the keys take turns,
 * so that one with many changes does not delay the others. For one thread at a time.
 */
public final class FairChanges<K, V> {
  private final Function<K, ?> owner;

  /** By owner. No map is empty, and the first one is next. */
  private final Map<Object, Map<K, V>> waiting = new LinkedHashMap<>();

  public FairChanges(Function<K, ?> owner) {
    this.owner = owner;
  }

  /** Adds a change. It takes the place of an earlier one with the same key. */
  public void put(K key, V value) {
    waiting.computeIfAbsent(owner.apply(key), o -> new LinkedHashMap<>()).put(key, value);
  }

  /** Adds a change that was not written, unless there is a newer one. */
  public void restore(K key, V value) {
    waiting.computeIfAbsent(owner.apply(key), o -> new LinkedHashMap<>()).putIfAbsent(key, value);
  }

  public Optional<V> get(K key) {
    return Optional.ofNullable(waiting.getOrDefault(owner.apply(key), Map.of()).get(key));
  }

  /** Whether a change of this key keeps its owner within a limit. */
  public boolean hasRoom(K key, int limit) {
    var changes = waiting.getOrDefault(owner.apply(key), Map.of());
    return changes.size() < limit || changes.containsKey(key);
  }

  /** Removes up to {@code most} changes: the oldest of each owner in turn. */
  public Map<K, V> take(int most) {
    var batch = new LinkedHashMap<K, V>();
    while (batch.size() < most && !waiting.isEmpty()) {
      var next = waiting.keySet().iterator().next();
      var changes = waiting.remove(next);
      var oldest = changes.keySet().iterator().next();
      batch.put(oldest, changes.remove(oldest));
      if (!changes.isEmpty()) {
        waiting.put(next, changes);
      }
    }
    return batch;
  }

  public boolean isEmpty() {
    return waiting.isEmpty();
  }
}
