package io.heddle.model.relation;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/** One of the conditions that a row must meet (RFC 7047 section 5.1, {@code <condition>}). */
public sealed interface Clause {
  /** Compares the value of a column with {@code argument}, which is a datum of the same form. */
  record Comparison(String column, Function function, Datum argument) implements Clause {}

  /** A condition that all rows or no rows meet, as monitors may contain it. */
  record Constant(boolean met) implements Clause {}

  /** Returns the conditions that select one row. */
  static List<Clause> only(UUID row) {
    return List.of(new Comparison(TableSchema.UUID, Function.EQUAL, Datum.of(Atom.of(row))));
  }

  enum Function {
    LESS("<"),
    LESS_OR_EQUAL("<="),
    EQUAL("=="),
    INCLUDES("includes"),
    GREATER_OR_EQUAL(">="),
    GREATER(">"),
    EXCLUDES("excludes"),
    NOT_EQUAL("!=");

    private static final Map<String, Function> NAMED =
        Arrays.stream(values()).collect(Collectors.toMap(Function::text, f -> f));

    private final String text;

    Function(String text) {
      this.text = text;
    }

    public String text() {
      return text;
    }

    public static Optional<Function> named(String text) {
      return Optional.ofNullable(NAMED.get(text));
    }

    boolean orders() {
      return switch (this) {
        case LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL -> true;
        case EQUAL, NOT_EQUAL, INCLUDES, EXCLUDES -> false;
      };
    }

    /**
     * Returns the type of the argument for a column; empty if the function does not support that
     * column.
     */
    public Optional<ColumnType> argument(ColumnType type) {
      if (orders()) {
        var key = type.key().type();
        return (type.isScalar() || type.isOptionalScalar())
                && (key == AtomType.INTEGER || key == AtomType.REAL)
            ? Optional.of(ColumnType.scalar(type.key()))
            : Optional.empty();
      } else if (type.isScalar() || this == EQUAL || this == NOT_EQUAL) {
        return Optional.of(type);
      }
      long max = this == EXCLUDES ? ColumnType.UNLIMITED : type.max();
      return Optional.of(new ColumnType(type.key(), type.value(), 0, max));
    }
  }
}
