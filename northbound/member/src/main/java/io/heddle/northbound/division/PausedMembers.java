package io.heddle.northbound.division;

import io.heddle.model.cluster.Membership;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Silent members that keep their hosts a little longer. A busy member of a large network may pause
 * for seconds to collect garbage. Moving hundreds of hosts takes longer than that, and makes the
 * other members pause too. Deputies answer the VMs meanwhile. Not thread-safe.
 */
final class PausedMembers {
  /** A member gets a second for each so many hosts per member. */
  static final int HOSTS_PER_SECOND = 50;

  static final Duration LONGEST = Duration.ofSeconds(8);

  private final Map<String, Long> silentSince = new HashMap<>();
  private final Set<String> excused = new HashSet<>();

  /**
   * @param mayBePaused see {@link Membership#mayBePaused}
   * @param now in nanoseconds
   */
  void update(Membership.View view, Predicate<String> mayBePaused, Snapshot network, long now) {
    var silent = new HashSet<>(view.members());
    silent.removeAll(view.live());
    silentSince.keySet().retainAll(silent);
    excused.clear();
    for (var member : silent) {
      int hosts = network.rows(Chassis.class).size() / view.members().size();
      var grace = Duration.ofSeconds(Math.min(hosts / HOSTS_PER_SECOND, LONGEST.toSeconds()));
      long since = silentSince.computeIfAbsent(member, first -> now);
      if (now - since < grace.toNanos() && mayBePaused.test(member)) {
        excused.add(member);
      }
    }
  }

  /** Returns the view in which these members are still live. */
  Membership.View asLive(Membership.View view) {
    var live = new TreeSet<>(view.live());
    live.addAll(excused);
    return new Membership.View(view.self(), view.members(), live, view.leader(), view.term());
  }
}
