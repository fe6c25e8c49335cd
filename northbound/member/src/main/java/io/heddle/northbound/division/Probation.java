package io.heddle.northbound.division;

import com.google.common.collect.Sets;
import io.heddle.model.cluster.Membership;
import io.heddle.northbound.division.ChassisDivider.Pace;
import io.heddle.runtime.RareBranch;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Determines which members may own hosts. A lost member loses them at once, because they need
 * another controller. A new member must first stay live for some time, longer after each recent
 * loss. So a member that comes and goes moves chassis only once (flap damping).
 *
 * <p>Every member keeps track of this, so that the next leader has the same data.
 */
final class Probation {
  private final Pace pace;
  private final long began;
  private final Map<String, Long> liveSince = new HashMap<>();
  private final Map<String, Duration> probation = new HashMap<>();
  private final Set<String> seen = new HashSet<>();

  /** The members that run, but have not served since this one began. */
  private Set<String> starting = Set.of();

  /** When the first member could serve. */
  private OptionalLong served = OptionalLong.empty();

  /**
   * @param now as {@link Scheduler#nanos}, as in all methods
   */
  Probation(Pace pace, long now) {
    this.pace = pace;
    this.began = now;
  }

  /**
   * Records which members are live; must be called with every view.
   *
   * @param view the one in which only serving members are live
   * @param running the members that take part in the cluster, whether or not they serve
   * @param majority whether this member reaches one. If not, it is probably the one that is cut off
   *     or has paused, so the losses that it has seen do not count
   */
  void update(Membership.View view, Set<String> running, boolean majority, long now) {
    if (served.isEmpty() && !view.live().isEmpty()) {
      served = OptionalLong.of(now);
    }
    for (var member : view.live()) {
      seen.add(member);
      liveSince.putIfAbsent(member, now);
    }
    for (var member : Set.copyOf(liveSince.keySet())) {
      if (!view.live().contains(member)) {
        memberLost(member, now);
      }
    }
    probation.keySet().retainAll(majority ? view.members() : Set.<String>of());
    seen.retainAll(view.members());
    starting = Set.copyOf(Sets.difference(running, seen));
  }

  /**
   * After a long time live, earlier losses no longer count. A loss during the probation moves no
   * host, so it only begins that time again.
   */
  private void memberLost(String member, long now) {
    long lived = now - liveSince.remove(member);
    var before = lived > pace.longest().toNanos() ? null : probation.get(member);
    var next =
        before == null ? pace.settling() : before.multipliedBy(lived < before.toNanos() ? 1 : 2);
    probation.put(member, next.compareTo(pace.longest()) < 0 ? next : pace.longest());
  }

  /**
   * Returns the members of the next division. If none of the present ones remains, others need not
   * wait.
   *
   * @param able whether a live member can take hosts now
   */
  Set<String> next(Set<String> present, Membership.View view, Predicate<String> able, long now) {
    var next = new TreeSet<>(present);
    next.removeIf(member -> !stays(member, view, now));
    boolean urgent = next.isEmpty();
    view.live().stream()
        .filter(
            member ->
                !next.contains(member) && (urgent || isSettled(member, now)) && able.test(member))
        .forEach(next::add);
    return next;
  }

  private boolean stays(String member, Membership.View view, long now) {
    if (!view.members().contains(member)) {
      RareBranch.MEMBER_REMOVED.reach();
      return false;
    }
    boolean mayStillStart = !seen.contains(member) && now - began < pace.arrival().toNanos();
    return view.live().contains(member) || mayStillStart || mayStillCompile(member, now);
  }

  /**
   * Members that start together need about the same time for a large network. The first one would
   * otherwise take all hosts, and give most of them back. So the others get as long again, but no
   * longer than the longest probation: their compilers may have stopped.
   */
  private boolean mayStillCompile(String member, long now) {
    long first = served.orElse(now);
    return starting.contains(member)
        && now - first <= Math.min(first - began, pace.longest().toNanos());
  }

  private boolean isSettled(String member, long now) {
    var needed = probation.getOrDefault(member, pace.settling());
    return liveSince.containsKey(member) && now - liveSince.get(member) >= needed.toNanos();
  }
}
