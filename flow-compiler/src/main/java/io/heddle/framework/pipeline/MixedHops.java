package io.heddle.framework.pipeline;

import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.IpAddress;
import io.heddle.framework.flow.IpAddress.Family;
import io.heddle.framework.flow.Match;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Next hops of the other IP version than their packets (RFC 8950). The next hop register of the
 * packet's own version then contains {@link #none}, and the other register contains the address. So
 * a later route or policy replaces such a next hop like any other.
 */
public final class MixedHops {
  /** An address in a switch, or without one any address there. */
  public record Place(UUID logicalSwitch, Optional<IpAddress> ip) {}

  /** The next hops for packets of the other version; see {@link #pairs}. */
  public static final Relation<Place, IpAddress> ALL = Relation.union("MIXED_HOPS");

  private MixedHops() {}

  /** The pairs that one next hop contributes to {@link #ALL}. */
  public static Stream<Pair<Place, IpAddress>> pairs(UUID logicalSwitch, IpAddress nexthop) {
    // The value for any address is constant, so only the first and last next hop wake its readers.
    return Stream.of(
        new Pair<>(new Place(logicalSwitch, Optional.of(nexthop)), nexthop),
        new Pair<>(new Place(logicalSwitch, Optional.empty()), none(Family.IPV4)));
  }

  /** The value of a next hop register that stands for no address of this version. */
  public static IpAddress none(Family family) {
    return new IpAddress(family, Bits.ones(family.width()));
  }

  /** Restricts a match to packets that have no next hop of either version. */
  public static Match withoutAny(Match others) {
    var match = others;
    for (var family : Family.values()) {
      match = match.and(family.nexthop(), none(family).bits());
    }
    return match;
  }

  /** Actions that set the next hop of packets of the given version. */
  public static List<Action> set(IpAddress nexthop, Family packets) {
    var actions = new ArrayList<>(nexthop.asNexthop());
    if (packets != nexthop.family()) {
      actions.addAll(none(packets).asNexthop());
    }
    return actions;
  }

  /** Restricts a match to packets of one version whose next hop has the other. */
  public static Match of(Family packets, Match others) {
    return none(packets).in(packets.nexthop(), others);
  }

  /** Restricts a match to packets of one version with this next hop. */
  public static Match to(IpAddress nexthop, Family packets, Match others) {
    var field = nexthop.family().nexthop();
    return packets == nexthop.family()
        ? nexthop.in(field, others)
        : of(packets, others).and(field, nexthop.bits());
  }

  /** The matches for all packets whose next hop is an address in a switch. */
  public static List<Match> to(IpAddress nexthop, UUID logicalSwitch, Match others, Reads network) {
    var same = to(nexthop, nexthop.family(), others);
    return !anyIn(logicalSwitch, network)
            || network.related(ALL, new Place(logicalSwitch, Optional.of(nexthop))).isEmpty()
        ? List.of(same)
        : List.of(same, to(nexthop, nexthop.family().other(), others));
  }

  /** Whether a switch has such a next hop. */
  public static boolean anyIn(UUID logicalSwitch, Reads network) {
    return !network.related(ALL, new Place(logicalSwitch, Optional.empty())).isEmpty();
  }
}
