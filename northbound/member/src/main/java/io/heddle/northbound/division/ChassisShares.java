package io.heddle.northbound.division;

import io.heddle.model.cluster.Membership;
import io.heddle.northbound.division.ChassisDivider.Pace;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Determines each member's share of the chassis from how long it has been live. A lost member loses
 * its share at once, because its chassis need another controller. A new member must first stay live
 * for some time, longer after each recent loss, and then gets its share in steps. So a member that
 * comes and goes moves chassis only once (flap damping).
 *
 * <p>Every member keeps track of this, so that the next leader has the same data.
 */
final class ChassisShares {
  static final int WHOLE = 100;

  /** Weight that a member gains in one step. */
  static final int STEP = 25;

  private final Pace pace;
  private final long began;
  private final Map<String, Long> liveSince = new HashMap<>();
  private final Map<String, Duration> probation = new HashMap<>();
  private final Set<String> seen = new HashSet<>();
  private long stepped;

  /**
   * @param now as {@link Scheduler#nanos}, as in all methods
   */
  ChassisShares(Pace pace, long now) {
    this.pace = pace;
    this.began = now;
    this.stepped = now;
  }

  /** Records which members are live; must be called with every view. */
  void update(Membership.View view, long now) {
    for (var member : view.live()) {
      seen.add(member);
      liveSince.putIfAbsent(member, now);
    }
    for (var member : Set.copyOf(liveSince.keySet())) {
      if (!view.live().contains(member)) {
        memberLost(member, now);
      }
    }
    probation.keySet().retainAll(view.members());
    seen.retainAll(view.members());
  }

  /** After a long time live, earlier losses no longer count. */
  private void memberLost(String member, long now) {
    long lived = now - liveSince.remove(member);
    var before = lived > pace.longest().toNanos() ? null : probation.get(member);
    var next = before == null ? pace.settling() : before.multipliedBy(2);
    probation.put(member, next.compareTo(pace.longest()) < 0 ? next : pace.longest());
  }

  /**
   * The new shares.
   *
   * @param current the current shares; if none of these members remains, each live member gets a
   *     whole share
   */
  Map<String, Integer> next(Map<String, Integer> current, Membership.View view, long now) {
    var next = new TreeMap<String, Integer>();
    current.forEach(
        (member, share) -> {
          if (keepsShare(member, view, now)) {
            next.put(member, share);
          }
        });
    if (next.isEmpty()) {
      view.live().forEach(member -> next.put(member, WHOLE));
    } else if (now - stepped >= pace.pause().toNanos()) {
      view.live().stream()
          .filter(member -> next.containsKey(member) || isSettled(member, now))
          .forEach(member -> next.merge(member, STEP, (had, more) -> Math.min(had + more, WHOLE)));
    }
    return next;
  }

  /** Must be called when the shares from {@link #next} are written. */
  void stepped(long now) {
    stepped = now;
  }

  private boolean keepsShare(String member, Membership.View view, long now) {
    if (!view.members().contains(member)) {
      return false;
    }
    boolean mayStillStart = !seen.contains(member) && now - began < pace.arrival().toNanos();
    return view.live().contains(member) || mayStillStart;
  }

  private boolean isSettled(String member, long now) {
    var needed = probation.getOrDefault(member, pace.settling());
    return liveSince.containsKey(member) && now - liveSince.get(member) >= needed.toNanos();
  }
}
