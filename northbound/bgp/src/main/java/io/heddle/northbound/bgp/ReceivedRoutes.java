package io.heddle.northbound.bgp;

import io.heddle.model.bgp.Destination;
import io.heddle.model.bgp.Nlri;
import io.heddle.northbound.bgp.wire.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Routes of all peers. One thread changes them, and any thread may read them. */
public final class ReceivedRoutes {
  /**
   * One route.
   *
   * @param peer the UUID of the {@code BgpPeer}
   */
  public record Received(UUID peer, int pathId, Nlri nlri, Path path) {}

  /** Called on the thread that changes the routes, and must return quickly. */
  public interface Listener {
    /** The routes of these destinations have changed. */
    void changed(Set<Destination> destinations);

    /** {@link #isComplete} has become true. */
    void completed();
  }

  private final Map<Destination, List<Received>> routes = new ConcurrentHashMap<>();
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private volatile boolean complete;

  // Only for the thread that changes the routes.
  private Set<Destination> changed = new HashSet<>();

  public void listen(Listener listener) {
    listeners.add(listener);
  }

  /**
   * Whether each peer has sent all its routes since the member started, or has had its time for
   * that, and these routes are here. Otherwise a route that is missing here may still exist, so its
   * row must stay.
   */
  public boolean isComplete() {
    return complete;
  }

  /** A view that follows changes. */
  public Set<Destination> destinations() {
    return Collections.unmodifiableSet(routes.keySet());
  }

  public List<Received> of(Destination destination) {
    return routes.getOrDefault(destination, List.of());
  }

  /** The routes that are preferred to all others and equal among themselves. */
  public static List<Received> best(List<Received> routes) {
    var best = routes.stream().map(Received::path).min(Path.PREFERRED);
    return routes.stream()
        .filter(route -> Path.PREFERRED.compare(route.path(), best.get()) == 0)
        .toList();
  }

  /** Adds a route, or replaces that of the same peer with the same path identifier. */
  void put(Destination destination, Received route) {
    var all = without(destination, route.peer(), route.pathId());
    all.add(route);
    if (!of(destination).contains(route)) {
      routes.put(destination, List.copyOf(all));
      changed.add(destination);
    }
  }

  void remove(Destination destination, UUID peer, int pathId) {
    var rest = without(destination, peer, pathId);
    routes.compute(destination, (same, old) -> rest.isEmpty() ? null : List.copyOf(rest));
    changed.add(destination);
  }

  /** Replaces all routes of a destination. Their order has no meaning. */
  void replace(Destination destination, List<Received> now) {
    var before = of(destination);
    if (before.size() != now.size() || !before.containsAll(now)) {
      routes.compute(destination, (same, old) -> now.isEmpty() ? null : List.copyOf(now));
      changed.add(destination);
    }
  }

  /** Reports the changes since the last call. */
  void publish() {
    if (!changed.isEmpty()) {
      var these = changed;
      changed = new HashSet<>();
      listeners.forEach(listener -> listener.changed(these));
    }
  }

  void complete() {
    if (!complete) {
      complete = true;
      listeners.forEach(Listener::completed);
    }
  }

  /** Undoes {@link #complete}. Call it before routes are removed that may still exist. */
  void suspend() {
    complete = false;
  }

  private List<Received> without(Destination destination, UUID peer, int pathId) {
    var rest = new ArrayList<>(of(destination));
    rest.removeIf(route -> route.pathId() == pathId && route.peer().equals(peer));
    return rest;
  }
}
