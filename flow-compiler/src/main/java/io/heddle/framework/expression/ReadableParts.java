package io.heddle.framework.expression;

import io.heddle.framework.expression.Expression.All;
import io.heddle.framework.expression.Expression.Any;
import io.heddle.framework.expression.Expression.Constant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads an invalid text as an expression for all packets that its author might mean: each condition
 * that cannot be read is true. So {@code outport == @web && tcp.dts == 22} still concerns only the
 * ports of the group.
 */
final class ReadableParts {
  /** Limit on the levels of operators and parentheses that are read. Deeper parts are true. */
  private static final int LEVELS = 6;

  /** Limit on the operands of one operator. With more of them, the whole part is true. */
  private static final int OPERANDS = 256;

  private static final Expression TRUE = new Constant(true);

  private ReadableParts() {}

  static Expression of(String text) {
    return of(text, LEVELS);
  }

  private static Expression of(String text, int levels) {
    try {
      return Expression.parse(text);
    } catch (BadExpression e) {
      return levels == 0 ? TRUE : divided(text.strip(), levels - 1);
    }
  }

  /** Divides at || first, because that gives more packets if a text mixes the operators. */
  private static Expression divided(String text, int levels) {
    var alternatives = operands(text, "||");
    if (alternatives.isEmpty()) {
      return TRUE;
    } else if (alternatives.get().size() > 1) {
      var parts = alternatives.get().stream().map(part -> of(part, levels)).toList();
      return parts.contains(TRUE) ? TRUE : new Any(parts);
    }
    var conditions = operands(text, "&&").orElse(List.of());
    if (conditions.size() > 1) {
      return new All(conditions.stream().map(part -> of(part, levels)).toList());
    }
    boolean nested = text.startsWith("(") && text.endsWith(")");
    return nested ? of(text.substring(1, text.length() - 1), levels) : TRUE;
  }

  /** The operands of an operator outside of parentheses; empty if their bounds are not certain. */
  private static Optional<List<String>> operands(String text, String operator) {
    var operands = new ArrayList<String>();
    int start = 0;
    int depth = 0;
    for (int at = 0; at < text.length(); ) {
      int next = after(text, at);
      char letter = text.charAt(at);
      depth += letter == '(' ? 1 : letter == ')' ? -1 : 0;
      boolean mistyped = letter == '|' && next == at + 1;
      if (next < 0 || depth < 0 || mistyped || operands.size() == OPERANDS) {
        return Optional.empty();
      }
      if (depth == 0 && text.startsWith(operator, at)) {
        operands.add(text.substring(start, at));
        start = next;
      }
      at = next;
    }
    operands.add(text.substring(start));
    return Optional.of(operands);
  }

  /** The position after a character, an operator, a name or a comment; -1 if it does not end. */
  private static int after(String text, int at) {
    if (text.startsWith("//", at)) {
      int end = text.indexOf('\n', at);
      return end < 0 ? text.length() : end;
    } else if (text.startsWith("/*", at)) {
      int end = text.indexOf("*/", at + 2);
      return end < 0 ? -1 : end + 2;
    } else if (text.charAt(at) == '"') {
      int end = at + 1;
      while (end < text.length() && text.charAt(end) != '"') {
        end += text.charAt(end) == '\\' ? 2 : 1;
      }
      return end < text.length() ? end + 1 : -1;
    }
    return at + (text.startsWith("&&", at) || text.startsWith("||", at) ? 2 : 1);
  }
}
