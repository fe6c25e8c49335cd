package io.heddle.framework.expression;

import io.heddle.framework.expression.Expression.All;
import io.heddle.framework.expression.Expression.Any;
import io.heddle.framework.expression.Expression.Constant;
import io.heddle.framework.expression.Expression.Not;
import io.heddle.framework.expression.Expression.Resident;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Ports whose chassis an expression asks for. */
final class Residents {
  private Residents() {}

  static Set<String> in(Expression expression) {
    if (!expression.has(part -> part instanceof Resident)) {
      return Set.of();
    }
    var names = new TreeSet<String>();
    collect(expression, names);
    return names;
  }

  private static void collect(Expression expression, Set<String> names) {
    if (expression instanceof Resident resident) {
      names.add(resident.port().text());
    }
    parts(expression).forEach(part -> collect(part, names));
  }

  static List<Expression> parts(Expression expression) {
    if (expression instanceof Not not) {
      return List.of(not.operand());
    }
    if (expression instanceof All all) {
      return all.parts();
    }
    return expression instanceof Any any ? any.parts() : List.of();
  }

  /**
   * The value of an expression on a chassis that has none of the ports; empty if it depends on the
   * packet.
   */
  static Optional<Boolean> elsewhere(Expression expression) {
    if (expression instanceof Resident) {
      return Optional.of(false);
    }
    if (expression instanceof Constant constant) {
      return Optional.of(constant.value());
    }
    if (expression instanceof Not not) {
      return elsewhere(not.operand()).map(value -> !value);
    }
    if (expression instanceof All || expression instanceof Any) {
      boolean decisive = expression instanceof Any;
      var values = parts(expression).stream().map(Residents::elsewhere).distinct().toList();
      if (values.contains(Optional.of(decisive))) {
        return Optional.of(decisive);
      }
      return values.contains(Optional.<Boolean>empty()) ? Optional.empty() : Optional.of(!decisive);
    }
    return Optional.empty();
  }
}
