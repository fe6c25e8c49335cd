package io.heddle.northbound.bgp;

import io.heddle.model.bgp.Destination;
import io.heddle.model.bgp.Nlri;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.Row;
import io.heddle.v1.LearnedRoute;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The routes that the {@link RouteLearner} has yet to compare with their rows. Routers and
 * destinations are paired one destination at a time, so the queue grows with their sum, not with
 * their product.
 */
final class RouteQueue {
  /** A network in one router. */
  record Route(UUID router, Prefix subnet) {
    static Route of(Row row) {
      var route = row.as(LearnedRoute.class);
      return new Route(
          UUID.fromString(route.getLogicalRouter()),
          Prefix.parseNetwork(route.getIpPrefix()).orElseThrow());
    }
  }

  private final ReceivedRoutes received;
  private final Set<Route> routes = new LinkedHashSet<>();

  // Changed destinations: those of the next round, and the rest of this one.
  private final Set<Destination> changed = new HashSet<>();
  private final Deque<Destination> changes = new ArrayDeque<>();

  // Routers that need all destinations: those of the next sweep, and those of this one.
  private final Map<UUID, LearningRouter> waiting = new HashMap<>();
  private List<LearningRouter> swept = List.of();
  private final Deque<Destination> sweep = new ArrayDeque<>();

  RouteQueue(ReceivedRoutes received) {
    this.received = received;
  }

  boolean isEmpty() {
    return waiting.isEmpty()
        && Stream.of(routes, changed, changes, sweep).allMatch(Collection::isEmpty);
  }

  void clear() {
    Stream.of(routes, changed, changes, waiting.keySet(), sweep).forEach(Collection::clear);
    swept = List.of();
  }

  void add(Route route) {
    routes.add(route);
  }

  /** Adds a destination for all routers. */
  void add(Destination destination) {
    changed.add(destination);
  }

  /** Adds all received destinations for a router. */
  void add(LearningRouter router) {
    waiting.put(router.uuid(), router);
  }

  /**
   * Removes and returns the next route, or only prepares some. Changes and the sweep take turns.
   *
   * @param routers all routers that learn
   */
  Optional<Route> take(Collection<LearningRouter> routers) {
    if (!routes.isEmpty()) {
      var first = routes.iterator().next();
      routes.remove(first);
      return Optional.of(first);
    }
    if (changes.isEmpty() && !changed.isEmpty()) {
      changes.addAll(shortestFirst(changed));
      changed.clear();
    }
    if (sweep.isEmpty() && !waiting.isEmpty()) {
      sweep.addAll(shortestFirst(received.destinations()));
      swept = List.copyOf(waiting.values());
      waiting.clear();
    }
    pairFirst(changes, routers);
    pairFirst(sweep, swept);
    return Optional.empty();
  }

  /** Whether routers can learn the destination. */
  static boolean isUnicast(Destination destination) {
    return destination.key() instanceof Nlri.Unicast unicast
        && !unicast.network().isLinkLocal()
        && !unicast.network().isMulticast();
  }

  /** A default route must not wait for a full table, or be left out because of it. */
  private static List<Destination> shortestFirst(Set<Destination> destinations) {
    return destinations.stream()
        .filter(RouteQueue::isUnicast)
        .sorted(Comparator.comparingInt(to -> to.key().subnet().orElseThrow().length()))
        .toList();
  }

  private void pairFirst(Deque<Destination> destinations, Collection<LearningRouter> routers) {
    if (!destinations.isEmpty()) {
      var to = destinations.remove();
      routers.stream()
          .filter(router -> router.vrf().equals(to.vrf()))
          .forEach(router -> add(new Route(router.uuid(), to.key().subnet().orElseThrow())));
    }
  }
}
