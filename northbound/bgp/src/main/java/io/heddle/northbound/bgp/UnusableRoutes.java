package io.heddle.northbound.bgp;

import io.heddle.model.bgp.AddressFamily;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.bgp.Nlri;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.bgp.ReceivedRoutes.Received;
import io.heddle.v1.BgpPeer;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BinaryOperator;

/**
 * Finds the peers whose default route, or all of whose routes, have next hops that no router
 * reaches. Other routes without a user are usual, because a route reflector sends those of all
 * networks.
 */
final class UnusableRoutes {
  /**
   * The routes that are reported together.
   *
   * @param defaults whether they are the default routes of the family, or all its routes
   */
  private record Group(UUID peer, AddressFamily family, boolean defaults) {}

  private record Example(Prefix network, Address nextHop, String vrf) {}

  private record Hop(String vrf, Address address) {}

  private final Snapshot snapshot;
  private final Collection<LearningRouter> routers;
  private final Map<Hop, Boolean> reached = new HashMap<>();
  private final Map<Group, Example> unusable = new HashMap<>();
  private final Set<Group> usable = new HashSet<>();

  private UnusableRoutes(Snapshot snapshot, Collection<LearningRouter> routers) {
    this.snapshot = snapshot;
    this.routers = routers;
  }

  /** Reads all routes. */
  static List<Problem> find(
      ReceivedRoutes received,
      Announcements own,
      Collection<LearningRouter> routers,
      Snapshot snapshot) {
    var search = new UnusableRoutes(snapshot, routers);
    for (var destination : received.destinations()) {
      if (destination.key() instanceof Nlri.Unicast unicast && own.of(destination).isEmpty()) {
        received.of(destination).forEach(route -> search.add(destination.vrf(), unicast, route));
      }
    }
    return search.problems();
  }

  private void add(String vrf, Nlri.Unicast to, Received route) {
    var hop = new Hop(vrf, route.path().attributes().nextHop());
    boolean used = reached.computeIfAbsent(hop, this::isReached);
    var groups = to.network().length() == 0 ? List.of(true, false) : List.of(false);
    for (boolean defaults : groups) {
      var group = new Group(route.peer(), to.family(), defaults);
      if (used) {
        usable.add(group);
      } else {
        unusable.merge(
            group,
            new Example(to.network(), hop.address(), vrf),
            BinaryOperator.minBy(Comparator.comparing(Example::network)));
      }
    }
  }

  private boolean isReached(Hop hop) {
    return routers.stream()
        .anyMatch(
            router -> router.vrf().equals(hop.vrf()) && router.towards(hop.address()).isPresent());
  }

  private List<Problem> problems() {
    unusable.keySet().removeAll(usable);
    return unusable.entrySet().stream()
        .flatMap(entry -> problem(entry.getKey().peer(), entry.getValue()).stream())
        .distinct()
        .toList();
  }

  /** Empty if no router could have a use for such a route. */
  private Optional<Problem> problem(UUID peer, Example example) {
    int bits = example.network().network().bits();
    var concerned =
        routers.stream()
            .filter(router -> router.vrf().equals(example.vrf()))
            .filter(router -> router.own().stream().anyMatch(address -> address.bits() == bits))
            .toList();
    boolean isDefault = example.network().length() == 0;
    var impact =
        isDefault && concerned.stream().anyMatch(router -> !hasDefault(router, example.network()))
            ? Impact.FAILURE
            : Impact.NOTICE;
    var message =
        "no router can use %s %s: the next hop %s is in no network where a router learns routes; let the peer send its address in the provider network as next hop, or deny such routes in learn_filter"
            .formatted(
                isDefault ? "its route to" : "any of its routes, such as",
                example.network(),
                example.nextHop());
    return snapshot
        .row(BgpPeer.class, peer)
        .filter(row -> !concerned.isEmpty())
        .map(row -> new Problem("BgpPeer", row.name(), message, impact, Optional.of(peer)));
  }

  private boolean hasDefault(LearningRouter router, Prefix network) {
    return new LearnedRows(snapshot).row(router.uuid(), network).isPresent()
        || router.staticDefaults().contains(network);
  }
}
