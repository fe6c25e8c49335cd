package io.heddle.model.bgp;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** All routes that the rows ask for. The compiler writes them, and the speaker reads them. */
public final class Announcements {
  /** The changes of one run of the compiler. */
  public static final class Changes {
    private final List<Announcement> removed = new ArrayList<>(0);
    private final List<Announcement> added = new ArrayList<>(0);

    /** Notes that one source of routes has others now. */
    public void replace(List<Announcement> before, List<Announcement> after) {
      var kept = new HashSet<>(before);
      kept.retainAll(new HashSet<>(after));
      before.stream().distinct().filter(one -> !kept.contains(one)).forEach(removed::add);
      after.stream().distinct().filter(one -> !kept.contains(one)).forEach(added::add);
    }
  }

  /** An announcement is listed once for each source that has it. */
  private final Map<Destination, List<Announcement>> routes = new ConcurrentHashMap<>();

  private volatile long revision = -1;
  private volatile Consumer<Set<Destination>> listener = changed -> {};

  /**
   * Calls the listener after each run of the compiler, with the destinations whose routes may have
   * changed. The listener must return quickly.
   */
  public void listen(Consumer<Set<Destination>> now) {
    listener = now;
  }

  /** The revision that the routes belong to; negative before the compiler's first run. */
  public long revision() {
    return revision;
  }

  /** May contain duplicates. */
  public List<Announcement> of(Destination destination) {
    return routes.getOrDefault(destination, List.of());
  }

  /** A view that follows changes. */
  public Set<Destination> destinations() {
    return Collections.unmodifiableSet(routes.keySet());
  }

  /** Applies changes. Readers see the routes of a destination change in one step. */
  public synchronized void change(Changes changes, long now) {
    var next = new HashMap<Destination, List<Announcement>>();
    Function<Destination, List<Announcement>> copy = to -> new ArrayList<>(of(to));
    changes.removed.forEach(one -> next.computeIfAbsent(one.destination(), copy).remove(one));
    changes.added.forEach(one -> next.computeIfAbsent(one.destination(), copy).add(one));
    publish(next, now);
  }

  /**
   * Replaces all routes.
   *
   * @param all each announcement once for each source that has it
   */
  public synchronized void replace(List<Announcement> all, long now) {
    var next = new HashMap<Destination, List<Announcement>>();
    routes.keySet().forEach(to -> next.put(to, new ArrayList<>(1)));
    all.forEach(one -> next.computeIfAbsent(one.destination(), to -> new ArrayList<>(1)).add(one));
    publish(next, now);
  }

  private void publish(Map<Destination, List<Announcement>> next, long now) {
    next.forEach(
        (to, list) -> routes.compute(to, (same, old) -> list.isEmpty() ? null : List.copyOf(list)));
    revision = now;
    listener.accept(next.keySet());
  }
}
