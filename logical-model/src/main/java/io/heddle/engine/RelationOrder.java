package io.heddle.engine;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Merges lists of relations into one order in which the engine can update them. */
public final class RelationOrder {
  private final Map<Relation<?, ?>, List<Relation<?, ?>>> earlier = new LinkedHashMap<>();
  private final Set<Relation<?, ?>> visiting = new LinkedHashSet<>();
  private final Set<Relation<?, ?>> ordered = new LinkedHashSet<>();

  private RelationOrder() {}

  /**
   * Returns each relation once: after those that precede it in any list and, if it is a union,
   * after its parts. Otherwise earlier lists come first. A union that no list contains comes last.
   *
   * @throws IllegalArgumentException if the lists contradict each other
   */
  public static List<Relation<?, ?>> of(List<List<Relation<?, ?>>> lists) {
    var order = new RelationOrder();
    for (var list : lists) {
      for (int i = 0; i < list.size(); i++) {
        order.before(list.get(i)).addAll(list.subList(Math.max(0, i - 1), i));
      }
    }
    for (var relation : List.copyOf(order.earlier.keySet())) {
      relation.partOf().ifPresent(union -> order.before(union).add(relation));
    }
    order.earlier.keySet().forEach(order::place);
    return List.copyOf(order.ordered);
  }

  private List<Relation<?, ?>> before(Relation<?, ?> relation) {
    return earlier.computeIfAbsent(relation, absent -> new ArrayList<>());
  }

  private void place(Relation<?, ?> relation) {
    if (ordered.contains(relation)) {
      return;
    }
    if (!visiting.add(relation)) {
      throw new IllegalArgumentException(relation + " would be updated after itself: " + visiting);
    }
    earlier.get(relation).forEach(this::place);
    visiting.remove(relation);
    ordered.add(relation);
  }
}
