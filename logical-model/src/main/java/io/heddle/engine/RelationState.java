package io.heddle.engine;

import io.heddle.engine.Relation.Pair;
import io.heddle.model.schema.CommonEnds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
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

  /** The keys that have values or readers. */
  private final Cells keys = new Cells();

  private final Function<Object, Cell> create = OfKey::new;

  private final List<ObjIntConsumer<Pair<?, ?>>> listeners = new ArrayList<>();

  /** Whether {@link #moved} is needed. */
  private final boolean links;

  // The ways in which the relation was ever read. Changes are signalled only for these.
  private volatile boolean askedFirst;
  private volatile boolean askedCounts;

  /** Whether the relation has changed in this update; the first one changes all. */
  private boolean changing = true;

  /** Keys that were added or removed in this update, possibly several times. */
  private List<OfKey> movedKeys = new ArrayList<>();

  private boolean isDomain = true;

  private List<Moved> moved = new ArrayList<>();

  private Optional<RelationState> union = Optional.empty();

  /** A key's values, and the cell of the queries that read them. */
  final class OfKey extends Cell {
    /** See {@link Values#packed}. */
    private Object packed = Values.NONE;

    private OfKey(Object key) {
      super(key);
    }

    Values values() {
      return Values.unpack(packed);
    }

    @Override
    void drop(StripedCells ofGraph) {
      if (values().isEmpty()) {
        keys.remove(key());
      }
    }
  }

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

  /** Notes that {@link #forEachKeyChange} is never called. */
  void ignoreKeyChanges() {
    isDomain = false;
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
    changing = false;
    movedKeys = new ArrayList<>();
    moved = new ArrayList<>();
  }

  int size() {
    return keys.size();
  }

  OfKey cell(Object key) {
    return (OfKey) keys.get(key, create);
  }

  Values of(Object key) {
    var found = keys.find(key);
    return found.isEmpty() ? Values.NONE : ((OfKey) found.get()).values();
  }

  /** The key's first value in order. */
  Optional<?> first(Object key) {
    if (order.isEmpty()) {
      throw new IllegalStateException(relation + " has no order");
    }
    if (!askedFirst) {
      askedFirst = true;
    }
    return of(key).first();
  }

  /** The key's values, each with the number of subjects that contribute it. */
  Map<?, Integer> counts(Object key) {
    askedCounts = true;
    return of(key).counts();
  }

  /**
   * Added and removed pairs in order; recorded only for relations that are links of a partition.
   */
  List<Moved> moved() {
    return moved;
  }

  boolean hasKeyChanges() {
    return !movedKeys.isEmpty();
  }

  /** Passes on the keys that may have been added (true) or removed (false) in this update. */
  void forEachKeyChange(BiConsumer<Object, Boolean> each) {
    movedKeys.forEach(cell -> each.accept(cell.key(), !cell.values().isEmpty()));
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
    // Most answers contribute few pairs or none, for which an iterator would be the main cost.
    if (pairs instanceof List<?> list) {
      for (int i = 0; i < list.size(); i++) {
        count((Pair<?, ?>) list.get(i), step);
      }
    } else {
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
    if (!changing) {
      changing = true;
      changed.accept(relation);
    }
    var cell = cell(pair.key());
    int before = cell.values().count(pair.value());
    set(cell, pair.value(), before + step);
    if (before == 0 || before + step == 0) {
      cell.touch();
      for (int i = 0; i < listeners.size(); i++) {
        listeners.get(i).accept(pair, before == 0 ? 1 : -1);
      }
      if (links) {
        moved.add(new Moved(pair, before == 0));
      }
    }
  }

  private void set(OfKey cell, Object value, int count) {
    boolean ordered = askedFirst;
    var values = cell.values();
    var firstBefore = ordered ? values.first() : Optional.empty();
    boolean wasEmpty = values.isEmpty();
    values = values.with(value, count, order);
    cell.packed = values.packed();
    if (isDomain && wasEmpty != values.isEmpty()) {
      movedKeys.add(cell);
    }
    if (values.isEmpty()) {
      graph.orphan(cell);
    }
    if (askedCounts) {
      graph.touch(new Graph.RelationKey(relation, Graph.Asked.COUNTS, cell.key()));
    }
    if (ordered && !firstBefore.equals(values.first())) {
      graph.touch(new Graph.RelationKey(relation, Graph.Asked.FIRST, cell.key()));
    }
  }
}
