package io.heddle.framework.flow;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds tables by number and stage, and the names of their constants. Declarations of tables must
 * not use this class, because its initialisation needs them all.
 */
final class TableIndex {
  private static final Map<Table, String> NAMES = Table.constants(Table.class, Table.class);

  static final List<Table> ALL = NAMES.keySet().stream().sorted().toList();

  private static final Map<Stage, Table> FIRST = new EnumMap<>(Stage.class);

  /** The index in {@link #ALL} plus one, by table number; 0 for free numbers. */
  private static final int[] PLACES = new int[ALL.get(ALL.size() - 1).number() + 1];

  static {
    for (int i = 0; i < ALL.size(); i++) {
      var table = ALL.get(i);
      if (PLACES[table.number()] != 0) {
        throw new IllegalStateException("two tables have the number " + table.number());
      }
      PLACES[table.number()] = i + 1;
      FIRST.putIfAbsent(table.stage(), table);
    }
  }

  private TableIndex() {}

  static Table first(Stage stage) {
    return FIRST.get(stage);
  }

  static Optional<Table> withNumber(int number) {
    return number < 0 || number >= PLACES.length || PLACES[number] == 0
        ? Optional.empty()
        : Optional.of(ALL.get(PLACES[number] - 1));
  }

  static int ordinal(Table table) {
    return PLACES[table.number()] - 1;
  }

  static String name(Table table) {
    return NAMES.get(table);
  }
}
