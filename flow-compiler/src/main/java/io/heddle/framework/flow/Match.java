package io.heddle.framework.flow;

import io.heddle.model.net.Address;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The packets that a flow applies to: the masked bits of every listed field must be equal.
 * Immutable.
 */
public final class Match {
  public static final Match ALL = new Match(Shape.NOTHING, new Bits[0], List.of());

  private static final long ARP = 0x0806;

  /** Required bits of a field and the mask of compared bits; bits outside the mask are 0. */
  public record Masked(Bits value, Bits mask) {}

  /**
   * The fields of a match, in order. There are few different lists, so equal ones are shared, and
   * each refers to those with one more field.
   */
  private static final class Shape {
    static final Shape NOTHING = new Shape();

    private static final Map<List<Field>, Shape> ALL = new ConcurrentHashMap<>();

    private final Field[] fields;
    private final Map<Field, Shape> more = new ConcurrentHashMap<>();

    private Shape(Field... fields) {
      this.fields = fields;
    }

    Shape with(Field field, int at) {
      // Avoids creating a lambda in the common case, because there are very many matches.
      var known = more.get(field);
      return known == null ? more.computeIfAbsent(field, f -> made(f, at)) : known;
    }

    private Shape made(Field field, int at) {
      var longer = Arrays.copyOf(fields, fields.length + 1);
      System.arraycopy(fields, at, longer, at + 1, fields.length - at);
      longer[at] = field;
      return ALL.computeIfAbsent(List.of(longer), l -> new Shape(longer));
    }
  }

  // Arrays save memory, because there are very many matches.

  private final Shape shape;

  /** Value and mask of each field in turn. */
  private final Bits[] bits;

  /** The flags on shared bits that it was made of, for {@link FlowCheck}. */
  private final List<Flag> flags;

  private Match(Shape shape, Bits[] bits, List<Flag> flags) {
    this.shape = shape;
    this.bits = bits;
    this.flags = flags;
  }

  public static Match of(Field field, long value) {
    return ALL.and(field, value);
  }

  /** ARP packets, the prerequisite for matching ARP fields. */
  public static Match arp() {
    return of(Field.ETH_TYPE, ARP);
  }

  public Match and(Field field, long value) {
    return and(field, Bits.of(value));
  }

  public Match and(Field field, Bits value) {
    return and(field, value, field.all());
  }

  public Match and(Field field, Bits value, Bits mask) {
    if (mask.isZero() || !mask.within(field.all()) || !value.within(mask)) {
      throw new IllegalArgumentException(field + "=" + value + "/" + mask + " cannot be matched");
    }
    int at = place(field);
    if (at < size() && field(at) == field) {
      return merged(at, value, mask);
    }
    var moreBits = Arrays.copyOf(bits, bits.length + 2);
    System.arraycopy(bits, 2 * at, moreBits, 2 * at + 2, bits.length - 2 * at);
    moreBits[2 * at] = value.shared();
    moreBits[2 * at + 1] = mask.shared();
    return new Match(shape.with(field, at), moreBits, flags);
  }

  /** Restricts this match to packets of the address's IP version that have it in a field. */
  public Match andIp(Field field, Address ip) {
    return andIp(field, ip, ip.bits());
  }

  /** The same for all addresses in the network with this prefix length. */
  public Match andIp(Field field, Address ip, int length) {
    var family = Family.of(ip);
    var mask = family.mask(length);
    return length == 0 ? family.of(this) : family.of(this).and(field, Bits.of(ip).and(mask), mask);
  }

  public Match andSource(Address ip) {
    return andSource(ip, ip.bits());
  }

  public Match andSource(Address ip, int length) {
    return andIp(Family.of(ip).source(), ip, length);
  }

  public Match andDestination(Address ip) {
    return andDestination(ip, ip.bits());
  }

  public Match andDestination(Address ip, int length) {
    return andIp(Family.of(ip).destination(), ip, length);
  }

  /** Restricts this match to packets that came by a tunnel from the address. */
  public Match andTunnelSource(Address ip) {
    return and(Family.of(ip).tunnelSource(), Bits.of(ip));
  }

  /** Adds other bits of a field that the match has already, such as a second flag. */
  private Match merged(int at, Bits value, Bits mask) {
    if (mask.overlaps(mask(at))) {
      throw new IllegalArgumentException(field(at) + " is matched twice");
    }
    var both = bits.clone();
    both[2 * at] = value.or(bits[2 * at]).shared();
    both[2 * at + 1] = mask.or(mask(at)).shared();
    return new Match(shape, both, flags);
  }

