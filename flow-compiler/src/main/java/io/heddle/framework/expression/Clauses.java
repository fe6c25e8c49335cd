package io.heddle.framework.expression;

import io.heddle.framework.flow.Field;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;

/** Combines and simplifies lists of clauses, of which a packet must fulfil at least one. */
final class Clauses {
  /** Limit on the pairs of clauses that are multiplied per expression. */
  static final int PRODUCTS = 1 << 17;

  /** Maximum length of a list that is searched for redundant clauses. */
  static final int ABSORBED = 256;

  private final ValueSets values;
  private int products;

  Clauses(ValueSets values) {
    this.values = values;
  }

  List<Clause> any(List<List<Clause>> lists) throws BadExpression {
    var all = new ArrayList<Clause>();
    lists.forEach(all::addAll);
    return shortened(all);
  }

  List<Clause> all(List<List<Clause>> lists) throws BadExpression {
    var result = List.of(Clause.ALL);
    for (var list : lists) {
      result = product(result, list);
    }
    return result;
  }

  private List<Clause> product(List<Clause> left, List<Clause> right) throws BadExpression {
    products += (int) Math.min((long) left.size() * right.size(), PRODUCTS);
    if (products > PRODUCTS) {
      throw new BadExpression(
          "it expands to more than " + PRODUCTS + " combinations of alternatives; split the rule");
    }
    var result = new ArrayList<Clause>();
    for (var l : left) {
      for (var r : right) {
        l.meet(r, values).ifPresent(result::add);
      }
    }
    return shortened(result);
  }

  private List<Clause> shortened(List<Clause> clauses) throws BadExpression {
    if (clauses.size() <= 1) {
      return clauses;
    }
    List<Clause> result = new ArrayList<>(new LinkedHashSet<>(clauses));
    int before;
    do {
      before = result.size();
      for (var field : fields(result)) {
        result = joined(result, field);
      }
    } while (result.size() < before);
    if (result.size() > Normalizer.MATCHES) {
      throw new BadExpression(
          "it expands to more than " + Normalizer.MATCHES + " matches, the limit; split the rule");
    }
    return result.size() <= ABSORBED ? absorbed(result) : result;
  }

  private static Iterable<Field> fields(List<Clause> clauses) {
    var fields = new LinkedHashSet<Field>();
    clauses.forEach(c -> fields.addAll(c.sets().keySet()));
    return fields;
  }

  /** Merges clauses that differ in only one field. */
  private List<Clause> joined(List<Clause> clauses, Field field) throws BadExpression {
    var sets = new LinkedHashMap<Clause, List<Integer>>();
    for (var clause : clauses) {
      sets.computeIfAbsent(clause.without(field), c -> new ArrayList<>()).add(clause.set(field));
    }
    var result = new ArrayList<Clause>();
    for (var entry : sets.entrySet()) {
      for (int set : joined(entry.getValue())) {
        result.add(entry.getKey().with(field, set));
      }
    }
    return result;
  }

  /** Joins sets, except open ones. */
  private List<Integer> joined(List<Integer> sets) throws BadExpression {
    var open = sets.stream().filter(ValueSets::open).distinct().toList();
    if (open.isEmpty()) {
      return List.of(values.join(sets));
    }
    int closed = values.join(sets.stream().filter(set -> !ValueSets.open(set)).toList());
    if (closed == ValueSets.ALL) {
      return List.of(closed);
    }
    var result = new ArrayList<>(open);
    if (closed != ValueSets.NONE) {
      result.add(closed);
    }
    return result;
  }

  private List<Clause> absorbed(List<Clause> clauses) throws BadExpression {
    var result = new ArrayList<Clause>();
    for (var clause : clauses) {
      boolean needless = false;
      for (var other : clauses) {
        needless |= !other.equals(clause) && clause.within(other, values);
      }
      if (!needless) {
        result.add(clause);
      }
    }
    return result;
  }
}
