package io.heddle.framework.expression;

import io.heddle.framework.expression.Expression.All;
import io.heddle.framework.expression.Expression.Any;
import io.heddle.framework.expression.Expression.Compare;
import io.heddle.framework.expression.Expression.Constant;
import io.heddle.framework.expression.Expression.Not;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Expressions for at least the packets of another one that flows cannot match. A rule that
 * restricts packets uses them, so that a fault in its match lets none of its packets pass.
 */
public final class Superset {
  /** Limit on the conditions that are kept of an expression with too many matches. */
  private static final int CONDITIONS = 16;

  private Superset() {}

  /** Converts expressions for the place of one rule. */
  @FunctionalInterface
  public interface Conversion {
    List<Product> products(Expression expression) throws BadExpression;
  }

  /** Reads a text that may be invalid; see {@link ReadableParts}. */
  public static Expression ofText(String text) {
    return ReadableParts.of(text);
  }

  /**
   * Lets some comparisons match all packets that have their field.
   *
   * @param unknown selects them. Its second argument is whether packets must have one of the values
   *     to match the whole expression, that is, with all negations applied
   */
  public static Expression without(Expression expression, BiPredicate<Compare, Boolean> unknown) {
    return replaced(
        expression,
        false,
        unknown,
        compare ->
            compare.symbol() instanceof Symbol.Numeric n ? n.prerequisite() : new Constant(true));
  }

  /** Like {@link #without}, but the comparisons also match packets that lack their field. */
  public static Expression always(Expression expression, BiPredicate<Compare, Boolean> selected) {
    return replaced(expression, false, selected, compare -> new Constant(true));
  }

  /** Whether packets can match, with some members of its sets and on some chassis. */
  public static boolean canMatch(Expression expression) {
    var open =
        without(
            expression,
            (compare, equal) ->
                !compare.values().stream().allMatch(Value.Number.class::isInstance));
    try {
      return !open.residents().isEmpty() || !open.products(new AnyNames()).isEmpty();
    } catch (BadExpression e) {
      return true;
    }
  }

  /**
   * An expression with the flows that a rule has in any of its places. Conditions that the place
   * decides, those about chassis and port groups, neither exclude nor include other packets.
   */
  public static Expression anywhere(Expression expression) {
    return withoutPlaces(expression).orElse(new Constant(true));
  }

  private static Optional<Expression> withoutPlaces(Expression expression) {
    return switch (expression) {
      case Expression.Resident _ -> Optional.empty();
      case Compare compare when compare.hasValue(Value.PortGroup.class::isInstance) ->
          Optional.empty();
      case Not not -> withoutPlaces(not.operand()).map(Not::new);
      case All all -> withoutPlaces(all.parts()).map(All::new);
      case Any any -> withoutPlaces(any.parts()).map(Any::new);
      default -> Optional.of(expression);
    };
  }

  private static Optional<List<Expression>> withoutPlaces(List<Expression> parts) {
    var others = parts.stream().flatMap(part -> withoutPlaces(part).stream()).toList();
    return others.isEmpty() ? Optional.empty() : Optional.of(others);
  }

  private static Expression replaced(
      Expression expression,
      boolean negated,
      BiPredicate<Compare, Boolean> unknown,
      Function<Compare, Expression> by) {
    if (expression instanceof Not not) {
      return new Not(replaced(not.operand(), !negated, unknown, by));
    } else if (expression instanceof All all) {
      return new All(
          all.parts().stream().map(part -> replaced(part, negated, unknown, by)).toList());
    } else if (expression instanceof Any any) {
      return new Any(
          any.parts().stream().map(part -> replaced(part, negated, unknown, by)).toList());
    } else if (expression instanceof Compare compare
        && unknown.test(compare, (compare.relation() == Relation.EQUAL) != negated)) {
      var any = by.apply(compare);
      return negated ? new Not(any) : any;
    }
    return expression;
  }

  /**
   * Converts as much of an expression as possible. It leaves out the comparisons that flows cannot
   * match, and then the conditions with which it has too many matches.
   */
  public static List<Product> products(Expression expression, Conversion conversion) {
    var known = without(expression, (compare, equal) -> !isPossible(compare, equal, conversion));
    try {
      return conversion.products(known);
    } catch (BadExpression e) {
      return ofConditions(conditions(known).limit(CONDITIONS).toList(), conversion);
    }
  }

  private static boolean isPossible(Compare compare, boolean equal, Conversion conversion) {
    boolean negated = (compare.relation() == Relation.EQUAL) != equal;
    try {
      conversion.products(negated ? new Not(compare) : compare);
      return true;
    } catch (BadExpression e) {
      return false;
    }
  }

  static Stream<Expression> conditions(Expression expression) {
    return expression instanceof All all
        ? all.parts().stream().flatMap(Superset::conditions)
        : Stream.of(expression);
  }

  private static List<Product> ofConditions(List<Expression> conditions, Conversion conversion) {
    var kept = new ArrayList<Expression>();
    List<Product> products;
    try {
      products = conversion.products(new Constant(true));
    } catch (BadExpression e) {
      throw new IllegalStateException("every place can match all packets", e);
    }
    for (var condition : conditions) {
      kept.add(condition);
      try {
        products = conversion.products(new All(kept));
      } catch (BadExpression e) {
        kept.remove(kept.size() - 1);
      }
    }
    return products;
  }
}
