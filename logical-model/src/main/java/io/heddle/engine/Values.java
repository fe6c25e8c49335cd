package io.heddle.engine;

import java.util.AbstractSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The values of one key of a relation, each with the number of subjects that contribute it. Queries
 * get this object as an unmodifiable set, so a read creates no view.
 */
abstract class Values extends AbstractSet<Object> {
  static final Values NONE = new Several(Collections.emptyMap());

  abstract int count(Object value);

  abstract Map<Object, Integer> counts();

  /** Sets the count of a value, which 0 removes. Several values are changed in place. */
  abstract Values with(Object value, int count, Optional<Comparator<Object>> order);

  Optional<Object> first() {
    return isEmpty() ? Optional.empty() : Optional.of(iterator().next());
  }

  @Override
  public boolean contains(Object value) {
    return count(value) != 0;
  }

  /** Most keys have one value. */
  private static final class One extends Values {
    private final Object only;
    private int times;

    One(Object only, int times) {
      this.only = only;
      this.times = times;
    }

    @Override
    int count(Object value) {
      return only.equals(value) ? times : 0;
    }

    @Override
    Map<Object, Integer> counts() {
      return Map.of(only, times);
    }

    @Override
    Values with(Object value, int count, Optional<Comparator<Object>> order) {
      if (only.equals(value)) {
        times = count;
        return count == 0 ? NONE : this;
      }
      Map<Object, Integer> counts =
          order.isPresent() ? new TreeMap<>(order.get()) : new HashMap<>(4);
      counts.put(only, times);
      return new Several(counts).with(value, count, order);
    }

    @Override
    Optional<Object> first() {
      return Optional.of(only);
    }

    @Override
    public int size() {
      return 1;
    }

    @Override
    public Iterator<Object> iterator() {
      return Collections.singleton(only).iterator();
    }

    @Override
    public Stream<Object> stream() {
      return Stream.of(only);
    }
  }

  private static final class Several extends Values {
    private final Map<Object, Integer> counts;

    Several(Map<Object, Integer> counts) {
      this.counts = counts;
    }

    @Override
    int count(Object value) {
      return counts.getOrDefault(value, 0);
    }

    @Override
    Map<Object, Integer> counts() {
      return Collections.unmodifiableMap(counts);
    }

    @Override
    Values with(Object value, int count, Optional<Comparator<Object>> order) {
      if (counts.isEmpty()) {
        return new One(value, count);
      } else if (count == 0) {
        counts.remove(value);
      } else {
        counts.put(value, count);
      }
      if (counts.size() > 1) {
        return this;
      }
      var last = counts.entrySet().iterator().next();
      return new One(last.getKey(), last.getValue());
    }

    @Override
    public int size() {
      return counts.size();
    }

    @Override
    public Iterator<Object> iterator() {
      return isEmpty()
          ? Collections.emptyIterator()
          : Collections.unmodifiableSet(counts.keySet()).iterator();
    }

    @Override
    public Stream<Object> stream() {
      return counts.keySet().stream();
    }
  }
}
