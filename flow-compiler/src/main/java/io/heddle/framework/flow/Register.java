package io.heddle.framework.flow;

import com.google.common.collect.Iterables;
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
 * later one is always written before it is read ({@link #conflicts}). Scratch space borrows the
 * register of one field, also within that field's lifetime. Traces and the checks of the packet
 * tests treat both as one value, so they show a flow that overwrites what is still needed.
 *
 * @param bits the bits of the field that it consists of
 */
public record Register(String name, Field field, Bits bits, Lifetime lifetime) {
  /** Open vSwitch's name for a class of fields that contains the registers. */
  private static final int NXM_1 = 0x0001;

  /** Registers of 32 bits: reg0 to reg15. */
  static final int SINGLES = 16;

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

  /** The router port whose own route table applies: its tunnel_key; 0 for the main table. */
  public static final Register ROUTE_TABLE =
      new Register(
          "ROUTE_TABLE",
          Field.ROUTE_TABLE,
          // A tunnel_key needs only the lower half; the upper one is for flags.
          Bits.ones(Short.SIZE),
          Lifetime.of(Table.ROUTER_IN_SERVICES, Table.CONTROL));

  private static final Map<Field, List<Register>> ALL = new EnumMap<>(Field.class);
  private static final Map<Field, Register> SCRATCH = new EnumMap<>(Field.class);
  private static final Map<Field, Bits> BESIDE_FLAGS = new EnumMap<>(Field.class);

  static {
    for (var field : Field.values()) {
      var whole = lifetime(field).map(life -> of(field, life));
      var flags = flags(field);
      var parts = Stream.of(ZONE, ROUTE_TABLE).filter(part -> part.field == field);
      if (field.scratch()) {
        SCRATCH.put(field, whole.orElseThrow());
      } else {
        ALL.put(field, Stream.of(whole.stream(), flags.stream(), parts).flatMap(r -> r).toList());
      }
      // Bits that are kept for further flags belong to no register.
      var beside = ALL.getOrDefault(field, List.of()).stream().filter(one -> !flags.contains(one));
      BESIDE_FLAGS.put(
          field,
          flags.isEmpty() ? own(field) : beside.map(Register::bits).reduce(Bits.ZERO, Bits::or));
    }
  }

  private static List<Register> flags(Field field) {
    return Arrays.stream(Flag.values()).filter(f -> f.field() == field).map(Register::of).toList();
  }

  /** Tables whose flows may use a field; empty for headers, which all flows may use. */
  private static Optional<Lifetime> lifetime(Field field) {
    return switch (field) {
      case DATAPATH -> life(Table.PHYSICAL_IN, Table.MIRROR_OUT, Table.TUNNEL_IN);
      case INPORT -> life(Table.PHYSICAL_IN, Table.MIRROR_OUT);
      case OUTPORT -> life(Table.PHYSICAL_IN, Table.MIRROR_OUT, Table.LOCATE);
      case CHASSIS -> life(Table.PHYSICAL_IN, Table.LIVE_GATEWAY, Table.UPLINK);
      case NEXTHOP_IPV4, NEXTHOP_IPV6 ->
          Optional.of(
              Lifetime.of(Table.TUNNEL_IN, Table.CONTROL)
                  .without(Table.VLAN_IN, Table.ROUTER_IN_OWN)
                  .without(Table.SWITCH_IN_ADMISSION, Table.SWITCH_IN_ANSWER)
                  .without(Table.PHYSICAL_OUT, Table.SWITCH_OUT_FUNCTION));
      case PUNT -> life(Table.PHYSICAL_IN, Table.CONTROL);
      case ECMP_GROUP ->
          life(Table.ROUTER_IN_ROUTING, Table.ROUTER_IN_POLICY_ECMP, Table.ROUTER_IN_HASH);
      case ECMP_MEMBER ->
          life(Table.ROUTER_IN_ROUTING, Table.ROUTER_IN_POLICY_ECMP, Table.ROUTER_IN_ECMP);
      case MTU ->
          Optional.of(
              Lifetime.of(Table.ROUTER_IN_LENGTH, Table.CONTROL)
                  .without(Table.SWITCH_IN_CLASSIFY, Table.LOCATE)
                  .without(Table.PHYSICAL_OUT, Table.SWITCH_OUT_FUNCTION));
      case FUNCTION ->
          Optional.of(
              Lifetime.of(Table.SWITCH_IN_CLASSIFY, Table.SWITCH_OUT_FUNCTION)
                  .without(Table.ANNOUNCE, Table.DELIVER_BATCH));
      case MARKS -> life(Table.PHYSICAL_IN, Table.MIRROR_OUT);
      case OWNER -> life(Table.SWITCH_IN_NEIGHBOURS, Table.CONTROL, Table.SWITCH_IN_ANSWER);
      case OWNER_MAC ->
          life(Table.SWITCH_IN_NEIGHBOURS, Table.SWITCH_IN_ANSWER, Table.SWITCH_IN_ANSWER);
      case ROUTER_ZONE ->
          life(Table.ROUTER_IN_SERVICES, Table.ROUTER_IN_BACKEND, Table.ROUTER_IN_SERVICE_TRACK);
      case SERVICE ->
          Optional.of(
              Lifetime.of(Table.ROUTER_IN_SERVICES, Table.SWITCH_IN_HAIRPIN)
                  .certainFrom(Table.SWITCH_IN_TRANSLATE)
                  .without(Table.ROUTER_IN_NAT, Table.SWITCH_IN_STATELESS)
                  .without(Table.SWITCH_IN_REPLIES, Table.SWITCH_IN_QOS));
      case CLASS -> life(Table.SWITCH_IN_CLASSIFY, Table.SWITCH_OUT_QOS, Table.SWITCH_IN_STATELESS);
      case RULE -> life(Table.SWITCH_IN_CLASSIFY, Table.SWITCH_IN_SESSION, Table.SWITCH_IN_FILTER);
      case RULE_OUT ->
          Optional.of(
              Lifetime.of(Table.PHYSICAL_OUT, Table.SWITCH_OUT_SESSION)
                  .certainFrom(Table.SWITCH_OUT_FILTER, Table.SWITCH_OUT_UNTRACKED));
      case GATEWAY_LIST ->
          Optional.of(
              Lifetime.of(Table.TUNNEL_IN, Table.GATEWAY_LIST)
                  .without(Table.SWITCH_IN_CLASSIFY, Table.SWITCH_IN_ANSWER));
      case NAT_ZONE -> life(Table.ROUTER_IN_NAT, Table.GATEWAY_TRACK, Table.ROUTER_IN_TRACK);
      case LINK -> life(Table.OTHER_LINK, Table.TO_OTHER_LINK, Table.PROVEN_LINK);
      case TUNNEL_ID,
          TUNNEL_PORTS,
          TUNNEL_SRC_IPV4,
          TUNNEL_SRC_IPV6,
          TUNNEL_DST_IPV4,
          TUNNEL_DST_IPV6 ->
          life(Table.PHYSICAL_IN, Table.MIRROR_OUT, Table.PHYSICAL_IN);
      case MIRROR -> life(Table.MIRROR_SENT, Table.MIRROR_OUT, Table.MIRROR_FILTER);
      default -> field.scratch() ? Optional.of(borrowed(field)) : Optional.empty();
    };
  }

  /** Tables whose flows may use scratch space, or that packets pass while they need it. */
  private static Lifetime borrowed(Field scratch) {
    var life =
        switch (scratch) {
          case FORWARDING_MEMBER -> Lifetime.of(Table.SWITCH_IN_LOOKUP, Table.FORWARDING_LIVE);
          case GATEWAY_STATE -> Lifetime.of(Table.PHYSICAL_IN, Table.REPLACED);
          case FIRST_GATEWAY ->
              Lifetime.of(Table.GATEWAY_CHOICE, Table.UPLINK)
                  .without(Table.GATEWAY, Table.MULTICAST_RELAY);
          case ANNOUNCED_LIST -> Lifetime.of(Table.SWITCH_IN_ADMISSION, Table.GATEWAY_CLAIM);
          case ANNOUNCER -> Lifetime.of(Table.SWITCH_IN_ADMISSION, Table.RETURN);
          case SWAP_IPV4 ->
              Lifetime.of(Table.ROUTER_IN_OWN, Table.SWITCH_IN_NEIGHBOURS)
                  .without(Table.ROUTER_IN_ROUTING, Table.SWITCH_IN_HAIRPIN);
          case SWAP ->
              Lifetime.of(Table.ROUTER_IN_OWN, Table.SWITCH_OUT_PICKUP)
                  .without(Table.ROUTER_IN_ECMP, Table.SWITCH_IN_FRAGMENTED)
                  .without(Table.SWITCH_IN_QUESTIONS, Table.SWITCH_OUT_FRAGMENTED);
          case SAVED_INPORT ->
              Lifetime.of(Table.SWITCH_IN_ADMISSION, Table.SWITCH_OUT_PICKUP)
                  .without(Table.SWITCH_IN_QUESTIONS, Table.SWITCH_OUT_FRAGMENTED);
          case SERVICE_SOURCE, BACKEND ->
              Lifetime.of(Table.ROUTER_IN_SERVICES, Table.AFFINITY)
                  .without(Table.ROUTER_IN_NAT, Table.SWITCH_IN_STATELESS)
                  .without(Table.SWITCH_IN_TRANSLATE, Table.SWITCH_IN_QOS);
          case SERVICE_ADDRESS, SERVICE_PORT ->
              Lifetime.of(Table.SWITCH_IN_TRANSLATE, Table.SWITCH_IN_TRANSLATE);
          case NEIGHBOUR_KEY -> Lifetime.of(Table.NEIGHBOUR, Table.MOVED_NEIGHBOUR);
          case HAIRPIN_ADDRESS -> Lifetime.of(Table.SWITCH_IN_SERVICES, Table.SWITCH_IN_HAIRPIN);
          case POLICY_CHAIN -> Lifetime.of(Table.ROUTER_IN_POLICY, Table.ROUTER_IN_CHAIN_4);
          case AWAITED ->
              Lifetime.of(Table.PHYSICAL_IN, Table.ARRIVED)
                  .without(Table.TUNNEL_EXEMPT, Table.DELIVER_BATCH)
                  .without(Table.SWITCH_OUT_SENDER, Table.MIRROR_SENT);
          case HEARTBEAT -> Lifetime.of(Table.PRESENCE, Table.PRESENCE);
          default -> throw new IllegalArgumentException(scratch.name() + " has no lifetime");
        };
    return life.certainFrom(life.first());
  }

  private static Optional<Lifetime> life(Table first, Table last) {
    return Optional.of(Lifetime.of(first, last));
  }

  private static Optional<Lifetime> life(Table first, Table last, Table certain) {
    return Optional.of(Lifetime.of(first, last).certainFrom(certain));
  }

  private static Register of(Field field, Lifetime life) {
    return new Register(field.name(), field, own(field), life);
  }

  /** The bits that a field has of its register. */
  private static Bits own(Field field) {
    return switch (field) {
      case MTU, FUNCTION -> Bits.ones(Short.SIZE);
      case MARKS -> Bits.ones(Short.SIZE).shiftLeft(Short.SIZE);
      default -> field.all();
    };
  }

  /** The one register of a field, which may have only some of its bits. */
  public static Register of(Field field) {
    return Iterables.getOnlyElement(in(field));
  }

  public static Register of(Flag flag) {
    return new Register(flag.name(), flag.field(), flag.bit(), flag.lifetime());
  }

  /**
   * The registers that a field consists of; none if it is a header. Those of scratch space are its
   * lender's, because writing one overwrites the other.
   */
  public static List<Register> in(Field field) {
    return ALL.get(field.storage());
  }

  /** All registers except scratch space. */
  public static List<Register> all() {
    return ALL.values().stream().flatMap(List::stream).toList();
  }

  /** The scratch space, with the tables in which it is used. */
  static List<Register> scratch() {
    return List.copyOf(SCRATCH.values());
  }

  static Register scratch(Field field) {
    return SCRATCH.get(field);
  }

  /** The bits of a field that are no flags. */
  public static Bits besideFlags(Field field) {
    return BESIDE_FLAGS.get(field);
  }

  /** Whether it is a {@link Flag}. */
  public boolean flag() {
    return !bits.overlaps(besideFlags(field));
  }

  /** The position of its lowest bit. */
  int offset() {
    return Long.numberOfTrailingZeros(bits.low());
  }

  /** In bits. */
  int width() {
    return Long.bitCount(bits.low()) + Long.bitCount(bits.high());
  }

  public boolean overlaps(Bits some) {
    return bits.overlaps(some);
  }

  /** Whether writing one changes the other in the switch. */
  public boolean shares(Register other) {
    return field.header() == other.field.header()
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

  /**
   * Pairs that share storage although one could be read where the other was written. Scratch space
   * may overlap its lender and the lender's other scratch space.
   */
  static List<String> conflicts(Collection<Register> registers) {
    var all = List.copyOf(registers);
    var conflicts = new ArrayList<String>();
    for (int i = 0; i < all.size(); i++) {
      for (var other : all.subList(i + 1, all.size())) {
        if (all.get(i).shares(other) && !all.get(i).apart(other) && !all.get(i).lends(other)) {
          conflicts.add(all.get(i) + " and " + other);
        }
      }
    }
    return conflicts;
  }

  private boolean lends(Register other) {
    return field != other.field && field.storage() == other.field.storage();
  }

  private boolean apart(Register other) {
    if (flag() && other.flag()) {
      // Flows clear a shared flag at the end of its lifetime.
      return Table.all().stream().filter(lifetime::includes).noneMatch(other.lifetime::includes);
    }
    return before(other) || other.before(this) || inGapsOf(other) || other.inGapsOf(this);
  }

  /**
   * All its tables are in gaps of the other's lifetime. Flows there write it before they read it.
   */
  private boolean inGapsOf(Register other) {
    return Table.all().stream()
        .filter(lifetime::includes)
        .allMatch(table -> other.lifetime.gaps().stream().anyMatch(gap -> gap.includes(table)));
  }

  /** Its lifetime ends first, and no flow of the later one counts on a register that is 0. */
  private boolean before(Register later) {
    var begin = later.lifetime.first();
    return lifetime.last().compareTo(begin) < 0
        && Table.all().stream()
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