  /** Adds all fields of another match, which must have no bit in common with this one. */
  public Match and(Match other) {
    var both = this;
    for (int i = 0; i < other.size(); i++) {
      both = both.and(other.field(i), other.bits[2 * i], other.bits[2 * i + 1]);
    }
    return both.naming(other.flags);
  }

  /** Matches the packets of both, which may name the same bits. Empty if there are none. */
  public Optional<Match> intersection(Match other) {
    if (!overlaps(other)) {
      return Optional.empty();
    }
    var both = this;
    for (int i = 0; i < other.size(); i++) {
      var more = other.mask(i).and(get(other.field(i)).map(Masked::mask).orElse(Bits.ZERO).not());
      both = more.isZero() ? both : both.and(other.field(i), other.bits[2 * i].and(more), more);
    }
    return Optional.of(both.naming(other.flags));
  }

  /** Index of a field, or where it would be inserted. */
  private int place(Field field) {
    int at = 0;
    while (at < size() && field(at).ordinal() < field.ordinal()) {
      at++;
    }
    return at;
  }

  /** Number of fields. */
  int size() {
    return shape.fields.length;
  }

  /** Returns a field by index, in the order of {@link Field}. */
  Field field(int number) {
    return shape.fields[number];
  }

  /** Mask of the field with this index. */
  Bits mask(int number) {
    return bits[2 * number + 1];
  }

  /** Whether the match requires exactly this value for a whole field. */
  boolean requires(Field field, long value) {
    int at = place(field);
    return at < size()
        && field(at) == field
        && mask(at).equals(field.all())
        && bits[2 * at].high() == 0
        && bits[2 * at].low() == value;
  }

  public Match and(Flag flag, boolean set) {
    var more = and(flag.field(), set ? flag.bit() : Bits.ZERO, flag.bit());
    return flag.isShared() ? more.naming(List.of(flag)) : more;
  }

  private Match naming(List<Flag> more) {
    return more.isEmpty()
        ? this
        : new Match(shape, bits, Stream.concat(flags.stream(), more.stream()).toList());
  }

  List<Flag> sharedFlags() {
    return flags;
  }

  public Match and(Mark mark, boolean set) {
    return and(Field.MARKS, set ? mark.bit() : Bits.ZERO, mark.bit());
  }

  /** Requires a value in a register that is only a part of its field. */
  public Match and(Register register, long value) {
    return and(register.field(), Bits.of(value).shiftLeft(register.offset()), register.bits());
  }

  /**
   * Passes on the fields in the order of {@link Field}, which puts prerequisites before the fields
   * that need them.
   */
  public void forEach(BiConsumer<Field, Masked> each) {
    for (int i = 0; i < size(); i++) {
      each.accept(field(i), masked(i));
    }
  }

  /**
   * Whether packets with these fields match. A packet that lacks a field does not match any value
   * of it.
   */
  public boolean matches(Function<Field, Optional<Bits>> packet) {
    for (int i = 0; i < size(); i++) {
      var value = packet.apply(field(i));
      if (value.isEmpty() || !value.get().and(mask(i)).equals(bits[2 * i])) {
        return false;
      }
    }
    return true;
  }

  /** Whether a packet could have the fields of both matches. */
  public boolean overlaps(Match other) {
    int theirs = 0;
    for (int i = 0; i < size(); i++) {
      while (theirs < other.size() && other.field(theirs).ordinal() < field(i).ordinal()) {
        theirs++;
      }
      if (theirs < other.size() && other.field(theirs) == field(i)) {
        var both = mask(i).and(other.mask(theirs));
        if (!bits[2 * i].and(both).equals(other.bits[2 * theirs].and(both))) {
          return false;
        }
      }
    }
    return true;
  }

  /** Value and mask of a field, if the match contains it. */
  public Optional<Masked> get(Field field) {
    int at = place(field);
    return at < size() && field(at) == field ? Optional.of(masked(at)) : Optional.empty();
  }

  private Masked masked(int at) {
    return new Masked(bits[2 * at], bits[2 * at + 1]);
  }

  /** Returns the fields as a map, in the same order. */
  public Map<Field, Masked> fields() {
    var map = new EnumMap<Field, Masked>(Field.class);
    forEach(map::put);
    return map;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Match match && match.shape == shape && Arrays.equals(match.bits, bits);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(shape.fields) + Arrays.hashCode(bits);
  }

  @Override
  public String toString() {
    var text = new StringJoiner(",");
    forEach(
        (field, m) ->
            text.add(
                field + "=" + m.value() + (m.mask().equals(field.all()) ? "" : "/" + m.mask())));
    return text.toString();
  }
}
