package io.heddle.framework.expression;

import io.heddle.framework.flow.Field;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/**
 * Packets whose fields each have a value from a set. A set is a number of {@link ValueSets}, never
 * that of all or no values. Immutable.
 */
record Clause(Map<Field, Integer> sets) {
  static final Clause ALL = new Clause(new EnumMap<>(Field.class));

  /** Returns no clause if the set is empty. */
  static Optional<Clause> of(Field field, int set) {
    return switch (set) {
      case ValueSets.NONE -> Optional.empty();
      case ValueSets.ALL -> Optional.of(ALL);
      default -> Optional.of(ALL.with(field, set));
    };
  }

  int set(Field field) {
    return sets.getOrDefault(field, ValueSets.ALL);
  }

  Clause with(Field field, int set) {
    var copy = new EnumMap<Field, Integer>(Field.class);
    copy.putAll(sets);
    if (set == ValueSets.ALL) {
      copy.remove(field);
    } else {
      copy.put(field, set);
    }
    return new Clause(copy);
  }

  /** Returns the clause without its condition on a field. */
  Clause without(Field field) {
    return sets.containsKey(field) ? with(field, ValueSets.ALL) : this;
  }

  /** Whether all packets of this clause are also in the other one, as far as is known. */
  boolean within(Clause other, ValueSets values) throws BadExpression {
    for (var entry : other.sets.entrySet()) {
      if (!values.within(set(entry.getKey()), entry.getValue())) {
        return false;
      }
    }
    return true;
  }

  /** Returns the intersection of both; empty if no packet can match. */
  Optional<Clause> meet(Clause other, ValueSets values) throws BadExpression {
    if (sets.isEmpty() || other.sets.isEmpty()) {
      return Optional.of(sets.isEmpty() ? other : this);
    }
    var both = new EnumMap<Field, Integer>(Field.class);
    both.putAll(sets);
    for (var entry : other.sets.entrySet()) {
      int set = values.meet(set(entry.getKey()), entry.getValue());
      if (set == ValueSets.NONE) {
        return Optional.empty();
      }
      both.put(entry.getKey(), set);
    }
    return Optional.of(new Clause(both));
  }
}
