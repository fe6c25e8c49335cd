package io.heddle.framework.expression;

import io.heddle.framework.expression.Expression.All;
import io.heddle.framework.expression.Expression.Any;
import io.heddle.framework.expression.Expression.Compare;
import io.heddle.framework.expression.Expression.Constant;
import io.heddle.framework.expression.Expression.Not;
import io.heddle.framework.expression.Expression.Resident;
import io.heddle.framework.expression.internal.MatchLanguageParser.ConstantContext;
import io.heddle.framework.expression.internal.MatchLanguageParser.ExpressionContext;
import io.heddle.framework.expression.internal.MatchLanguageParser.FieldContext;
import io.heddle.framework.expression.internal.MatchLanguageParser.FieldFirstContext;
import io.heddle.framework.expression.internal.MatchLanguageParser.NestedContext;
import io.heddle.framework.expression.internal.MatchLanguageParser.OperandContext;
import io.heddle.framework.expression.internal.MatchLanguageParser.PrimaryContext;
import io.heddle.framework.expression.internal.MatchLanguageParser.ValuesContext;
import io.heddle.framework.expression.internal.MatchLanguageParser.ValuesFirstContext;
import io.heddle.framework.flow.Bits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.antlr.v4.runtime.ParserRuleContext;

/** Converts parse trees to expressions and checks that values fit their fields. */
final class ExpressionReader {
  private static final Value ZERO = new Value.Number("0", 0, Bits.ZERO, Optional.empty());

  /**
   * More digits than any valid index has. Longer ones are reported as out of range instead of
   * overflowing.
   */
  private static final int INDEX_DIGITS = 4;

  /** OVN's only function: whether the chassis that processes the packet has a port. */
  static final String RESIDENT = "is_chassis_resident";

  /** A range of bits of a symbol. */
  private record Slice(Symbol symbol, int low, int width) {}

  private ExpressionReader() {}

  static Expression read(String text) throws BadExpression {
    return expression(Syntax.tree(text), false);
  }

  /**
   * @param negated whether the expression is inside an odd number of negations
   */
  private static Expression expression(ExpressionContext tree, boolean negated)
      throws BadExpression {
    if (tree.AND(0) != null && tree.OR(0) != null) {
      throw bad(tree, "use parentheses to combine && and ||");
    }
    var parts = new ArrayList<Expression>();
    for (var operand : tree.operand()) {
      parts.add(operand(operand, negated));
    }
    if (parts.size() == 1) {
      return parts.get(0);
    }
    return tree.OR().isEmpty() ? new All(parts) : new Any(parts);
  }

  private static Expression operand(OperandContext tree, boolean negated) throws BadExpression {
    if (tree.NOT() == null) {
      return primary(tree.primary(), negated);
    }
    if (!atomic(tree.primary())) {
      throw bad(tree.primary(), "put the operand of ! in parentheses");
    }
    return new Not(primary(tree.primary(), !negated));
  }

  private static boolean atomic(PrimaryContext tree) {
    if (tree instanceof FieldFirstContext f) {
      return f.relation() == null;
    }
    return !(tree instanceof ValuesFirstContext v) || v.relation().isEmpty();
  }

  private static Expression primary(PrimaryContext tree, boolean negated) throws BadExpression {
    if (tree instanceof NestedContext nested) {
      return expression(nested.expression(), negated);
    }
    if (tree instanceof FieldFirstContext first) {
      if (first.Text() != null) {
        return call(first);
      }
      var slice = slice(first.field());
      return first.relation() == null
          ? bare(first.field(), slice, negated)
          : compare(slice, Relation.of(first.relation().getStart().getText()), first.values());
    }
    return valuesFirst((ValuesFirstContext) tree);
  }

  private static Expression call(FieldFirstContext tree) throws BadExpression {
    if (!tree.field().getText().equals(RESIDENT)) {
      throw bad(tree.field(), "there is no such function; use " + RESIDENT + "(\"PORT\")");
    }
    return new Resident(text(tree, tree.Text().getText()));
  }

  private static Value.Text text(ParserRuleContext tree, String quoted) throws BadExpression {
    try {
      return Value.Text.read(quoted);
    } catch (IllegalArgumentException e) {
      throw bad(tree, e.getMessage());
    }
  }

  private static Expression bare(FieldContext tree, Slice slice, boolean negated)
      throws BadExpression {
    if (slice.width() == 0) {
      throw bad(tree, "compare the port with something, for example with ==");
    }
    if (slice.width() > 1 && !negated) {
      throw bad(tree, "compare this field with a value, for example != 0");
    }
    return new Compare(
        slice.symbol(), slice.low(), slice.width(), Relation.NOT_EQUAL, List.of(ZERO));
  }

  private static Expression valuesFirst(ValuesFirstContext tree) throws BadExpression {
    if (tree.relation().isEmpty()) {
      var text = tree.getText();
      if (!text.equals("0") && !text.equals("1")) {
        throw bad(tree, "a value alone is not an expression; compare it with a field");
      }
      return new Constant(text.equals("1"));
    }
    var slice = slice(tree.field());
    var before = Relation.of(tree.relation(0).getText());
    var first = compare(slice, before.turned(), tree.values(0));
    if (tree.relation().size() == 1) {
      return first;
    }
    var after = Relation.of(tree.relation(1).getText());
    if (!before.sameWay(after)) {
      throw bad(tree, "write a range as x < field < y or x > field > y, or with <= and >=");
    }
    return new All(List.of(first, compare(slice, after, tree.values(1))));
  }

