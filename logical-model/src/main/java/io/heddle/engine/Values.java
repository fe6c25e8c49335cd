package io.heddle.engine;

import java.util.AbstractSet;
import java.util.Arrays;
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
 * get this object as an unmodifiable set.
 */
abstract class Values extends AbstractSet<Object> {
  static final Values NONE = new Several(Collections.emptyMap());

  abstract int count(Object value);

  abstract Map<Object, Integer> counts();

  /** Sets the count of a value, which 0 removes. The result may be this object. */
  abstract Values with(Object value, int count, Optional<Comparator<Object>> order);

  Optional<Object> first() {
    return isEmpty() ? Optional.empty() : Optional.of(iterator().next());
  }

  /** The form in which a key keeps its values: most have one from one subject, and keep only it. */
  Object packed() {
    return this instanceof One one && one.times == 1 && !(one.only instanceof Values)
        ? one.only
        : this;
  }

  static Values unpack(Object packed) {
    return packed instanceof Values values ? values : new One(packed, 1);
  }

  @Override
  public boolean contains(Object value) {
    return count(value) != 0;
  }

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
      if (order.isEmpty()) {
        return new Few(new Object[] {only, times}).with(value, count, order);
      }
      var counts = new TreeMap<Object, Integer>(order.get());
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

  /** Values without an order, for which a hash table would take three times the memory. */
  private static final class Few extends Values {
    private static final int FEW = 8;

    /** Each value and its count in turn, sorted by hash so that history does not decide. */
    private final Object[] entries;

    Few(Object[] entries) {
      this.entries = entries;
    }

    private int find(Object value) {
      for (int at = 0; at < entries.length; at += 2) {
        if (entries[at].equals(value)) {
          return at;
        }
      }
      return -1;
    }

    @Override
    int count(Object value) {
      int at = find(value);
      return at < 0 ? 0 : (Integer) entries[at + 1];
    }

    @Override
    Map<Object, Integer> counts() {
      return Collections.unmodifiableMap(table());
    }

    private Map<Object, Integer> table() {
      var counts = new HashMap<Object, Integer>();
      for (int at = 0; at < entries.length; at += 2) {
        counts.put(entries[at], (Integer) entries[at + 1]);
      }
      return counts;
    }

    @Override
    Values with(Object value, int count, Optional<Comparator<Object>> order) {
      int at = find(value);
      if (at < 0) {
        return size() == FEW ? new Several(table()).with(value, count, order) : plus(value, count);
      } else if (count != 0) {
        entries[at + 1] = count;
        return this;
      }
      var rest = Arrays.copyOf(entries, entries.length - 2);
      System.arraycopy(entries, at + 2, rest, at, rest.length - at);
      return rest.length == 2 ? new One(rest[0], (Integer) rest[1]) : new Few(rest);
    }

    private Values plus(Object value, int count) {
      var more = Arrays.copyOf(entries, entries.length + 2);
      int hash = value.hashCode();
      int at = entries.length;
      while (at > 0 && entries[at - 2].hashCode() > hash) {
        at -= 2;
      }
      System.arraycopy(entries, at, more, at + 2, entries.length - at);
      more[at] = value;
      more[at + 1] = count;
      return new Few(more);
    }

    @Override
    public int size() {
      return entries.length / 2;
    }

    @Override
    public Iterator<Object> iterator() {
      var values = new Object[size()];
      Arrays.setAll(values, number -> entries[2 * number]);
      return Arrays.asList(values).iterator();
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
