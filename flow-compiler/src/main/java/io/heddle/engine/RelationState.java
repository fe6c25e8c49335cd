package io.heddle.engine;

import io.heddle.engine.Relation.Pair;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;

/**
 * The current contents of a relation: the values of each key, each with the number of subjects that
 * contribute it.
 */
final class RelationState {
  private final Relation<?, ?> relation;
  private final Optional<Comparator<Object>> order;
  private final Graph graph;
  private final BooleanSupplier settled;
  private final Consumer<Relation<?, ?>> changed;

  /**
   * There are very many keys, and most have one value; their maps are immutable single-entry maps.
   */
  private final Map<Object, Map<Object, Integer>> values = new HashMap<>();

  private final List<ObjIntConsumer<Pair<?, ?>>> listeners = new ArrayList<>();

  /** Whether {@link #moved} is needed. */
  private final boolean links;

  /** The ways in which the relation was ever read. Changes are signalled only for these. */
  private final Set<Graph.Asked> asked = EnumSet.noneOf(Graph.Asked.class);

  /** True during the first update, in which all keys are new and none was read. */
  private boolean fresh = true;

  private List<Object> firstKeys = new ArrayList<>();

  /**
   * Keys that may have been added or removed in this update, and whether they existed before it.
   */
  private Map<Object, Boolean> keysBefore = new LinkedHashMap<>();

  private List<Moved> moved = new ArrayList<>();

  private Optional<RelationState> union = Optional.empty();

  /** A pair that was added or removed in this update. */
  record Moved(Pair<?, ?> pair, boolean added) {}

  /**
   * @param changed is called at the first change in each update but the first
   */
  @SuppressWarnings("unchecked")
  RelationState(
      Relation<?, ?> relation,
      Graph graph,
      boolean links,
      BooleanSupplier settled,
      Consumer<Relation<?, ?>> changed) {
    this.relation = relation;
    this.order = relation.order().map(o -> (Comparator<Object>) o);
    this.graph = graph;
    this.links = links;
    this.settled = settled;
    this.changed = changed;
  }

  /** Follows the sources of a derived relation. */
  void derive(Map<Relation<?, ?>, RelationState> earlier) {
    relation.derivations().forEach(derivation -> derivation.connect(earlier, this::count));
  }

  /** Passes on each added pair with 1, and each removed one with -1. */
  void listen(ObjIntConsumer<Pair<?, ?>> listener) {
    listeners.add(listener);
  }

  /** Counts each pair in a union as well. */
  void contributeTo(RelationState union) {
    this.union = Optional.of(union);
  }

  /** Whether the relation can be read. */
  boolean settled() {
    return settled.getAsBoolean();
  }

  /** Ends the update. Creates new collections, because cleared ones would keep their capacity. */
  void endUpdate() {
    fresh = false;
    firstKeys = List.of();
    keysBefore = new LinkedHashMap<>();
    moved = new ArrayList<>();
  }

  Set<?> of(Object key) {
    asked.add(Graph.Asked.VALUES);
    return Collections.unmodifiableSet(values.getOrDefault(key, Map.of()).keySet());
  }

  /** The key's first value in order. */
  Optional<?> first(Object key) {
    if (order.isEmpty()) {
      throw new IllegalStateException(relation + " has no order");
    }
    asked.add(Graph.Asked.FIRST);
    return first(values.getOrDefault(key, Map.of()));
  }

  private static Optional<Object> first(Map<Object, Integer> counts) {
    return counts.isEmpty() ? Optional.empty() : Optional.of(counts.keySet().iterator().next());
  }

  /** The key's values, each with the number of subjects that contribute it. */
  Map<?, Integer> counts(Object key) {
    asked.add(Graph.Asked.COUNTS);
    return Collections.unmodifiableMap(values.getOrDefault(key, Map.of()));
  }

  /**
   * Added and removed pairs in order; recorded only for relations that are links of a partition.
   */
  List<Moved> moved() {
    return moved;
  }

