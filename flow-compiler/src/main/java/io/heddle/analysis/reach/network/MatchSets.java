package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.analysis.reach.sets.PacketSpace;
import io.heddle.analysis.reach.sets.PacketSpace.Masked;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.expression.Expression.Compare;
import io.heddle.framework.expression.Member;
import io.heddle.framework.expression.Relation;
import io.heddle.framework.expression.Symbol;
import io.heddle.framework.expression.Value;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.rule.AddressSets;
import io.heddle.framework.rule.WrittenMatch;
import io.heddle.model.net.PortAddresses;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Converts match expressions to sets. A condition on a field that sets do not have, such as the
 * TTL, may be true or false for each frame.
 */
public final class MatchSets {
  private static final Bits GROUP = Bits.of(PortAddresses.GROUP);

  /** Takes the values of fields that are no variables, so that they can be tested. */
  private static final HeaderField SCRATCH = HeaderField.DESTINATION_PORT;

  private static final int ARP = 0x0806;
  private static final Masked RESET = new Masked(Bits.of(4), Bits.of(4));

  private final Reads network;
  private final PacketSpace space;
  private final Direction direction;
  private final Function<Compare, Optional<Boolean>> ports;

  /**
   * @param ports whether the frames' port is among the values of a comparison; empty if unknown
   */
  MatchSets(Reads network, Direction direction, Function<Compare, Optional<Boolean>> ports) {
    this.network = network;
    this.space = Packets.space(network);
    this.direction = direction;
    this.ports = ports;
  }

  /** For expressions about packets at any port. */
  public static MatchSets anywhere(Reads network) {
    return new MatchSets(network, Direction.ANY, compare -> Optional.empty());
  }

  /** Why a match is not valid, or names a set or group that is missing or incomplete. */
  public static Optional<String> fault(String match, Reads network) {
    var written = WrittenMatch.of(match, Optional.empty(), network).expression();
    return Expression.fault(match)
        .or(() -> Optional.of("it contains a variable").filter(any -> written.isEmpty()))
        .or(
            () ->
                written
                    .orElseThrow()
                    .comparisons()
                    .flatMap(compare -> compare.values().stream())
                    .filter(value -> !exists(value, network))
                    .map(value -> value + " does not exist or has invalid addresses")
                    .findFirst());
  }

  private static boolean exists(Value value, Reads network) {
    if (value instanceof Value.AddressSet set) {
      return AddressSets.named(set.name(), network).isPresent()
          && !AddressSets.incomplete(set.name(), network);
    }
    return !(value instanceof Value.PortGroup group)
        || !network.index(PortGroup.class, "name", group.name()).isEmpty();
  }

  public Estimate of(Expression expression) {
    return of(expression, false, false);
  }

  /**
   * @param defined whether the expression defines a symbol. Elsewhere a negated comparison still
   *     requires its field, as in the compiler
   */
  private Estimate of(Expression expression, boolean negated, boolean defined) {
    if (expression instanceof Expression.Constant constant) {
      return constant(constant.value() != negated);
    } else if (expression instanceof Expression.Not not) {
      return of(not.operand(), !negated, defined);
    } else if (expression instanceof Expression.All all) {
      return combined(all.parts(), negated, !negated, defined);
    } else if (expression instanceof Expression.Any any) {
      return combined(any.parts(), negated, negated, defined);
    } else if (expression instanceof Compare compare) {
      return compared(compare, negated, defined);
    }
    return unknown();
  }

  private Estimate combined(List<Expression> parts, boolean negated, boolean and, boolean defined) {
    if (!and) {
      return Estimate.union(parts.stream().map(part -> of(part, negated, defined)).toList(), space);
    }
    var result = constant(true);
    for (int i = 0; i < parts.size() && !result.possible().isEmpty(); i++) {
      result = result.and(of(parts.get(i), negated, defined));
    }
    return result;
  }

