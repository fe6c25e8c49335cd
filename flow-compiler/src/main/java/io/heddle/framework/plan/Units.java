package io.heddle.framework.plan;

import com.google.common.collect.Streams;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Table;
import io.vavr.collection.HashMap;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.Stream;

/**
 * One version of a layer: its units, and all that a session must know about them to take over a
 * switch. Immutable, so the compiler and all sessions share it.
 */
public final class Units implements Iterable<Unit> {
  public static final Units NONE = new Units();

  // Only a constructor changes these five.
  private HashMap<UnitKey, Unit> byKey = HashMap.empty();
  private FlowSum sum = FlowSum.ZERO;
  private HashMap<Action, Integer> needs = HashMap.empty();
  private HashMap<Flow, Integer> zoned = HashMap.empty();
  private HashMap<Unit, Integer> counting = HashMap.empty();

  /** Names this version without keeping its units in memory. */
  private final Object version = new Object();

  private final Object previous;

  /** The keys whose units differ from those of the previous version. */
  private final List<UnitKey> changed;

  private Units() {
    previous = version;
    changed = List.of();
  }

  /**
   * Creates the next version, at a cost that depends only on the changes.
   *
   * @param set new and changed units
   * @param removed the keys of other units
   */
  public Units(Units before, List<Unit> set, List<UnitKey> removed) {
    previous = before.version;
    changed = new ArrayList<>(removed);
    byKey = before.byKey.removeAll(removed);
    sum = before.sum;
    needs = before.needs;
    zoned = before.zoned;
    counting = before.counting;
    for (var unit : set) {
      changed.add(unit.key());
      byKey = byKey.put(unit.key(), unit);
    }
    changesSince(before, this::count);
  }

  /** Whether a flow can show the conntrack zones of a network. Flows of services do not. */
  public static boolean showsZones(Flow flow) {
    var table = flow.table();
    return table == Table.ROUTER_IN_SERVICES
        || table == Table.SWITCH_IN_SERVICES
        || table == Table.SWITCH_IN_CLASSIFY;
  }

  public boolean isEmpty() {
    return byKey.isEmpty();
  }

  public FlowSum sum() {
    return sum;
  }

  /** Passes on each {@linkplain Flow#forEachNeed need} of the flows, and how often it occurs. */
  public void forEachNeed(ObjIntConsumer<Action> each) {
    if (!needs.isEmpty()) {
      needs.forEach(each::accept);
    }
  }

  /** The flows that {@linkplain #showsZones show zones}. */
  public Iterable<Flow> zoned() {
    return zoned::keysIterator;
  }

  /** The units of a {@link CountingSubject}. */
  public Set<Unit> counting() {
    return counting.isEmpty() ? Set.of() : counting.keySet().toJavaSet();
  }

  /**
   * Passes on the units that only this version has with 1, and those of another with -1. Unless the
   * other is the previous version, all keys are compared.
   */
  public void changesSince(Units other, ObjIntConsumer<Unit> each) {
    if (other.version == previous) {
      changed.forEach(key -> compare(other.get(key), get(key), each));
    } else if (other != this) {
      for (var unit : this) {
        compare(other.get(unit.key()), unit, each);
      }
      for (var unit : other) {
        if (!byKey.containsKey(unit.key())) {
          each.accept(unit, -1);
        }
      }
    }
  }

  public Stream<Unit> stream() {
    return Streams.stream(this);
  }

  @Override
  public Iterator<Unit> iterator() {
    return byKey.valuesIterator();
  }

  /** Returns null if there is none. */
  private Unit get(UnitKey key) {
    return byKey.getOrElse(key, null);
  }

  private static void compare(Unit before, Unit after, ObjIntConsumer<Unit> each) {
    if (before != after && before != null) {
      each.accept(before, -1);
    }
    if (before != after && after != null) {
      each.accept(after, 1);
    }
  }

  private void count(Unit unit, int sign) {
    if (unit.flows() instanceof SetFlows clauses) {
      sum = sum.plus(clauses.sum(), sign);
      return;
    }
    sum = sum.plus(FlowSum.of(unit.flows()), sign);
    if (unit.key().subject() instanceof CountingSubject) {
      counting = plus(counting, unit, sign);
    }
    Consumer<Action> count = need -> needs = plus(needs, need, sign);
    for (var flow : unit.flows()) {
      flow.forEachNeed(count);
      if (showsZones(flow)) {
        zoned = plus(zoned, flow, sign);
      }
    }
  }

  private static <T> HashMap<T, Integer> plus(HashMap<T, Integer> counts, T key, int more) {
    int count = counts.getOrElse(key, 0) + more;
    return count == 0 ? counts.remove(key) : counts.put(key, count);
  }
}
