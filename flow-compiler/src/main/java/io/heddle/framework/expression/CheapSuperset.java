package io.heddle.framework.expression;

import io.heddle.framework.expression.Expression.All;
import io.heddle.framework.expression.Expression.Any;
import io.heddle.framework.expression.Expression.Compare;
import io.heddle.framework.expression.Expression.Constant;
import java.util.stream.Stream;

/** Expressions for at least the packets of another one, which need only a few flows. */
public final class CheapSuperset {
  private static final Expression ALWAYS = new Constant(true);

  private CheapSuperset() {}

  /** Keeps only what an expression requires of ports. */
  public static Expression ofPorts(Expression expression) {
    return switch (expression) {
      case All all -> all(all.parts().stream().map(CheapSuperset::ofPorts));
      case Any any -> {
        var parts = any.parts().stream().map(CheapSuperset::ofPorts).distinct().toList();
        yield parts.contains(ALWAYS) ? ALWAYS : parts.size() == 1 ? parts.get(0) : new Any(parts);
      }
      case Compare compare
          when compare.symbol() instanceof Symbol.Port && compare.relation() == Relation.EQUAL ->
          compare;
      default -> ALWAYS;
    };
  }

  /** Also keeps the conditions with one value, and the protocols of the other ones. */
  public static Expression ofConditions(Expression expression) {
    var others = Superset.conditions(expression).map(CheapSuperset::ofCondition);
    return all(Stream.concat(Stream.of(ofPorts(expression)), others));
  }

  /** Whether a comparison is true for its values, and for no other packets. */
  public static boolean isPositive(Compare compare) {
    return compare.relation() == Relation.EQUAL
        && !(compare.symbol() instanceof Symbol.Predicate
            && compare.values().stream()
                .anyMatch(value -> value instanceof Value.Number number && number.bits().isZero()));
  }

  private static Expression ofCondition(Expression condition) {
    if (!(condition instanceof Compare compare) || !isPositive(compare)) {
      return ALWAYS;
    }
    if (compare.values().size() == 1 && compare.values().get(0) instanceof Value.Number) {
      return compare;
    }
    return compare.symbol() instanceof Symbol.Numeric field ? field.prerequisite() : ALWAYS;
  }

  private static Expression all(Stream<Expression> conditions) {
    var parts = conditions.filter(part -> !part.equals(ALWAYS)).distinct().toList();
    return parts.isEmpty() ? ALWAYS : parts.size() == 1 ? parts.get(0) : new All(parts);
  }
}
