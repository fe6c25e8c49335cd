package io.heddle.model.relation;

import io.vavr.collection.SortedMap;
import io.vavr.collection.SortedSet;
import io.vavr.collection.TreeMap;
import io.vavr.collection.TreeSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Value of one column in one row (RFC 7047 section 5.1, {@code <value>}): an unordered set of keys,
 * with values in a map. A scalar is a single key. All forms are persistent: adding or removing a
 * key costs O(log n) and leaves the old datum unchanged.
 *
 * <p>The {@link ColumnType} determines the form: {@link Pairs} for maps, {@link Ids} for UUID keys,
 * otherwise {@link Atoms}. So data of the same column are equal if their contents are.
 */
public sealed interface Datum {
  /**
   * UUID keys, in the same kind of set as an index uses, so that the 10,000 ports of a switch need
   * not be copied.
   */
  record Ids(Set<UUID> ids) implements Datum {
    public static final Ids EMPTY = new Ids(Set.of());

    Ids with(Ids others) {
      var all = ids;
      for (var other : others.ids) {
        all = UuidSets.with(all, other);
      }
      return new Ids(UuidSets.built(all));
    }

    Ids without(Ids others) {
      var rest = ids;
      for (var other : others.ids) {
        rest = UuidSets.without(rest, other);
      }
      return new Ids(UuidSets.built(rest));
    }
  }

  record Atoms(SortedSet<Atom> atoms) implements Datum {
    public static final Atoms EMPTY = new Atoms(TreeSet.empty());

    /** Most columns have one atom, and the library's comparison of sets is slow for these. */
    @Override
    public boolean equals(Object other) {
      return other instanceof Atoms that
          && atoms.size() == that.atoms.size()
          && (atoms.size() == 1 ? that.atoms.contains(atoms.head()) : atoms.equals(that.atoms));
    }

    @Override
    public int hashCode() {
      return atoms.hashCode();
    }
  }

  record Pairs(SortedMap<Atom, Atom> pairs) implements Datum {
    public static final Pairs EMPTY = new Pairs(TreeMap.empty());

    static Pairs of(Atom key, Atom value) {
      return new Pairs(TreeMap.of(key, value));
    }
  }

  /** Returns a datum with a single key and no value. */
  static Datum of(Atom atom) {
    return atom instanceof Atom.Id id ? new Ids(Set.of(id.value())) : new Atoms(TreeSet.of(atom));
  }

  default int size() {
    if (this instanceof Ids ids) {
      return ids.ids.size();
    } else if (this instanceof Atoms atoms) {
      return atoms.atoms.size();
    }
    return ((Pairs) this).pairs.size();
  }

  default boolean isEmpty() {
    return size() == 0;
  }

  default boolean containsKey(Atom key) {
    if (this instanceof Ids ids) {
      return key instanceof Atom.Id id && ids.ids.contains(id.value());
    } else if (this instanceof Atoms atoms) {
      return atoms.atoms.contains(key);
    }
    return ((Pairs) this).pairs.containsKey(key);
  }

  /** Returns the value of a key; empty if there is no such key or the datum is not a map. */
  default Optional<Atom> value(Atom key) {
    return this instanceof Pairs pairs ? pairs.pairs.get(key).toJavaOptional() : Optional.empty();
  }

  /** Returns the keys in ascending order. */
  default List<Atom> keys() {
    if (this instanceof Ids ids) {
      return keys(ids.ids);
    } else if (this instanceof Atoms atoms) {
      return atoms.size() == 1 ? List.of(atoms.atoms.head()) : atoms.atoms.toJavaList();
    }
    return ((Pairs) this).pairs.keySet().toJavaList();
  }

  private static List<Atom> keys(Set<UUID> ids) {
    if (ids.isEmpty()) {
      return List.of();
    } else if (ids.size() == 1) {
      return List.of(Atom.of(ids.iterator().next()));
    }
    var keys = new ArrayList<Atom>(ids.size());
    ids.forEach(id -> keys.add(Atom.of(id)));
    Collections.sort(keys);
    return keys;
  }

  /** Returns the key of a scalar, or of an optional scalar that is set. */
  default Optional<Atom> only() {
    return size() == 1 ? Optional.of(keys().get(0)) : Optional.empty();
  }

  /** Adds a key of the right type; not for maps. */
  default Datum with(Atom key) {
    if (this instanceof Ids ids) {
      return ids.with(new Ids(Set.of(((Atom.Id) key).value())));
    }
    return new Atoms(((Atoms) this).atoms.add(key));
  }

  /** Adds a pair or replaces the value of an existing key; for maps only. */
  default Datum with(Atom key, Atom value) {
    return new Pairs(((Pairs) this).pairs.put(key, value));
  }

  default Datum without(Atom key) {
    if (this instanceof Ids ids) {
      return ids.without(new Ids(Set.of(((Atom.Id) key).value())));
    } else if (this instanceof Atoms atoms) {
      return new Atoms(atoms.atoms.remove(key));
    }
    return new Pairs(((Pairs) this).pairs.remove(key));
  }

  /** Returns whether {@code other} has the same key with, in a map, the same value. */
  default boolean agrees(Datum other, Atom key) {
    return other.containsKey(key) && other.value(key).equals(value(key));
  }
}
