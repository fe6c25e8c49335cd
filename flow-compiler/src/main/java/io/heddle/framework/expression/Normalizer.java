package io.heddle.framework.expression;

import io.heddle.framework.expression.Expression.All;
import io.heddle.framework.expression.Expression.Any;
import io.heddle.framework.expression.Expression.Compare;
import io.heddle.framework.expression.Expression.Constant;
import io.heddle.framework.expression.Expression.Not;
import io.heddle.framework.expression.Expression.Resident;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts an expression to a list of matches: moves negations inwards, then multiplies out "and".
 */
final class Normalizer {
  /** Limit on matches per expression; checked before any match is created. */
  static final int MATCHES = 4096;

  /**
   * Limit on the matches in all clauses of an expression's products. Members of open address sets
   * do not count.
   */
  static final int FLOWS = 1 << 17;

  /** The meaning of a negated comparison. */
  private enum Reading {
    /**
     * In text written by users: the packet must have the field, whether the comparison is negated
     * or not.
     */
    WRITTEN,
    /** In the definition of a predicate: exactly the packets for which the comparison is false. */
    DEFINED
  }

  private final ValueSets values = new ValueSets();
  private final Clauses clauses = new Clauses(values);
  private final Expansion expansion = new Expansion(values);
  private final Comparison comparison;
  private final Names names;

  /**
   * @param opens whether results may name address sets, as only products can
   */
  Normalizer(Names names, boolean opens) {
    this.names = names;
    this.comparison = new Comparison(names, values, opens);
  }

  List<Match> matches(Expression expression) throws BadExpression {
    return expansion.matches(clauses(expression, false, Reading.WRITTEN));
  }

  List<Product> products(Expression expression) throws BadExpression {
    return expansion.products(clauses(expression, false, Reading.WRITTEN));
  }

  private List<Clause> clauses(Expression expression, boolean negated, Reading reading)
      throws BadExpression {
    if (expression instanceof Constant constant) {
      return constant.value() != negated ? List.of(Clause.ALL) : List.of();
    }
    if (expression instanceof Resident resident) {
      var port = resident.port().text();
      if (names.resident(port) != negated) {
        return List.of(Clause.ALL);
      }
      return negated ? List.of() : clauses(names.passing(port));
    }
    if (expression instanceof Not not) {
      return clauses(not.operand(), !negated, reading);
    }
    if (expression instanceof All all) {
      return combined(all.parts(), negated, !negated, reading);
    }
    if (expression instanceof Any any) {
      return combined(any.parts(), negated, negated, reading);
    }
    return compared((Compare) expression, negated, reading);
  }

  /**
   * @param and whether all parts must match, otherwise any
   */
  private List<Clause> combined(
      List<Expression> parts, boolean negated, boolean and, Reading reading) throws BadExpression {
    var each = new ArrayList<List<Clause>>();
    for (var part : parts) {
      each.add(clauses(part, negated, reading));
    }
    return and ? clauses.all(each) : clauses.any(each);
  }

  private List<Clause> compared(Compare compare, boolean negated, Reading reading)
      throws BadExpression {
    var wanted = comparison.sets(compare, negated);
    var symbol = compare.symbol();
    if (symbol instanceof Symbol.Port port) {
      return clauses(port.field(), wanted);
    }
    if (symbol instanceof Symbol.Predicate predicate) {
      return predicate(predicate, wanted.get(0));
    }
    var numeric = (Symbol.Numeric) symbol;
    var absent = names.absent(numeric.field());
    if (absent.isPresent()) {
      throw new BadExpression(numeric.name() + ": " + absent.get() + "; remove this condition");
    }
    var field = clauses(numeric.field(), wanted);
    var there = clauses(numeric.prerequisite(), false, Reading.DEFINED);
    var both = clauses.all(List.of(there, field));
    if (!negated || reading == Reading.WRITTEN) {
      return both;
    }
    return clauses.any(List.of(clauses(numeric.prerequisite(), true, Reading.DEFINED), both));
  }

  private List<Clause> clauses(List<Match> matches) throws BadExpression {
    var all = new ArrayList<Clause>();
    for (var match : matches) {
      var clause = Clause.ALL;
      for (var field : match.fields().entrySet()) {
        var masked = field.getValue();
        clause = clause.with(field.getKey(), values.of(masked.value(), masked.mask()));
      }
      all.add(clause);
    }
    return all;
  }

  private static List<Clause> clauses(Field field, List<Integer> sets) {
    if (sets.size() == 1) {
      return Clause.of(field, sets.get(0)).map(List::of).orElse(List.of());
    }
    return sets.stream().flatMap(set -> Clause.of(field, set).stream()).toList();
  }

  /** Treats the predicate as one bit, which is 1 if the predicate is true. */
  private List<Clause> predicate(Symbol.Predicate predicate, int wanted) throws BadExpression {
    var either = new ArrayList<List<Clause>>();
    for (int bit = 0; bit <= 1; bit++) {
      if (comparison.has(wanted, bit)) {
        either.add(clauses(predicate.meaning(), bit == 0, Reading.DEFINED));
      }
    }
    return clauses.any(either);
  }
}
