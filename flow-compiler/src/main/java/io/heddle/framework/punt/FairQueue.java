package io.heddle.framework.punt;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Optional;

/**
 * A bounded fair queue: round-robin over keys. When it is full, the longest queue loses its last
 * element. For one thread at a time.
 *
 * @param <K> the key; elements with the same key share one queue
 */
public final class FairQueue<K, V> {
  private final int capacity;

  /** No queue is empty, and the first one is next. */
  private final LinkedHashMap<K, Deque<V>> queues = new LinkedHashMap<>();

  private int size;

  public FairQueue(int capacity) {
    this.capacity = capacity;
  }

  /**
   * Returns the element for which there is no room: {@code value}, or the last of the longest
   * queue.
   */
  public Optional<V> add(K key, V value) {
    if (size < capacity) {
      queues.computeIfAbsent(key, k -> new ArrayDeque<>()).add(value);
      size++;
      return Optional.empty();
    }
    var own = Optional.ofNullable(queues.get(key)).map(Deque::size).orElse(0);
    var longest = longest();
    if (longest.isEmpty() || own >= queues.get(longest.get()).size()) {
      return Optional.of(value);
    }
    var queue = queues.get(longest.get());
    var last = queue.removeLast();
    if (queue.isEmpty()) {
      queues.remove(longest.get());
    }
    size--;
    add(key, value);
    return Optional.of(last);
  }

  private Optional<K> longest() {
    return queues.keySet().stream().max(Comparator.comparingInt(key -> queues.get(key).size()));
  }

  /** Removes the first element of the queue whose turn it is. */
  public Optional<V> next() {
    var first = queues.entrySet().iterator();
    if (!first.hasNext()) {
      return Optional.empty();
    }
    var entry = first.next();
    first.remove();
    size--;
    var queue = entry.getValue();
    var next = queue.remove();
    if (!queue.isEmpty()) {
      queues.put(entry.getKey(), queue);
    }
    return Optional.of(next);
  }

  public boolean isEmpty() {
    return size == 0;
  }

  public void clear() {
    queues.clear();
    size = 0;
  }
}
