package io.heddle.framework.expression;

import io.heddle.framework.flow.Field;

/** The meaning of a name in an expression (ovn-sb(5), "Symbols"). */
public sealed interface Symbol {
  String name();

  /** Width in bits; 0 if the values are names. */
  int width();

  /**
   * Bits of a header field.
   *
   * @param low lowest of these bits
   * @param ordered whether the values have an order; if not, single bits have no meaning either
   * @param prerequisite condition under which a packet has the field
   */
  record Numeric(
      String name, Field field, int low, int width, boolean ordered, Expression prerequisite)
      implements Symbol {}

  /** A logical port, written by its name. */
  record Port(String name, Field field) implements Symbol {
    @Override
    public int width() {
      return 0;
    }
  }

  /** A name for an expression. */
  record Predicate(String name, Expression meaning) implements Symbol {
    @Override
    public int width() {
      return 1;
    }
  }
}
