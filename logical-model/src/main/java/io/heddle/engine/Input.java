package io.heddle.engine;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** A map that the queries of an {@link InputEngine} read. Its values must be immutable. */
public final class Input<K, V> {
  private record Entry(Input<?, ?> input, Object key) {}

  private final Graph graph;
  private final Map<K, V> values = new HashMap<>();

  Input(Graph graph) {
    this.graph = graph;
  }

  /** Replaces or removes a value. An equal value affects no query. */
  public void set(K key, Optional<V> value) {
    var old = value.isPresent() ? values.put(key, value.get()) : values.remove(key);
    if (!value.equals(Optional.ofNullable(old))) {
      graph.touch(new Entry(this, key));
      graph.touch(this);
    }
  }

  /** Returns a value. A running query is recorded as its reader. */
  public Optional<V> get(K key) {
    graph.readInput(new Entry(this, key));
    return Optional.ofNullable(values.get(key));
  }

  /** Returns a view of all values, which an answer must not keep. */
  public Map<K, V> all() {
    graph.readInput(this);
    return Collections.unmodifiableMap(values);
  }
}
