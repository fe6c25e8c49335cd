package io.heddle.framework.expression;

import io.heddle.runtime.Recent;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Parses matches once that differ only in the names of sets and groups. Platforms write the same
 * few rules for thousands of groups.
 */
final class MatchShapes {
  /** Longer matches list addresses, and seldom repeat. */
  private static final int SHORT = 256;

  /**
   * @param text a match in which each set and group is called "_"
   * @param expression empty if it is not valid
   */
  private record Shape(String text, Optional<Expression> expression) {
    static Shape of(String text) {
      try {
        return new Shape(text, Optional.of(ExpressionReader.read(text)));
      } catch (BadExpression _) {
        return new Shape(text, Optional.empty());
      }
    }
  }

  private static final Recent<Shape> RECENT = new Recent<>();

  private MatchShapes() {}

  static Expression parse(String text) throws BadExpression {
    // In quotes and comments, $ and @ begin no name.
    if (text.length() > SHORT
        || text.contains("\"")
        || text.contains("//")
        || text.contains("/*")) {
      return ExpressionReader.read(text);
    }
    var names = new ArrayList<String>();
    var shape = withoutNames(text, names);
    var known =
        names.isEmpty()
            ? Optional.<Expression>empty()
            : RECENT.get(shape, Shape::text, Shape::of).expression();
    // The message about a mistake quotes the text as it was written.
    return known.isPresent() ? named(known.get(), names.iterator()) : ExpressionReader.read(text);
  }

  private static String withoutNames(String text, List<String> names) {
    var shape = new StringBuilder(text.length());
    for (int at = 0; at < text.length(); ) {
      char next = text.charAt(at++);
      shape.append(next);
      int end = next == '$' || next == '@' ? endOfName(text, at) : at;
      if (end > at) {
        names.add(text.substring(at, end));
        shape.append('_');
        at = end;
      }
    }
    return shape.toString();
  }

  /** As the grammar's tokens AddressSet and PortGroup have it. */
  private static int endOfName(String text, int start) {
    int end = start;
    for (; end < text.length(); end++) {
      char c = text.charAt(end);
      boolean letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || c == '.';
      if (!letter && (end == start || c < '0' || c > '9')) {
        break;
      }
    }
    return end;
  }

  private static Expression named(Expression shape, Iterator<String> names) {
    return switch (shape) {
      case Expression.All all -> new Expression.All(named(all.parts(), names));
      case Expression.Any any -> new Expression.Any(named(any.parts(), names));
      case Expression.Not not -> new Expression.Not(named(not.operand(), names));
      case Expression.Compare compare -> {
        var values = new ArrayList<Value>(compare.values().size());
        for (var value : compare.values()) {
          values.add(named(value, names));
        }
        yield new Expression.Compare(
            compare.symbol(), compare.low(), compare.width(), compare.relation(), values);
      }
      case Expression.Constant _, Expression.Resident _ -> shape;
    };
  }

  private static List<Expression> named(List<Expression> parts, Iterator<String> names) {
    var named = new ArrayList<Expression>(parts.size());
    for (var part : parts) {
      named.add(named(part, names));
    }
    return named;
  }

  private static Value named(Value value, Iterator<String> names) {
    return switch (value) {
      case Value.AddressSet _ -> new Value.AddressSet(names.next());
      case Value.PortGroup _ -> new Value.PortGroup(names.next());
      case Value.Number _, Value.Text _ -> value;
    };
  }
}
