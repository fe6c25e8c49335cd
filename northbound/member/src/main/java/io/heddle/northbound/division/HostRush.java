package io.heddle.northbound.division;

import com.google.common.collect.Sets;
import io.heddle.model.cluster.Membership;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.Row;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Predicate;

/**
 * Detects the time in which many hosts join or reconnect together. Members are then slow: they
 * accept hosts in different orders, have uneven loads, and miss heartbeats. Moving hosts for these
 * reasons would only add work.
 *
 * <p>Every member keeps track of this, so that the next leader has the same data. Methods are
 * called by one thread; times are those of {@code Scheduler.nanos}.
 */
final class HostRush {
  /** A rush begins when this many hosts connect, or lose all members, within {@link #WINDOW}. */
  static final int HOSTS = 10;

  /** Longer than the pause between two attempts of a host to connect. */
  static final Duration WINDOW = Duration.ofSeconds(10);

  /** How long a rush continues afterwards while a member lacks as many hosts that others have. */
  static final Duration CONNECTING = Duration.ofMinutes(1);

  /** How long a rush continues afterwards while hosts lack their flows. */
  static final Duration INSTALLING = Duration.ofMinutes(3);

  /** Limit on a rush, so that hosts that keep reconnecting cannot prevent all moves. */
  static final Duration LONGEST = Duration.ofMinutes(15);

  /** How long a member that is no longer live, but still reachable, keeps its hosts in a rush. */
  static final Duration SILENCE = Duration.ofSeconds(15);

  /**
   * The hosts that take part in a rush.
   *
   * @param connecting those that have connected, or lost all members
   * @param revision chassis that were created after it take part too
   */
  record Hosts(Set<UUID> connecting, long revision) {
    boolean include(Row chassis) {
      return connecting.contains(chassis.uuid()) || chassis.created() > revision;
    }
  }

  private final Progress progress;

  /** The time of each host's last event within the window. */
  private final Map<UUID, Long> recent = new HashMap<>();

  private final Map<String, Long> silentSince = new HashMap<>();
  private Map<String, Set<UUID>> missing = Map.of();
  private Set<UUID> absent = Set.of();
  private Hosts hosts = new Hosts(Set.of(), 0);
  private OptionalLong began = OptionalLong.empty();
  private long crowdedAt;
  private Future<?> installed = CompletableFuture.completedFuture(null);

  HostRush(Progress progress) {
    this.progress = progress;
  }

  /**
   * @param reported the hosts that lack a connection with each member
   * @param revision the newest one
   */
  void update(Map<String, Set<UUID>> reported, long revision, long now) {
    var changed = new HashSet<UUID>();
    reported.forEach(
        (member, lacked) ->
            changed.addAll(Sets.difference(missing.getOrDefault(member, lacked), lacked)));
    missing = reported;
    // Hosts that only one member loses do not count, because that member may be cut off.
    var nowhere = reported.values().stream().reduce(Sets::intersection).map(Set::copyOf);
    changed.addAll(Sets.difference(nowhere.orElse(absent), absent));
    absent = nowhere.orElse(absent);

    changed.forEach(host -> recent.put(host, now));
    recent.values().removeIf(at -> now - at >= WINDOW.toNanos());
    var earlier = began.isPresent() ? hosts.connecting() : Set.<UUID>of();
    var connecting = Set.copyOf(Sets.union(earlier, recent.keySet()));
    hosts = new Hosts(connecting, connecting.isEmpty() ? revision : hosts.revision());
    if (!changed.isEmpty() && recent.size() >= HOSTS) {
      began = OptionalLong.of(began.orElse(now));
      crowdedAt = now;
    }
    if (began.isPresent()) {
      awaitEnd(revision, now - crowdedAt);
    }
  }

  private void awaitEnd(long revision, long calm) {
    boolean lagging =
        missing.values().stream().anyMatch(lacked -> lacked.size() - absent.size() >= HOSTS);
    if (calm < (lagging ? CONNECTING : WINDOW).toNanos()) {
      installed.cancel(false);
      installed = progress.whenInstalled(revision);
    } else if (installed.isDone() || calm >= INSTALLING.toNanos()) {
      installed.cancel(false);
      began = OptionalLong.empty();
    }
  }

  /** Returns the hosts of the rush; empty if none lasts. */
  Optional<Hosts> hosts(long now) {
    return Optional.of(hosts).filter(any -> lasts(now));
  }

  private boolean lasts(long now) {
    return began.isPresent() && now - began.getAsLong() < LONGEST.toNanos();
  }

  /**
   * Returns the view in which members that may only be slow are live; must be called with every
   * view.
   *
   * @param mayRun see {@link Membership#mayRun}
   */
  Membership.View excusing(Membership.View view, Predicate<String> mayRun, long now) {
    var others = Sets.filter(Sets.difference(view.members(), view.live()), mayRun::test);
    silentSince.keySet().retainAll(others);
    others.forEach(member -> silentSince.putIfAbsent(member, now));
    var live = new TreeSet<>(view.live());
    silentSince.forEach(
        (member, since) -> {
          if (lasts(now) && now - since < SILENCE.toNanos()) {
            live.add(member);
          }
        });
    return new Membership.View(view.self(), view.members(), live, view.leader(), view.term());
  }
}
