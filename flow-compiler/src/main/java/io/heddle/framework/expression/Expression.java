package io.heddle.framework.expression;

import io.heddle.framework.flow.Match;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A set of packets, described in OVN's match language (ovn-sb(5), Logical_Flow "match"): {@code
 * ip4.src == 10.0.0.0/24 && tcp.dst == {80, 443}}. There are two differences from OVN. Header
 * fields that Open vSwitch can match only completely may be compared with any operator, which takes
 * one match per value. And {@code !=} with an empty set still requires that the packet has the
 * field. Symbols that flows cannot match yet are parsed too. The text of an expression parses to an
 * equal expression.
 */
public sealed interface Expression {
  /** Maximum length of the text, in characters: some 70,000 IPv4 addresses. */
  int LENGTH = 1 << 20;

  /** The most alternatives, and the most results of {@link #matches}. */
  int MATCHES = Normalizer.MATCHES;

  /** Maximum nesting of parentheses. */
  int NESTING = 100;

  /**
   * @throws BadExpression with the position and text of the error
   */
  static Expression parse(String text) throws BadExpression {
    return MatchShapes.parse(text);
  }

  /** Parses a text of Heddle's own, which must be valid. */
  static Expression builtIn(String text) {
    try {
      return parse(text);
    } catch (BadExpression e) {
      throw new IllegalStateException(text, e);
    }
  }

  /**
   * Why the text is not a valid expression, or why flows can never match it; empty if they can.
   * Text with a template ({@code ^vip}) is not checked, because its value differs between chassis
   * and may be any part of an expression.
   */
  static Optional<String> fault(String text) {
    if (text.indexOf('^') >= 0) {
      return Optional.empty();
    }
    try {
      parse(text).products(new AnyNames());
      return Optional.empty();
    } catch (BadExpression e) {
      return Optional.of(e.getMessage());
    }
  }

  /**
   * Converts the expression to matches; a packet must fulfil at least one. They may overlap and
   * include the prerequisites of their fields (OpenFlow 1.3 section 7.2.3.8).
   *
   * @throws BadExpression if a set does not exist, if flows cannot match the expression, or if it
   *     takes more than {@link Normalizer#MATCHES} matches
   */
  default List<Match> matches(Names names) throws BadExpression {
    return new Normalizer(names, false).matches(this);
  }

  /**
   * Converts the expression to products, which take fewer flows; a packet must match at least one.
   *
   * @throws BadExpression as {@link #matches}; the clauses of all products together may have up to
   *     {@link Normalizer#FLOWS} matches
   */
  default List<Product> products(Names names) throws BadExpression {
    return new Normalizer(names, true).products(this);
  }

  /** All comparisons in the expression. */
  default Stream<Compare> comparisons() {
    return this instanceof Compare compare
        ? Stream.of(compare)
        : Residents.parts(this).stream().flatMap(Expression::comparisons);
  }

  /** Whether the expression or any of its parts, at any depth, passes a test. */
  default boolean has(Predicate<Expression> test) {
    var parts = Residents.parts(this);
    for (int i = 0; i < parts.size(); i++) {
      if (parts.get(i).has(test)) {
        return true;
      }
    }
    return test.test(this);
  }

  /** The same for the values that it compares with. */
  default boolean hasValue(Predicate<Value> test) {
    if (this instanceof Compare compare) {
      for (int i = 0; i < compare.values().size(); i++) {
        if (test.test(compare.values().get(i))) {
          return true;
        }
      }
    }
    var parts = Residents.parts(this);
    for (int i = 0; i < parts.size(); i++) {
      if (parts.get(i).hasValue(test)) {
        return true;
      }
    }
    return false;
  }

  /** The ports that the expression asks for with {@code is_chassis_resident}. */
  default Set<String> residents() {
    return Residents.in(this);
  }

  /** Whether packets can match on a chassis that has none of these ports. */
  default boolean possibleElsewhere() {
    return !Residents.elsewhere(this).equals(Optional.of(false));
  }

  /** {@code 1} for all packets or {@code 0} for none. */
  record Constant(boolean value) implements Expression {
    @Override
    public String toString() {
      return value ? "1" : "0";
    }
  }

  /** All packets on the chassis that has a port; none on others. */
  record Resident(Value.Text port) implements Expression {
    @Override
    public String toString() {
      return ExpressionReader.RESIDENT + "(" + port + ")";
    }
  }

  /**
   * Packets that do not match the operand. A negated comparison still requires that the packet has
   * the field: {@code !(tcp.dst == 80)} is {@code tcp.dst != 80}, TCP to other ports.
   */
  record Not(Expression operand) implements Expression {
    @Override
    public String toString() {
      return "!(" + operand + ")";
    }
  }

  record All(List<Expression> parts) implements Expression {
    public All {
      parts = List.copyOf(parts);
    }

    @Override
    public String toString() {
      return joined(parts, " && ");
    }
  }

  record Any(List<Expression> parts) implements Expression {
    public Any {
      parts = List.copyOf(parts);
    }

    @Override
    public String toString() {
      return joined(parts, " || ");
    }
  }

  /**
   * A comparison of some bits of a field. With several values, == means equal to one of them and !=
   * means equal to none.
   *
   * @param low lowest bit, counted within the symbol
   * @param width number of bits; 0 for ports
   */
  record Compare(Symbol symbol, int low, int width, Relation relation, List<Value> values)
      implements Expression {
    public Compare {
      values = List.copyOf(values);
    }

    private String bits() {
      if (width == symbol.width()) {
        return "";
      }
      return width == 1 ? "[" + low + "]" : "[" + low + ".." + (low + width - 1) + "]";
    }

    @Override
    public String toString() {
      var all =
          values.size() == 1
              ? values.get(0).toString()
              : values.stream().map(Object::toString).collect(Collectors.joining(", ", "{", "}"));
      return symbol.name() + bits() + " " + relation + " " + all;
    }
  }

  private static String joined(List<Expression> parts, String by) {
    return parts.stream()
        .map(p -> p instanceof All || p instanceof Any ? "(" + p + ")" : p.toString())
        .collect(Collectors.joining(by));
  }
}
