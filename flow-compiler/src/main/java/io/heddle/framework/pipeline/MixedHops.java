package io.heddle.framework.pipeline;

import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.AddressActions;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Match;
import io.heddle.model.net.Address;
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
  public record Place(UUID logicalSwitch, Optional<Address> ip) {}

  /** The next hops for packets of the other version; see {@link #pairs}. */
  public static final Relation<Place, Address> ALL = Relation.union("MIXED_HOPS");

  private MixedHops() {}

  /** The pairs that one next hop contributes to {@link #ALL}. */
  public static Stream<Pair<Place, Address>> pairs(UUID logicalSwitch, Address nexthop) {
    // The value for any address is constant, so only the first and last next hop wake its readers.
    return Stream.of(
        new Pair<>(new Place(logicalSwitch, Optional.of(nexthop)), nexthop),
        new Pair<>(new Place(logicalSwitch, Optional.empty()), none(Family.IPV4)));
  }

  /** The value of a next hop register that stands for no address of this version. */
  public static Address none(Family family) {
    return family.address(Bits.ones(family.width()));
  }

  /** Restricts a match to packets that have no next hop of either version. */
  public static Match withoutAny(Match others) {
    var match = others;
    for (var family : Family.values()) {
      match = match.and(family.nexthop(), Bits.of(none(family)));
    }
    return match;
  }

  /** Actions that set the next hop of packets of the given version. */
  public static List<Action> set(Address nexthop, Family packets) {
    var actions = new ArrayList<>(AddressActions.nexthop(nexthop));
    if (packets != Family.of(nexthop)) {
      actions.addAll(AddressActions.nexthop(none(packets)));
    }
    return actions;
  }

  /** Restricts a match to packets of one version whose next hop has the other. */
  public static Match of(Family packets, Match others) {
    return others.andIp(packets.nexthop(), none(packets));
  }

  /** Restricts a match to packets of one version with this next hop. */
  public static Match to(Address nexthop, Family packets, Match others) {
    var field = Family.of(nexthop).nexthop();
    return packets == Family.of(nexthop)
        ? others.andIp(field, nexthop)
        : of(packets, others).and(field, Bits.of(nexthop));
  }

  /** The matches for all packets whose next hop is an address in a switch. */
  public static List<Match> to(Address nexthop, UUID logicalSwitch, Match others, Reads network) {
    var same = to(nexthop, Family.of(nexthop), others);
    return !anyIn(logicalSwitch, network)
            || network.related(ALL, new Place(logicalSwitch, Optional.of(nexthop))).isEmpty()
        ? List.of(same)
        : List.of(same, to(nexthop, Family.of(nexthop).other(), others));
  }

  /** Whether a switch has such a next hop. */
  public static boolean anyIn(UUID logicalSwitch, Reads network) {
    return !network.related(ALL, new Place(logicalSwitch, Optional.empty())).isEmpty();
  }
}
