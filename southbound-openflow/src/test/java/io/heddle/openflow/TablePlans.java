package io.heddle.openflow;

import io.heddle.framework.flow.Flow;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.plan.Plans;
import io.heddle.framework.plan.Plans.PlanChange;
import io.heddle.framework.plan.Unit;
import io.heddle.framework.plan.UnitKey;
import io.heddle.framework.plan.Units;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Plans that a test sets. */
final class TablePlans implements Plans {
  private final Map<UUID, Units> plans = new HashMap<>();
  private final Map<UUID, Set<Follower>> followers = new HashMap<>();
  private long revision = 100;

  static Unit unit(Object subject, Flow... flows) {
    return unit(subject, List.of(flows));
  }

  static Unit unit(Object subject, List<Flow> flows) {
    return new Unit(new UnitKey("Test", subject, new Layer.Pipeline()), flows);
  }

  synchronized long revision() {
    return revision;
  }

  /** Sets the chassis' plan and sends the difference to its followers. */
  synchronized long plan(UUID chassis, List<Unit> units) {
    var before = plans.put(chassis, new Units(Units.NONE, units, List.of()));
    revision++;
    var change = change(revision, before == null, plans.get(chassis));
    followers.getOrDefault(chassis, Set.of()).forEach(f -> f.planned(change));
    return revision;
  }

  static PlanChange change(long revision, boolean whole, Units units) {
    long distinct = units.stream().flatMap(unit -> unit.flows().stream()).distinct().count();
    return new PlanChange(
        revision,
        whole,
        Map.of(new Layer.Pipeline(), units),
        Set.of(),
        distinct < units.sum().flows(),
        List.of());
  }

  @Override
  public synchronized Following follow(UUID chassis, Follower follower) {
    followers.computeIfAbsent(chassis, c -> new HashSet<>()).add(follower);
    if (plans.containsKey(chassis)) {
      follower.planned(change(revision, true, plans.get(chassis)));
    }
    return () -> unfollow(chassis, follower);
  }

  private synchronized void unfollow(UUID chassis, Follower follower) {
    followers.get(chassis).remove(follower);
  }
}