  private Estimate compared(Compare compare, boolean negated, boolean defined) {
    if (compare.symbol() instanceof Symbol.Predicate predicate) {
      var bits = values(compare, SCRATCH, SCRATCH.width());
      var result = constant(false);
      for (int bit = 0; bit <= 1; bit++) {
        if (bits.possible().overlaps(space.number(SCRATCH, bit)) != negated) {
          result = result.or(network.ask(new Defined(predicate, bit == 0, direction)));
        }
      }
      return bits.sure().equals(bits.possible()) ? result : unknown();
    }
    if (compare.symbol() instanceof Symbol.Numeric numeric) {
      var values = field(compare, numeric.field());
      var both = prerequisite(numeric, false).and(negated ? values.not() : values);
      return negated && defined ? both.or(prerequisite(numeric, true)) : both;
    }
    boolean equal = (compare.relation() == Relation.EQUAL) != negated;
    return ports.apply(compare).map(among -> constant(among == equal)).orElseGet(this::unknown);
  }

  private Estimate prerequisite(Symbol.Numeric numeric, boolean negated) {
    return of(numeric.prerequisite(), negated, true);
  }

  private record Defined(Symbol.Predicate predicate, boolean negated, Direction direction)
      implements Query<Estimate> {
    @Override
    public Estimate answer(Reads network) {
      return new MatchSets(network, direction, compare -> Optional.empty())
          .of(predicate.meaning(), negated, true);
    }
  }

  /** The frames for which a comparison is true, if they have its field. */
  private Estimate field(Compare compare, Field field) {
    if (direction.isArp()) {
      return ofArp(compare, field);
    }
    return switch (field) {
      case IPV4_SRC, IPV6_SRC -> values(compare, direction.source(), field.width());
      case IPV4_DST, IPV6_DST -> values(compare, direction.destination(), field.width());
      case TCP_SRC, UDP_SRC, SCTP_SRC -> values(compare, direction.sourcePort(), field.width());
      case TCP_DST, UDP_DST, SCTP_DST ->
          values(compare, direction.destinationPort(), field.width());
      case IP_PROTO -> values(compare, HeaderField.PROTOCOL, field.width());
      case ICMPV4_TYPE -> icmpType(compare, 0);
      case ICMPV6_TYPE -> icmpType(compare, Packets.ECHO_IPV6 + 1);
      case ICMPV4_CODE, ICMPV6_CODE -> values(compare, HeaderField.SOURCE_PORT, Short.SIZE);
      case TCP_FLAGS -> direction == Direction.REQUEST ? openingFlags(compare) : unknown();
      case ETH_TYPE -> types(compare);
      case ETH_DST -> macs(compare);
      default -> unknown();
    };
  }

  /** The only replies are those to pings. */
  private Estimate icmpType(Compare compare, int reply) {
    var types = values(compare, HeaderField.DESTINATION_PORT, Short.SIZE);
    return direction == Direction.REPLY ? at(types, reply) : types;
  }

  private Estimate openingFlags(Compare compare) {
    var flags = values(compare, SCRATCH, SCRATCH.width());
    var resets = space.anyOf(SCRATCH, SCRATCH.width(), List.of(RESET));
    return new Estimate(
        flags.sure().or(resets).withEach(SCRATCH),
        flags.possible().minus(resets).withSome(SCRATCH));
  }

  private Estimate ofArp(Compare compare, Field field) {
    boolean request = direction == Direction.ARP_REQUEST;
    return switch (field) {
      case ETH_TYPE -> at(values(compare, SCRATCH, SCRATCH.width()), ARP);
      case ARP_OP -> at(values(compare, SCRATCH, SCRATCH.width()), request ? 1 : 2);
      case ETH_DST -> arpReceivers(compare, request);
      default -> unknown();
    };
  }

  /** A request is a broadcast, and a reply is for one MAC address. */
  private Estimate arpReceivers(Compare compare, boolean request) {
    var field = HeaderField.DESTINATION;
    int width = Field.ETH_DST.width();
    var macs =
        request ? new Masked(Bits.ones(width), Bits.ones(width)) : new Masked(Bits.ZERO, GROUP);
    return among(values(compare, field, width), space.anyOf(field, width, List.of(macs)));
  }

  /** Whether a condition is true for an unknown one of some frames. */
  private Estimate among(Estimate condition, PacketSet frames) {
    return new Estimate(
        constant(frames.within(condition.sure())).sure(),
        constant(frames.overlaps(condition.possible())).sure());
  }

