package io.heddle.packets;

import io.heddle.framework.flow.Table;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * A set of tables for each register. Bits in one array, because {@link PacketWalk} compares and
 * unites millions of sets.
 */
final class TableSets {
  /** Words for each register. */
  private static final int WORDS = Table.all().size() / Long.SIZE + 1;

  private static final long[][] ONLY = new long[Table.all().size()][WORDS];

  static {
    for (int table = 0; table < ONLY.length; table++) {
      ONLY[table][table >> 6] = 1L << table;
    }
  }

  private final long[] words = new long[WORDS * RegisterState.ALL.size()];

  /** A single set with only this table. Such sets must not be changed. */
  static long[] only(Table table) {
    return ONLY[table.ordinal()];
  }

  /** The union of two single sets. */
  static long[] union(long[] one, long[] other) {
    var both = new long[WORDS];
    for (int i = 0; i < WORDS; i++) {
      both[i] = one[i] | other[i];
    }
    return both;
  }

  /** Adds a single set. */
  void addAll(int register, long[] tables) {
    for (int i = 0; i < WORDS; i++) {
      words[WORDS * register + i] |= tables[i];
    }
  }

  void add(int register, int table) {
    words[WORDS * register + (table >> 6)] |= 1L << table;
  }

  /** Adds what another object has for this register. */
  void addAll(int register, TableSets others) {
    for (int i = WORDS * register; i < WORDS * (register + 1); i++) {
      words[i] |= others.words[i];
    }
  }

  void addAll(TableSets others) {
    for (int i = 0; i < words.length; i++) {
      words[i] |= others.words[i];
    }
  }

  boolean has(int register, int table) {
    return (words[WORDS * register + (table >> 6)] & 1L << table) != 0;
  }

  /** The tables that a register has here and not there. */
  IntStream without(int register, TableSets others) {
    return IntStream.range(0, Table.all().size())
        .filter(table -> has(register, table) && !others.has(register, table));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof TableSets sets && Arrays.equals(words, sets.words);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(words);
  }
}