  private static Slice slice(FieldContext tree) throws BadExpression {
    var name = tree.Name().getText();
    var symbol = Symbols.find(name).orElse(null);
    if (symbol == null) {
      throw bad(
          tree,
          Symbols.internal(name)
              ? "this field is internal to OVN and not supported; remove this condition"
              : "there is no field " + name + "; " + Symbols.alternatives(name));
    }
    if (tree.Decimal().isEmpty()) {
      return new Slice(symbol, 0, symbol.width());
    }
    if (symbol.width() == 0) {
      throw bad(tree, "a port has no bits; remove the brackets");
    }
    int low = index(tree, 0);
    int high = index(tree, tree.Decimal().size() - 1);
    if (low > high || high >= symbol.width()) {
      throw bad(
          tree, name + " has bits 0.." + (symbol.width() - 1) + "; write the lower one first");
    }
    boolean whole = low == 0 && high == symbol.width() - 1;
    if (!whole && symbol instanceof Symbol.Numeric n && !n.ordered()) {
      throw bad(tree, name + " is a code without separate bits: compare the whole field");
    }
    return new Slice(symbol, low, high - low + 1);
  }

  private static int index(FieldContext tree, int which) {
    var digits = tree.Decimal(which).getText();
    return digits.length() > INDEX_DIGITS ? Integer.MAX_VALUE : Integer.parseInt(digits);
  }

  private static Expression compare(Slice slice, Relation relation, ValuesContext tree)
      throws BadExpression {
    var values = new ArrayList<Value>(1);
    for (var constant : tree.constant()) {
      values.add(value(slice, constant));
    }
    if (relation.orders()) {
      checkOrder(slice.symbol(), values, tree);
    }
    return new Compare(slice.symbol(), slice.low(), slice.width(), relation, values);
  }

  private static void checkOrder(Symbol symbol, List<Value> values, ValuesContext tree)
      throws BadExpression {
    var only = ": only == and != work with ";
    if (tree.getChildCount() > 1 || !(values.get(0) instanceof Value.Number number)) {
      throw bad(tree, symbol.name() + only + "sets and names; use one of them");
    }
    if (symbol instanceof Symbol.Predicate
        || (symbol instanceof Symbol.Numeric n && !n.ordered())) {
      throw bad(tree, symbol.name() + only + "fields that have no order; use one of them");
    }
    if (number.mask().isPresent()) {
      throw bad(
          tree, symbol.name() + only + "masks; use " + symbol.name() + "[0..7] for single bits");
    }
  }

  private static Value value(Slice slice, ConstantContext tree) throws BadExpression {
    var value = value(tree);
    try {
      check(slice.symbol().name(), slice.symbol().width(), slice.width(), value);
    } catch (IllegalArgumentException e) {
      throw bad(tree, e.getMessage());
    }
    return value;
  }

  private static Value value(ConstantContext tree) throws BadExpression {
    if (tree.Text() != null) {
      return text(tree, tree.getText());
    }
    if (tree.AddressSet() != null) {
      return new Value.AddressSet(tree.AddressSet().getText().substring(1));
    }
    if (tree.PortGroup() != null) {
      return new Value.PortGroup(tree.PortGroup().getText().substring(1));
    }
    try {
      var mask = Optional.ofNullable(tree.number(1)).map(ParserRuleContext::getText);
      return Numbers.of(tree.number(0).getText(), mask);
    } catch (IllegalArgumentException e) {
      throw bad(tree, e.getMessage());
    }
  }

  /**
   * Checks that a value fits a field.
   *
   * @param width width of the whole field; 0 for ports
   * @param bits number of bits that are compared
   * @throws IllegalArgumentException if it does not fit; the message says why
   */
  static void check(String name, int width, int bits, Value value) {
    boolean port = value instanceof Value.Text || value instanceof Value.PortGroup;
    if (width == 0 && !port) {
      throw new IllegalArgumentException(name + " is a port: compare it with \"NAME\" or @GROUP");
    }
    if (width > 0 && port) {
      throw new IllegalArgumentException(
          name + " is a number: compare it with numbers, addresses or $SET, not with ports");
    }
    if (value instanceof Value.Number number) {
      int needed = Math.max(number.width() > width ? number.width() : 0, significant(number));
      if (needed > bits) {
        throw new IllegalArgumentException(
            name
                + " has "
                + bits
                + " bits here, but the value has "
                + needed
                + "; write one that fits");
      }
    }
  }

  private static int significant(Value.Number number) {
    return Numbers.width(number.mask().orElse(number.bits()));
  }

  private static BadExpression bad(ParserRuleContext tree, String why) {
    return new BadExpression(tree.getStart().getStartIndex(), Syntax.text(tree), why);
  }
}
