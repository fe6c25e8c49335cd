package io.heddle.packets;

import io.heddle.framework.flow.Table;
import java.util.Arrays;

/**
 * The tables that may have written the current value of each register since packets were looked up
 * in some table. Immutable. Sets of registers have a bit for the place of each.
 */
final class RegisterWriters {
  private static final int REGISTERS = RegisterState.ALL.size();

  /** No register has been written since the lookup. */
  static final RegisterWriters NONE_YET =
      new RegisterWriters(RegisterState.EVERY, 0, new long[REGISTERS][]);

  private final long before;
  private final long since;

  /** The writers of each register in {@link #since}. Objects share these sets. */
  private final long[][] tables;

  private RegisterWriters(long before, long since, long[][] tables) {
    this.before = before;
    this.since = since;
    this.tables = tables;
  }

  /** The registers that a table may have written since the lookup. */
  long since() {
    return since;
  }

  /** The registers that may still have the value that they had before the lookup. */
  long before() {
    return before;
  }

  /** Adds the tables that may have written a register of {@link #since}. */
  void addTo(TableSets sets, int register) {
    sets.addAll(register, tables[register]);
  }

  /** The registers that were written since the lookup in all cases or in some. */
  long changed() {
    return since | (RegisterState.EVERY & ~before);
  }

  RegisterWriters written(int register, Table by) {
    var after = copy();
    after[register] = TableSets.only(by);
    return new RegisterWriters(before & ~(1L << register), since | 1L << register, after);
  }

  /** Makes all other registers undefined, as if no table had written them. */
  RegisterWriters knowing(long some) {
    return some == RegisterState.EVERY
        ? this
        : new RegisterWriters(before & some, since & some, tables);
  }

  /** The registers that no other table than this one can have written. */
  long by(Table table) {
    long registers = 0;
    for (long rest = since & ~before; rest != 0; rest &= rest - 1) {
      if (Arrays.equals(tables[Long.numberOfTrailingZeros(rest)], TableSets.only(table))) {
        registers |= Long.lowestOneBit(rest);
      }
    }
    return registers;
  }

  RegisterWriters or(RegisterWriters other) {
    return equals(other) ? this : with(other, other.since, before | other.before);
  }

  /**
   * @param later the writers since another lookup, which happened in this state
   */
  RegisterWriters then(RegisterWriters later) {
    return changed() == 0 ? later : later.with(this, since & later.before, before & later.before);
  }

  /** Adds the other's writers of some registers. */
  private RegisterWriters with(RegisterWriters other, long some, long unchanged) {
    var both = copy();
    for (long rest = some; rest != 0; rest &= rest - 1) {
      int i = Long.numberOfTrailingZeros(rest);
      both[i] =
          (since & 1L << i) == 0 ? other.tables[i] : TableSets.union(tables[i], other.tables[i]);
    }
    return new RegisterWriters(unchanged, since | some, both);
  }

  /** Faster than {@code clone}, as in {@link RegisterState}. */
  private long[][] copy() {
    var copy = new long[REGISTERS][];
    System.arraycopy(tables, 0, copy, 0, REGISTERS);
    return copy;
  }

  @Override
  public boolean equals(Object other) {
    if (!(other instanceof RegisterWriters writers)
        || before != writers.before
        || since != writers.since) {
      return false;
    }
    for (long rest = since; rest != 0; rest &= rest - 1) {
      int i = Long.numberOfTrailingZeros(rest);
      if (!Arrays.equals(tables[i], writers.tables[i])) {
        return false;
      }
    }
    return true;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(31 * before + since);
  }
}
