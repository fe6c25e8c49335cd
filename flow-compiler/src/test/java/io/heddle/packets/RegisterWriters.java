package io.heddle.packets;

import io.heddle.flow.Table;

/**
 * The tables that may have written the current value of each register since packets were looked up
 * in some table. Immutable.
 */
final class RegisterWriters {
  /** Instead of a table: the register still has the value that it had before the lookup. */
  private static final int BEFORE = Table.all().size();

  private static final int REGISTERS = RegisterState.ALL.size();

  /** No register has been written since the lookup. */
  static final RegisterWriters NONE_YET = new RegisterWriters(TableSets.of(BEFORE));

  private final TableSets tables;

  private RegisterWriters(TableSets tables) {
    this.tables = tables;
  }

  /** Whether a table may have written the register since the lookup. */
  boolean since(int register) {
    return !tables.hasOnly(register, BEFORE) && !tables.isEmpty(register);
  }

  /** Adds the tables that may have written the register since the lookup. */
  void addTo(TableSets sets, int register) {
    sets.addAll(register, tables);
    sets.remove(register, BEFORE);
  }

  /** Whether a register may still have the value that it had before the lookup. */
  boolean before(int register) {
    return tables.has(register, BEFORE);
  }

  /** The registers that were written since the lookup in all cases or in some. */
  long changed() {
    long changed = 0;
    for (int i = 0; i < REGISTERS; i++) {
      changed |= tables.hasOnly(i, BEFORE) ? 0 : 1L << i;
    }
    return changed;
  }

  RegisterWriters written(int register, Table by) {
    var after = tables.copy();
    after.clear(register);
    after.add(register, by.ordinal());
    return new RegisterWriters(after);
  }

  /** Makes all other registers undefined, as if no table had written them. */
  RegisterWriters knowing(long some) {
    if (some == RegisterState.EVERY) {
      return this;
    }
    var after = tables.copy();
    for (int i = 0; i < REGISTERS; i++) {
      if ((some & 1L << i) == 0) {
        after.clear(i);
      }
    }
    return new RegisterWriters(after);
  }

  /** The registers that no other table than this one can have written. */
  long by(Table table) {
    long registers = 0;
    for (int i = 0; i < REGISTERS; i++) {
      registers |= tables.hasOnly(i, table.ordinal()) ? 1L << i : 0;
    }
    return registers;
  }

  RegisterWriters or(RegisterWriters other) {
    if (equals(other)) {
      return this;
    }
    var both = tables.copy();
    both.addAll(other.tables);
    return new RegisterWriters(both);
  }

  /**
   * @param later the writers since another lookup, which happened in this state
   */
  RegisterWriters then(RegisterWriters later) {
    var after = later.tables.copy();
    for (int i = 0; i < REGISTERS; i++) {
      if (later.before(i)) {
        after.remove(i, BEFORE);
        after.addAll(i, tables);
      }
    }
    return new RegisterWriters(after);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RegisterWriters writers && tables.equals(writers.tables);
  }

  @Override
  public int hashCode() {
    return tables.hashCode();
  }
}