  /** Passes on the keys that were added (true) or removed (false) in this update. */
  void forEachKeyChange(BiConsumer<Object, Boolean> each) {
    firstKeys.forEach(key -> each.accept(key, true));
    keysBefore.forEach(
        (key, before) -> {
          boolean now = values.containsKey(key);
          if (before != now) {
            each.accept(key, now);
          }
        });
  }

  /** Applies the change of one subject's answer, which may be absent before or after. */
  void move(Optional<Object> before, Optional<Object> after) {
    // Most subjects are added or removed as a whole, and in a new network all are added.
    if (before.isEmpty()) {
      count(after.orElseThrow(), 1);
      return;
    } else if (after.isEmpty()) {
      count(before.get(), -1);
      return;
    }
    List<Pair<?, ?>> old = List.copyOf(relation.pairs(before.get()));
    List<Pair<?, ?>> now = List.copyOf(relation.pairs(after.get()));
    var ends = CommonEnds.of(old, now);
    var net = new LinkedHashMap<Pair<?, ?>, Integer>();
    ends.between(old).forEach(pair -> net.merge(pair, -1, Integer::sum));
    ends.between(now).forEach(pair -> net.merge(pair, 1, Integer::sum));
    net.forEach(this::count);
  }

  private void count(Object answer, int step) {
    var pairs = relation.pairs(answer);
    // Most answers contribute nothing to most relations.
    if (!pairs.isEmpty()) {
      for (var pair : pairs) {
        count(pair, step);
      }
    }
  }

  private void count(Pair<?, ?> pair, int step) {
    if (step == 0) {
      return;
    }
    if (union.isPresent()) {
      union.get().count(pair, step);
    }
    var counts = values.getOrDefault(pair.key(), Map.of());
    int before = counts.getOrDefault(pair.value(), 0);
    boolean ordered = !fresh && asked.contains(Graph.Asked.FIRST);
    var firstBefore = ordered ? first(counts) : Optional.empty();
    var after = with(counts, pair.value(), before + step);
    if (after != counts) {
      replace(pair.key(), after);
    }
    boolean other = before == 0 || before + step == 0;
    if (other && !listeners.isEmpty()) {
      listeners.forEach(listener -> listener.accept(pair, before == 0 ? 1 : -1));
    }
    if (other && links) {
      moved.add(new Moved(pair, before == 0));
    }
    if (!fresh) {
      if (keysBefore.isEmpty()) {
        changed.accept(relation);
      }
      keysBefore.putIfAbsent(pair.key(), !counts.isEmpty());
      touch(Graph.Asked.COUNTS, pair.key());
      if (other) {
        touch(Graph.Asked.VALUES, pair.key());
      }
      if (ordered && !firstBefore.equals(first(after))) {
        touch(Graph.Asked.FIRST, pair.key());
      }
    } else if (counts.isEmpty()) {
      firstKeys.add(pair.key());
    }
  }

  private void touch(Graph.Asked what, Object key) {
    if (asked.contains(what)) {
      graph.touch(new Graph.RelationKey(relation, what, key));
    }
  }

  private void replace(Object key, Map<Object, Integer> counts) {
    if (counts.isEmpty()) {
      values.remove(key);
    } else {
      values.put(key, counts);
    }
  }

  /** Changes the map in place if it had, and still has, more than one value. */
  private Map<Object, Integer> with(Map<Object, Integer> counts, Object value, int count) {
    if (counts.isEmpty()) {
      return Map.of(value, count);
    }
    var changed = counts.size() > 1 ? counts : several(counts);
    if (count == 0) {
      changed.remove(value);
    } else {
      changed.put(value, count);
    }
    return changed.size() > 1 ? changed : Map.copyOf(changed);
  }

  private Map<Object, Integer> several(Map<Object, Integer> counts) {
    Map<Object, Integer> several =
        order.<Map<Object, Integer>>map(TreeMap::new).orElseGet(HashMap::new);
    several.putAll(counts);
    return several;
  }
}