  /** The value of a condition on {@link #SCRATCH} for one number. */
  private Estimate at(Estimate condition, int number) {
    var value = space.number(SCRATCH, number);
    return new Estimate(
        condition.sure().after(SCRATCH, value), condition.possible().after(SCRATCH, value));
  }

  private Estimate types(Compare compare) {
    var types = values(compare, SCRATCH, SCRATCH.width());
    var ip = space.number(SCRATCH, 0x0800).or(space.number(SCRATCH, 0x86dd));
    var others =
        new Estimate(
            types.sure().or(ip).withEach(SCRATCH), types.possible().minus(ip).withSome(SCRATCH));
    return at(types, 0x0800)
        .and(space.of(Family.IPV4))
        .or(at(types, 0x86dd).and(space.of(Family.IPV6)))
        .or(others.and(space.ip().not()));
  }

  /** Sets know only whether a frame is for a group. */
  private Estimate macs(Compare compare) {
    if (compare.relation().orders()) {
      return unknown();
    }
    boolean exact = true;
    for (var value : compare.values()) {
      if (!(value instanceof Value.Number number)) {
        return unknown();
      }
      var masked = masked(number.bits(), number.mask(), low(compare), compare.width());
      if (!masked.value().overlaps(GROUP)) {
        return unknown();
      }
      exact &= masked.mask().equals(GROUP);
    }
    var equal =
        exact && !compare.values().isEmpty()
            ? Estimate.exactly(space.toGroups())
            : Estimate.atMost(space.toGroups());
    return compare.relation() == Relation.EQUAL ? equal : equal.not();
  }

  /**
   * @param width the bits that the field has
   */
  private Estimate values(Compare compare, HeaderField field, int width) {
    int low = low(compare);
    var listed = new ArrayList<Masked>();
    var parts = new ArrayList<PacketSet>();
    for (var value : compare.values()) {
      if (value instanceof Value.Number number) {
        listed.add(masked(number.bits(), number.mask(), low, compare.width()));
      } else if (value instanceof Value.AddressSet set) {
        var members = network.ask(new Members(set.name(), field, width, low, compare.width()));
        if (members.isEmpty()) {
          return unknown();
        }
        parts.add(members.get());
      } else {
        return unknown();
      }
    }
    parts.add(space.anyOf(field, width, listed));
    var equal = space.union(parts);
    if (!compare.relation().orders()) {
      return Estimate.exactly(compare.relation() == Relation.EQUAL ? equal : equal.not());
    }
    var number = ((Value.Number) compare.values().get(0)).bits();
    var atLeast = space.atLeast(field, width, low, compare.width(), number);
    return Estimate.exactly(
        switch (compare.relation()) {
          case AT_LEAST -> atLeast;
          case LESS -> atLeast.not();
          case MORE -> atLeast.minus(equal);
          default -> atLeast.not().or(equal);
        });
  }

  /**
   * The frames in which some bits of a field are a member of an address set; empty if the set does
   * not exist, or may get any address from DNS.
   */
  private record Members(String set, HeaderField field, int width, int low, int bits)
      implements Query<Optional<PacketSet>> {
    @Override
    public Optional<PacketSet> answer(Reads network) {
      if (AddressSets.followsDns(set, network)) {
        return Optional.empty();
      }
      return AddressSets.members(set, network)
          .map(
              all ->
                  all.stream()
                      .filter(this::fits)
                      .map(member -> masked(member.bits(), member.mask(), low, bits))
                      .toList())
          .map(values -> Packets.space(network).anyOf(field, width, values));
    }

    private boolean fits(Member member) {
      return member.address() ? member.width() == bits : member.width() <= bits;
    }
  }

  private static Masked masked(Bits bits, Optional<Bits> mask, int low, int width) {
    return new Masked(bits.shiftLeft(low), mask.orElse(Bits.ones(width)).shiftLeft(low));
  }

  private static int low(Compare compare) {
    return compare.low() + (compare.symbol() instanceof Symbol.Numeric n ? n.low() : 0);
  }

  private Estimate constant(boolean value) {
    return Estimate.exactly(value ? space.all() : space.none());
  }

  private Estimate unknown() {
    return Estimate.atMost(space.all());
  }
}
