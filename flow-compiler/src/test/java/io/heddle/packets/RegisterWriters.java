package io.heddle.packets;

import io.heddle.framework.flow.Table;
import java.util.Arrays;

/**
 * The tables that may have written the current value of each register since packets were looked up
 * in some table. Immutable. Sets of registers have a bit for the place of each.
 */
final class RegisterWriters {
  /** No register has been written since the lookup. */
  static final RegisterWriters NONE_YET = new RegisterWriters(RegisterState.EVERY, new long[0]);

  private final long before;
  private final long since;

  /** Pairs of a table's ordinal and the registers that it may have written, by ordinal. */
  private final long[] pairs;

  private RegisterWriters(long before, long[] pairs) {
    long written = 0;
    for (int i = 0; i < pairs.length; i += 2) {
      written |= pairs[i + 1];
    }
    this.before = before;
    this.since = written;
    this.pairs = pairs;
  }

  /** The registers that a table may have written since the lookup. */
  long since() {
    return since;
  }

  /** The registers that may still have the value that they had before the lookup. */
  long before() {
    return before;
  }

  /** Adds each of these registers to the sets of the tables that may have written it. */
  void addTo(long[] byTable, long registers) {
    for (int i = 0; i < pairs.length; i += 2) {
      byTable[(int) pairs[i]] |= pairs[i + 1] & registers;
    }
  }

  /** The registers that were written since the lookup in all cases or in some. */
  long changed() {
    return since | (RegisterState.EVERY & ~before);
  }

  RegisterWriters written(long registers, Table by) {
    return with(~registers, new long[] {by.ordinal(), registers}, before & ~registers);
  }

  /** Makes all other registers undefined, as if no table had written them. */
  RegisterWriters knowing(long some) {
    return some == RegisterState.EVERY ? this : with(some, NONE_YET.pairs, before & some);
  }

  /** The registers that no other table than this one can have written. */
  long by(Table table) {
    long registers = since & ~before;
    for (int i = 0; i < pairs.length; i += 2) {
      registers &= pairs[i] == table.ordinal() ? RegisterState.EVERY : ~pairs[i + 1];
    }
    return registers;
  }

  RegisterWriters or(RegisterWriters other) {
    return equals(other) ? this : with(RegisterState.EVERY, other.pairs, before | other.before);
  }

  /**
   * @param later the writers since another lookup, which happened in this state
   */
  RegisterWriters then(RegisterWriters later) {
    return changed() == 0 ? later : with(later.before, later.pairs, before & later.before);
  }

  /** Keeps the writers of some registers, and adds other pairs. */
  private RegisterWriters with(long kept, long[] others, long unchanged) {
    if ((since & kept) == 0) {
      return new RegisterWriters(unchanged, others);
    }
    var both = new long[pairs.length + others.length];
    int length = 0;
    for (int i = 0, j = 0; i < pairs.length || j < others.length; ) {
      long own = i < pairs.length ? pairs[i] : Long.MAX_VALUE;
      long other = j < others.length ? others[j] : Long.MAX_VALUE;
      long registers =
          (own <= other ? pairs[i + 1] & kept : 0) | (other <= own ? others[j + 1] : 0);
      i += own <= other ? 2 : 0;
      j += other <= own ? 2 : 0;
      if (registers != 0) {
        both[length++] = Math.min(own, other);
        both[length++] = registers;
      }
    }
    return new RegisterWriters(unchanged, Arrays.copyOf(both, length));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RegisterWriters writers
        && before == writers.before
        && Arrays.equals(pairs, writers.pairs);
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(before) + Arrays.hashCode(pairs);
  }
}
