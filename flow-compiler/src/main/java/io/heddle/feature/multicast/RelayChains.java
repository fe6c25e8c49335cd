package io.heddle.feature.multicast;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.multicast.Relays.Side;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * The routers that forward a packet again which another router has copied into their switch. Two
 * routers do that for each other only if this switch is their only connection, so no packet returns
 * to a router that it has passed.
 */
final class RelayChains {
  private RelayChains() {}

  /** The links into the routers that get the packets which leave by a link. */
  static List<Side> after(Side side, Reads network) {
    var in = side.logicalSwitch();
    if (side.physical() || !isShared(in, network) || isTooLarge(side.router(), network)) {
      return List.of();
    }
    var sides = network.related(Relays.OF_SWITCH, in);
    var connected = routers(side.router(), Set.of(in), network);
    return sides.stream()
        .filter(next -> !connected.contains(next.router()))
        // A router with two ports here would copy the packet back.
        .filter(
            next -> sides.stream().filter(one -> one.router().equals(next.router())).count() == 1)
        .sorted(Side.ORDER)
        .toList();
  }

  /** Whether a router is connected with too many others for chains. */
  static boolean isTooLarge(UUID router, Reads network) {
    return network.ask(new Connected(router)).size() > MulticastLimits.CHAINED_ROUTERS;
  }

  /** The number of links of all routers that a packet of this router may pass. */
  record Width(UUID router) implements Query<Integer> {
    @Override
    public Integer answer(Reads network) {
      var routers =
          isTooLarge(router, network) ? Set.of(router) : network.ask(new Connected(router));
      return routers.stream().mapToInt(one -> network.related(Relays.OF_ROUTER, one).size()).sum();
    }
  }

  private record Connected(UUID router) implements Query<Set<UUID>> {
    @Override
    public Set<UUID> answer(Reads network) {
      return routers(router, Set.of(), network);
    }
  }

  private static boolean isShared(UUID logicalSwitch, Reads network) {
    return network.related(Relays.OF_SWITCH, logicalSwitch).size() > 1;
  }

  /**
   * The routers that switches without a physical network connect with one; incomplete beyond the
   * limit.
   */
  private static Set<UUID> routers(UUID first, Set<UUID> avoided, Reads network) {
    var found = new HashSet<>(Set.of(first));
    var switches = new HashSet<>(avoided);
    var pending = new ArrayDeque<>(found);
    while (!pending.isEmpty() && found.size() <= MulticastLimits.CHAINED_ROUTERS) {
      for (var side : network.related(Relays.OF_ROUTER, pending.remove())) {
        if (!side.physical() && switches.add(side.logicalSwitch())) {
          network.related(Relays.OF_SWITCH, side.logicalSwitch()).stream()
              .map(Side::router)
              .filter(found::add)
              .forEach(pending::add);
        }
      }
    }
    return Set.copyOf(found);
  }
}
