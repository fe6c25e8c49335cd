package io.heddle.packets;

import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Register;
import io.heddle.framework.flow.Table;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The registers of packets at one point of the pipeline: their values, simplified as in {@link
 * FlowShape}, and which of them flows have certainly written. Immutable.
 */
final class RegisterState {
  static final List<Register> ALL = Register.all();

  /** The set of all registers, with a bit for the place of each. */
  static final long EVERY = -1L >>> (Long.SIZE - ALL.size());

  private static final Map<Register, Integer> PLACES = new HashMap<>();

  static {
    ALL.forEach(register -> PLACES.put(register, PLACES.size()));
    if (ALL.size() > Long.SIZE) {
      throw new AssertionError("sets of registers are numbers with a bit for each of them");
    }
  }

  /** Places of the registers that packets keep when they enter another datapath. */
  static final long CARRIED =
      places(
          Stream.of(Field.DATAPATH, Field.INPORT, Field.ROUTE_TABLE, Field.FLAGS)
              .flatMap(field -> Register.in(field).stream())
              .toList());

  /** The registers that the switch itself writes. */
  static final long GIVEN = certainIn(Table.all().get(0));

  /** For each table, the registers that flows must have written before. */
  private static final long[] REQUIRED =
      Table.all().stream().mapToLong(table -> certainIn(table) & ~GIVEN).toArray();

  /** The registers that are guaranteed to be written from some table on. */
  private static final long GUARANTEED =
      places(ALL.stream().filter(register -> register.lifetime().certain().isPresent()).toList());

  /** The state of a new packet: all registers are 0, except those that the switch writes. */
  static final RegisterState ARRIVING =
      new RegisterState(
          ALL.stream()
              .mapToLong(
                  r -> (GIVEN & 1L << place(r)) != 0 || !FlowShape.follows(r) ? FlowShape.ANY : 0)
              .toArray(),
          0);

  private static final RegisterState UNKNOWN =
      new RegisterState(ALL.stream().mapToLong(register -> FlowShape.ANY).toArray(), 0);

  private final long[] values;

  /**
   * The written registers. Contains only registers that are guaranteed to be written from some
   * table on, because {@link #lacking} checks no others.
   */
  private final long written;

  /** Stored, because states are looked up often; 0 before the first time. */
  private int hash;

  private RegisterState(long[] values, long written) {
    this.values = values;
    this.written = written;
  }

  static int place(Register register) {
    return PLACES.get(register);
  }

  /** The set of these registers, with a bit for the place of each. */
  static long places(Collection<Register> registers) {
    return registers.stream().mapToLong(r -> 1L << place(r)).reduce(0, (a, b) -> a | b);
  }

  private static long certainIn(Table table) {
    return places(ALL.stream().filter(register -> register.lifetime().certainIn(table)).toList());
  }

  long value(int register) {
    return values[register];
  }

  /** The registers that are not written, although flows of this table may rely on that. */
  long lacking(Table reader) {
    return REQUIRED[reader.ordinal()] & ~written;
  }

  RegisterState written(int register, long value) {
    var after = copy();
    after[register] = value;
    return new RegisterState(after, written | (GUARANTEED & 1L << register));
  }

  /** Returns whether packets in this state may have these values. */
  boolean allows(RegisterMatch match) {
    long rest = match.registers();
    for (long wanted : match.values()) {
      long known = values[Long.numberOfTrailingZeros(rest)];
      if (known != wanted && known != FlowShape.ANY && wanted != FlowShape.ANY) {
        return false;
      }
      rest &= rest - 1;
    }
    return true;
  }

  /** Returns whether all packets in this state have these values. */
  boolean implies(RegisterMatch match) {
    long rest = match.registers();
    for (long wanted : match.values()) {
      if (values[Long.numberOfTrailingZeros(rest)] != wanted) {
        return false;
      }
      rest &= rest - 1;
    }
    return true;
  }

  /** The state of those packets that have these values. */
  RegisterState matching(RegisterMatch match) {
    if (implies(match)) {
      return this;
    }
    var known = copy();
    long rest = match.registers();
    for (long wanted : match.values()) {
      if (wanted != FlowShape.ANY) {
        known[Long.numberOfTrailingZeros(rest)] = wanted;
      }
      rest &= rest - 1;
    }
    return new RegisterState(known, written);
  }

  /**
   * Returns the state without the values of all other registers, so that {@link PacketWalk} follows
   * packets only once if they differ in nothing else.
   */
  RegisterState knowing(long some) {
    return some == EVERY ? this : UNKNOWN.with(some, this);
  }

  /** Takes some registers from another state. */
  RegisterState with(long some, RegisterState other) {
    if (some == 0) {
      return this;
    }
    var known = copy();
    long rest = some;
    for (int i = 0; rest != 0; i++, rest >>>= 1) {
      known[i] = (rest & 1) == 0 ? known[i] : other.values[i];
    }
    return new RegisterState(known, (written & ~some) | (other.written & some));
  }

  /** Without an optimizing compiler, {@code clone} is a slow call into the virtual machine. */
  private long[] copy() {
    return Arrays.copyOf(values, values.length);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RegisterState state
        && Arrays.equals(values, state.values)
        && written == state.written;
  }

  @Override
  public int hashCode() {
    if (hash == 0) {
      hash = 31 * Arrays.hashCode(values) + Long.hashCode(written);
    }
    return hash;
  }

  @Override
  public String toString() {
    var text = new StringBuilder();
    for (int i = 0; i < values.length; i++) {
      if (values[i] != FlowShape.ANY) {
        text.append(ALL.get(i)).append('=');
        text.append(values[i] == FlowShape.SOME ? "some" : Long.toString(values[i])).append(' ');
      }
    }
    return text.toString().strip();
  }
}
