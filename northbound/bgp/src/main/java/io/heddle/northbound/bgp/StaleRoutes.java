package io.heddle.northbound.bgp;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.heddle.model.bgp.AddressFamily;
import io.heddle.northbound.bgp.Connection.Agreement;
import io.heddle.northbound.bgp.wire.Capabilities;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Timer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps the routes of a peer while it restarts: unchanged for its restart time (RFC 4724), and then
 * as a last resort for its stale time (RFC 9494). Only for the speaker's thread.
 */
final class StaleRoutes {
  private static final Set<AddressFamily> ALL = Set.of(AddressFamily.values());

  private final InboundRoutes inbound;
  private final Loop thread;

  /** The families whose stale time runs, each with its end. */
  private final Map<AddressFamily, Timer> longLived = new EnumMap<>(AddressFamily.class);

  /** The stale times in seconds that follow the restart time; empty during a session. */
  private Map<AddressFamily, Integer> staleTimes = Map.of();

  StaleRoutes(InboundRoutes inbound, Loop thread) {
    this.inbound = inbound;
    this.thread = thread;
  }

  /**
   * Begins the restart time, and returns its length.
   *
   * @param restart empty if the routes end with the session
   * @param mostSeconds limits the stale time
   */
  Duration lost(Optional<Capabilities.Restart> restart, int mostSeconds) {
    var families = restart.map(Capabilities.Restart::families).orElse(Set.of());
    var asked =
        restart
            .filter(any -> mostSeconds > 0)
            .map(Capabilities.Restart::staleSeconds)
            .orElse(Map.of());
    staleTimes = Map.copyOf(Maps.transformValues(asked, seconds -> Math.min(seconds, mostSeconds)));
    // Routes that were stale already outlast a second restart only within their stale time.
    drop(Sets.difference(ALL, Sets.intersection(longLived.keySet(), staleTimes.keySet())));
    inbound.markStale(Sets.union(families, staleTimes.keySet()));
    Sets.difference(staleTimes.keySet(), families).forEach(this::demote);
    return Duration.ofSeconds(restart.map(Capabilities.Restart::seconds).orElse(0));
  }

  /** Keeps only the routes that the peer has forwarded by since its last session. */
  void established(Agreement agreement) {
    staleTimes = Map.of();
    var kept = new HashSet<AddressFamily>(agreement.sending().families());
    kept.removeIf(
        family ->
            agreement
                .restart()
                .map(
                    restart ->
                        longLived.containsKey(family)
                            ? restart.staleForwarding()
                            : restart.forwarding())
                .filter(forwarding -> forwarding.contains(family))
                .isEmpty());
    drop(Sets.difference(ALL, kept));
  }

  /** Ends the restart time, or the time in which a new session must repeat the routes. */
  void expire() {
    drop(Sets.difference(ALL, staleTimes.keySet()));
    staleTimes.keySet().forEach(this::demote);
  }

  /** Drops the stale routes of some families. */
  void drop(Set<AddressFamily> these) {
    var families = Set.copyOf(these);
    families.stream().map(longLived::remove).filter(Objects::nonNull).forEach(Timer::cancel);
    inbound.dropStale(families);
  }

  /** Drops all routes. */
  void clear() {
    staleTimes = Map.of();
    drop(ALL);
    inbound.clear();
  }

  private void demote(AddressFamily family) {
    inbound.demote(family);
    longLived.computeIfAbsent(
        family,
        same ->
            thread.after(Duration.ofSeconds(staleTimes.get(family)), () -> drop(Set.of(family))));
  }
}
