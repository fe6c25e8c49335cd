package io.heddle.flow;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A value that flows leave for flows of later tables: a field that is not a header, or one {@link
 * Flag}.
 *
 * <p>Two fields may use the same register of Open vSwitch if their lifetimes do not overlap and the
 * later one is always written before it is read ({@link #conflicts}).
 *
 * @param bits the bits of the field that it consists of
 */
public record Register(String name, Field field, Bits bits, Lifetime lifetime) {
  /** Open vSwitch's name for a class of fields that contains the registers. */
  private static final int NXM_1 = 0x0001;

  /** Registers of 32 bits: reg0 to reg15. */
  private static final int SINGLES = 16;

  /** OpenFlow's name for registers of 64 bits, each of which is two of 32 bits: xreg0 to xreg7. */
  private static final int PACKET_REGISTERS = 0x8001;

  /** The first of the registers of 128 bits, each of which is four of 32 bits: xxreg0 to xxreg3. */
  private static final int WIDE = 111;

  /** The conntrack zone of the port that a frame is filtered for; 0 if it has none. */
  public static final Register ZONE =
      new Register(
          "ZONE",
          Field.FLAGS,
          Bits.ones(16).shiftLeft(16),
          Lifetime.of(Table.SWITCH_IN_CLASSIFY, Table.SWITCH_OUT_SESSION));

  private static final Map<Field, List<Register>> ALL = new EnumMap<>(Field.class);

  static {
    for (var field : Field.values()) {
      var whole = lifetime(field).map(life -> of(field, life)).stream();
      var flags = Arrays.stream(Flag.values()).filter(f -> field == Field.FLAGS).map(Register::of);
      var zone = Stream.of(ZONE).filter(z -> field == Field.FLAGS);
      ALL.put(field, Stream.of(whole, flags, zone).flatMap(all -> all).toList());
    }
  }

  /** Tables whose flows may use a field; empty for headers, which all flows may use. */
  private static Optional<Lifetime> lifetime(Field field) {
    return switch (field) {
      case DATAPATH -> life(Table.PHYSICAL_IN, Table.MIRROR_FILTER, Table.TUNNEL_IN);
      case INPORT -> life(Table.PHYSICAL_IN, Table.MIRROR_FILTER);
      case OUTPORT -> life(Table.PHYSICAL_IN, Table.MIRROR_FILTER, Table.LOCATE);
      case CHASSIS -> life(Table.PHYSICAL_IN, Table.DIRECT_OUT, Table.UPLINK);
      case NEXTHOP_IPV4, NEXTHOP_IPV6 -> life(Table.TUNNEL_IN, Table.CONTROL);
      case ROUTE_TABLE -> life(Table.ROUTER_IN_SERVICES, Table.CONTROL);
      case PUNT -> life(Table.PHYSICAL_IN, Table.CONTROL);
      case ECMP_GROUP, ECMP_MEMBER ->
          life(Table.ROUTER_IN_ROUTING, Table.ROUTER_IN_POLICY_ECMP, Table.ROUTER_IN_ECMP);
      case MTU ->
          Optional.of(
              Lifetime.of(Table.ROUTER_IN_LENGTH, Table.CONTROL)
                  .without(Table.SWITCH_IN_CLASSIFY, Table.LOCATE)
                  .without(Table.PHYSICAL_OUT, Table.SWITCH_OUT_FUNCTION));
      case FUNCTION ->
          Optional.of(
              Lifetime.of(Table.SWITCH_IN_CLASSIFY, Table.SWITCH_OUT_FUNCTION)
                  .without(Table.ANNOUNCE, Table.DELIVER));
      case OWNER_MAC, OWNER ->
          life(Table.SWITCH_IN_NEIGHBOURS, Table.CONTROL, Table.SWITCH_IN_ANSWER);
      case ROUTER_ZONE ->
          life(Table.ROUTER_IN_SERVICES, Table.ROUTER_IN_BACKEND, Table.ROUTER_IN_SERVICE_TRACK);
      case SERVICE ->
          life(Table.ROUTER_IN_SERVICES, Table.SWITCH_IN_HAIRPIN, Table.SWITCH_IN_SERVICE_TRACK);
      case CLASS -> life(Table.SWITCH_IN_CLASSIFY, Table.SWITCH_OUT_QOS, Table.SWITCH_IN_STATELESS);
      case RULE -> life(Table.SWITCH_IN_CLASSIFY, Table.SWITCH_IN_SESSION, Table.SWITCH_IN_FILTER);
      case RULE_OUT -> life(Table.PHYSICAL_OUT, Table.SWITCH_OUT_SESSION, Table.SWITCH_OUT_FILTER);
      case LINK -> life(Table.OTHER_LINK, Table.TO_OTHER_LINK, Table.NO_LINK);
      case TUNNEL_ID,
          TUNNEL_PORTS,
          TUNNEL_SRC_IPV4,
          TUNNEL_SRC_IPV6,
          TUNNEL_DST_IPV4,
          TUNNEL_DST_IPV6 ->
          life(Table.PHYSICAL_IN, Table.MIRROR_OUT, Table.PHYSICAL_IN);
      case MIRROR -> life(Table.MIRROR_SENT, Table.MIRROR_OUT, Table.MIRROR_FILTER);
      default -> Optional.empty();
    };
  }

  private static Optional<Lifetime> life(Table first, Table last) {
    return Optional.of(Lifetime.of(first, last));
  }

  private static Optional<Lifetime> life(Table first, Table last, Table certain) {
    return Optional.of(Lifetime.of(first, last).certainFrom(certain));
  }

  private static Register of(Field field, Lifetime life) {
    return new Register(field.name(), field, field.all(), life);
  }

  public static Register of(Flag flag) {
    return new Register(flag.name(), Field.FLAGS, flag.bit(), flag.lifetime());
  }

  /** The registers that a field consists of; none if it is a header. */
  public static List<Register> in(Field field) {
    return ALL.get(field);
  }

  public static List<Register> all() {
    return ALL.values().stream().flatMap(List::stream).toList();
  }

  public boolean overlaps(Bits some) {
    return bits.overlaps(some);
  }

  /** Whether writing one changes the other in the switch. */
  public boolean shares(Register other) {
    return field == other.field
        ? bits.overlaps(other.bits)
        : storage(field).stream().anyMatch(storage(other.field)::contains);
  }

  /** The registers of 32 bits that hold a field; none if Open vSwitch keeps it elsewhere. */
  static List<Integer> storage(Field field) {
    if (field.oxmClass() == PACKET_REGISTERS) {
      return List.of(2 * field.oxmField(), 2 * field.oxmField() + 1);
    }
    if (field.oxmClass() != NXM_1) {
      return List.of();
    }
    int number = field.oxmField();
    if (number >= WIDE && number < WIDE + SINGLES / 4) {
      int first = 4 * (number - WIDE);
      return IntStream.range(first, first + 4).boxed().toList();
    }
    return number < SINGLES ? List.of(number) : List.of();
  }

  /** Pairs that share storage although one could be read where the other was written. */
  static List<String> conflicts(Collection<Register> registers) {
    var all = List.copyOf(registers);
    var conflicts = new ArrayList<String>();
    for (int i = 0; i < all.size(); i++) {
      for (var other : all.subList(i + 1, all.size())) {
        if (all.get(i).shares(other) && !all.get(i).apart(other)) {
          conflicts.add(all.get(i) + " and " + other);
        }
      }
    }
    return conflicts;
  }

  private boolean apart(Register other) {
    return before(other) || other.before(this) || inGapsOf(other) || other.inGapsOf(this);
  }

  /**
   * All its tables are in gaps of the other's lifetime. Flows there write it before they read it.
   */
  private boolean inGapsOf(Register other) {
    return Arrays.stream(Table.values())
        .filter(lifetime::includes)
        .allMatch(table -> other.lifetime.gaps().stream().anyMatch(gap -> gap.includes(table)));
  }

  /** Its lifetime ends first, and no flow of the later one counts on a register that is 0. */
  private boolean before(Register later) {
    var begin = later.lifetime.first();
    return lifetime.last().compareTo(begin) < 0
        && Arrays.stream(Table.values())
            .filter(later.lifetime::includes)
            .filter(table -> !later.lifetime.certainIn(table))
            .noneMatch(table -> table.matches().contains(later.field));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Register register && register.name.equals(name);
  }

  @Override
  public int hashCode() {
    return name.hashCode();
  }

  @Override
  public String toString() {
    return name;
  }
}
