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
  /** Flags on one bit have the place of the first. */
  static final List<Register> ALL =
      Register.all().stream().filter(one -> one.equals(firstOnItsBits(one))).toList();

  /** The set of all registers, with a bit for the place of each. */
  static final long EVERY = -1L >>> (Long.SIZE - ALL.size());

  private static final Map<Register, Integer> PLACES = new HashMap<>();

  static {
    Register.all().forEach(one -> PLACES.put(one, ALL.indexOf(firstOnItsBits(one))));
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

  private static final RegisterState UNKNOWN = new RegisterState(0, 0, 0, new long[0], 0);

  /** The state of a new packet: all registers are 0, except those that the switch writes. */
  static final RegisterState ARRIVING =
      new RegisterState(
          places(ALL.stream().filter(FlowShape::follows).toList()) & ~GIVEN, 0, 0, new long[0], 0);

  // Sets of registers, because PacketWalk copies and compares millions of states. Each contains
  // the next: the value is not ANY, it is not 0 either, and it is not SOME either.
  private final long known;
  private final long nonZero;
  private final long named;

  /** The values of the registers in {@link #named}, in the order of their places. */
  private final long[] names;

  /**
   * The written registers. Contains only registers that are guaranteed to be written from some
   * table on, because {@link #lacking} checks no others.
   */
  private final long written;

  private RegisterState(long known, long nonZero, long named, long[] names, long written) {
    this.known = known;
    this.nonZero = nonZero;
    this.named = named;
    this.names = names;
    this.written = written;
  }

  /** The state after these values were written, without knowledge of other registers. */
  static RegisterState of(Map<Register, Long> values) {
    var state = UNKNOWN;
    for (var value : values.entrySet()) {
      state = state.written(place(value.getKey()), value.getValue());
    }
    return state;
  }

  private static Register firstOnItsBits(Register register) {
    return Register.in(register.field()).stream()
        .filter(register::shares)
        .findFirst()
        .orElseThrow();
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
    long bit = 1L << register;
    if ((named & bit) != 0) {
      return name(bit);
    }
    return (known & bit) == 0 ? FlowShape.ANY : (nonZero & bit) == 0 ? 0 : FlowShape.SOME;
  }

  private long name(long register) {
    return names[Long.bitCount(named & (register - 1))];
  }

  /** The registers that are not written, although flows of this table may rely on that. */
  long lacking(Table reader) {
    return REQUIRED[reader.ordinal()] & ~written;
  }

  RegisterState written(int register, long value) {
    long bit = 1L << register;
    boolean any = value == FlowShape.ANY;
    boolean exact = !any && value != 0 && value != FlowShape.SOME;
    return with(
        bit,
        new RegisterState(
            any ? 0 : bit,
            any || value == 0 ? 0 : bit,
            exact ? bit : 0,
            exact ? new long[] {value} : UNKNOWN.names,
            GUARANTEED & bit));
  }

  /** Returns whether packets in this state may have these values. */
  boolean allows(RegisterMatch match) {
    var wanted = match.values();
    long both = known & wanted.known;
    if ((((nonZero ^ wanted.nonZero) | (named ^ wanted.named)) & both) != 0) {
      return false;
    }
    for (long rest = named & both; rest != 0; rest &= rest - 1) {
      if (name(rest & -rest) != wanted.name(rest & -rest)) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether all packets in this state have these values. */
  boolean implies(RegisterMatch match) {
    return (match.values().known & ~known) == 0 && allows(match);
  }

  /** The state of those packets that have these values, which this state must allow. */
  RegisterState matching(RegisterMatch match) {
    long further = match.values().known & ~known;
    return further == 0 ? this : with(further, match.values(), written);
  }

  /**
   * Returns the state without the values of all other registers, so that {@link PacketWalk} follows
   * packets only once if they differ in nothing else.
   */
  RegisterState knowing(long some) {
    return UNKNOWN.with(some, this);
  }

  /** Takes some registers from another state. */
  RegisterState with(long some, RegisterState other) {
    return some == 0 ? this : with(some, other, mixed(written, other.written, some));
  }

  private RegisterState with(long some, RegisterState other, long nowWritten) {
    long nowNamed = mixed(named, other.named, some);
    var nowNames = names;
    if (((named | other.named) & some) != 0) {
      nowNames = new long[Long.bitCount(nowNamed)];
      int i = 0;
      for (long rest = nowNamed; rest != 0; rest &= rest - 1) {
        long register = rest & -rest;
        nowNames[i++] = ((some & register) == 0 ? this : other).name(register);
      }
    }
    return new RegisterState(
        mixed(known, other.known, some),
        mixed(nonZero, other.nonZero, some),
        nowNamed,
        nowNames,
        nowWritten);
  }

  private static long mixed(long own, long other, long fromOther) {
    return (own & ~fromOther) | (other & fromOther);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RegisterState state
        && known == state.known
        && nonZero == state.nonZero
        && named == state.named
        && written == state.written
        && Arrays.equals(names, state.names);
  }

  @Override
  public int hashCode() {
    long hash = spread(spread(spread(known) + nonZero) + written);
    for (long name : names) {
      hash = spread(hash + name);
    }
    return (int) hash;
  }

  /** Sums of sets would often be equal. */
  private static long spread(long bits) {
    long product = bits * 0x9e37_79b9_7f4a_7c15L;
    return product ^ (product >>> Integer.SIZE);
  }

  @Override
  public String toString() {
    var text = new StringBuilder();
    for (int i = 0; i < ALL.size(); i++) {
      if (value(i) != FlowShape.ANY) {
        text.append(ALL.get(i)).append('=');
        text.append(value(i) == FlowShape.SOME ? "some" : Long.toString(value(i))).append(' ');
      }
    }
    return text.toString().strip();
  }
}
