package io.heddle.packets;

import io.heddle.flow.Table;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * A set of tables for each register. Bits in one array, because {@link PacketWalk} compares and
 * unites millions of sets.
 */
final class TableSets {
  /** Words for each register. {@link RegisterWriters} needs one more bit than there are tables. */
  private static final int WORDS = Table.all().size() / Long.SIZE + 1;

  private final long[] words;

  private TableSets(long[] words) {
    this.words = words;
  }

  /** Empty sets. */
  TableSets() {
    this(new long[WORDS * RegisterState.ALL.size()]);
  }

  /** Sets that contain only this table. */
  static TableSets of(int table) {
    var sets = new TableSets();
    for (int i = 0; i < RegisterState.ALL.size(); i++) {
      sets.add(i, table);
    }
    return sets;
  }

  TableSets copy() {
    return new TableSets(words.clone());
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

  void remove(int register, int table) {
    words[WORDS * register + (table >> 6)] &= ~(1L << table);
  }

  void clear(int register) {
    Arrays.fill(words, WORDS * register, WORDS * (register + 1), 0);
  }

  boolean has(int register, int table) {
    return (words[WORDS * register + (table >> 6)] & 1L << table) != 0;
  }

  /** Returns whether a register has this table and no other. */
  boolean hasOnly(int register, int table) {
    for (int i = 0; i < WORDS; i++) {
      if (words[WORDS * register + i] != (i == (table >> 6) ? 1L << table : 0)) {
        return false;
      }
    }
    return true;
  }

  boolean isEmpty(int register) {
    long any = 0;
    for (int i = WORDS * register; i < WORDS * (register + 1); i++) {
      any |= words[i];
    }
    return any == 0;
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
