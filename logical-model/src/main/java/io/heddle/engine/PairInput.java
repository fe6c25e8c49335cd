package io.heddle.engine;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * A set of pairs that the queries of an {@link InputEngine} read from either side. The sets that it
 * returns are views, which an answer must not keep.
 */
public final class PairInput<A, B> {
  private record Entry(Side<?, ?> side, Object key) {}

  private static final class Side<K, V> {
    private final Map<K, Set<V>> values = new HashMap<>();

    void set(K key, V value, boolean present, Graph graph) {
      var all = values.computeIfAbsent(key, first -> new HashSet<>(2));
      if (present ? all.add(value) : all.remove(value)) {
        graph.touch(new Entry(this, key));
      }
      values.remove(key, Set.of());
    }

    Set<V> get(K key, Graph graph) {
      graph.readInput(new Entry(this, key));
      return Collections.unmodifiableSet(values.getOrDefault(key, Set.of()));
    }
  }

  private final Graph graph;
  private final Side<A, B> byFirst = new Side<>();
  private final Side<B, A> bySecond = new Side<>();

  PairInput(Graph graph) {
    this.graph = graph;
  }

  /** Adds or removes a pair. */
  public void set(A first, B second, boolean present) {
    byFirst.set(first, second, present, graph);
    bySecond.set(second, first, present, graph);
  }

  public Set<B> withFirst(A first) {
    return byFirst.get(first, graph);
  }

  public Set<A> withSecond(B second) {
    return bySecond.get(second, graph);
  }
}
