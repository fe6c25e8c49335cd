package io.heddle.packets;

import io.heddle.flow.Field;
import io.heddle.flow.Register;
import io.heddle.flow.Table;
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
  static final long EVERY = -1;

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

  /** The state of a new packet: all registers are 0, except those that the switch writes. */
  static final RegisterState ARRIVING =
      new RegisterState(
          ALL.stream()
              .mapToLong(r -> given(r) || !FlowShape.follows(r) ? FlowShape.ANY : 0)
              .toArray(),
          0);

  private final long[] values;

  /**
   * The written registers. Contains only registers that are guaranteed to be written from some
   * table on, because {@link #lacks} checks no others.
   */
  private final long written;

  /** Stored, because states are looked up often. */
  private final int hash;

  private RegisterState(long[] values, long written) {
    this.values = values;
    this.written = written;
    this.hash = 31 * Arrays.hashCode(values) + Long.hashCode(written);
  }

  static int place(Register register) {
    return PLACES.get(register);
  }

  /** The set of these registers, with a bit for the place of each. */
  static long places(Collection<Register> registers) {
    return registers.stream().mapToLong(r -> 1L << place(r)).reduce(0, (a, b) -> a | b);
  }

  /** Returns whether the switch itself writes the register. */
  static boolean given(Register register) {
    return register.lifetime().certainIn(Table.all().get(0));
  }

  long value(Register register) {
    return values[place(register)];
  }

  /** Returns whether a flow of this table may read a register that is not written. */
  boolean lacks(Register register, Table reader) {
    return register.lifetime().certainIn(reader)
        && !given(register)
        && (written & 1L << place(register)) == 0;
  }

  RegisterState written(Register register, long value) {
    int place = place(register);
    var after = values.clone();
    after[place] = value;
    boolean matters = register.lifetime().certain().isPresent();
    return new RegisterState(after, matters ? written | 1L << place : written);
  }

  /** Returns whether packets in this state may have these values. */
  boolean allows(Map<Register, Long> match) {
    for (var entry : match.entrySet()) {
      long known = value(entry.getKey());
      long wanted = entry.getValue();
      if (known != wanted && known != FlowShape.ANY && wanted != FlowShape.ANY) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether all packets in this state have these values. */
  boolean implies(Map<Register, Long> match) {
    return match.entrySet().stream().allMatch(e -> value(e.getKey()) == e.getValue());
  }

  /** The state of those packets that have these values. */
  RegisterState matching(Map<Register, Long> match) {
    var known = values.clone();
    match.forEach(
        (register, value) -> {
          if (value != FlowShape.ANY) {
            known[place(register)] = value;
          }
        });
    return new RegisterState(known, written);
  }

  /**
   * Returns the state without the values of all other registers, so that {@link PacketWalk} follows
   * packets only once if they differ in nothing else.
   */
  RegisterState knowing(long some) {
    if (some == EVERY) {
      return this;
    }
    var known = new long[values.length];
    for (int i = 0; i < known.length; i++) {
      known[i] = (some & 1L << i) == 0 ? FlowShape.ANY : values[i];
    }
    return new RegisterState(known, written & some);
  }

  /** Takes some registers from another state. */
  RegisterState with(long some, RegisterState other) {
    var known = values.clone();
    for (int i = 0; i < known.length; i++) {
      known[i] = (some & 1L << i) == 0 ? values[i] : other.values[i];
    }
    return new RegisterState(known, (written & ~some) | (other.written & some));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RegisterState state
        && hash == state.hash
        && Arrays.equals(values, state.values)
        && written == state.written;
  }

  @Override
  public int hashCode() {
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
