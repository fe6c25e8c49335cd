package io.heddle.compiler;

import io.heddle.model.progress.Progress;
import io.heddle.plan.Layer;
import io.heddle.plan.Plans.Follower;
import io.heddle.plan.Plans.PlanChange;
import io.heddle.plan.Unit;
import io.heddle.plan.UnitKey;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the plans of chassis, and their changes, to their followers. Not thread-safe. */
final class PlanFollowers {
  private static final Logger LOG = LoggerFactory.getLogger(PlanFollowers.class);

  private final Progress progress;
  private final Map<UUID, Set<Follower>> followers = new HashMap<>();

  PlanFollowers(Progress progress) {
    this.progress = progress;
  }

  void add(Network network, UUID chassis, Follower follower) {
    followers.computeIfAbsent(chassis, c -> new HashSet<>()).add(follower);
    if (network.placed(chassis)) {
      begin(network, chassis, follower);
    }
  }

  void remove(UUID chassis, Follower follower) {
    var left = followers.getOrDefault(chassis, Set.of());
    left.remove(follower);
    if (left.isEmpty()) {
      followers.remove(chassis);
      progress.planUnknown(chassis);
    }
  }

  /** Sends the whole plans of a new network. */
  void restart(Network network) {
    followers.keySet().stream()
        .filter(network::placed)
        .forEach(chassis -> followers.get(chassis).forEach(f -> begin(network, chassis, f)));
  }

  /** Records that a revision is compiled, and sends its changes. */
  void compiled(Network network, Network.Step step, long revision) {
    var concerned = concerned(network, step, revision);
    concerned.keySet().forEach(chassis -> progress.planChanged(chassis, revision));
    progress.compiled(revision);
    concerned.forEach((chassis, change) -> followers.get(chassis).forEach(f -> notify(f, change)));
  }

  /** Returns the changes of the plans that have followers. */
  private Map<UUID, PlanChange> concerned(Network network, Network.Step step, long revision) {
    var concerned = new HashMap<UUID, PlanChange>();
    if (step.units().isEmpty() && step.placements().isEmpty()) {
      return concerned;
    }
    for (var chassis : followers.keySet()) {
      var replaced = step.placements().get(chassis);
      if (replaced != null && replaced.isFirst()) {
        concerned.put(chassis, wholePlan(network, chassis));
      } else if (replaced != null || hasAny(network.layers(chassis), step.units().keySet())) {
        concerned.put(chassis, change(network, chassis, step, revision));
      }
    }
    return concerned;
  }

  /** Walks the smaller set. */
  private static boolean hasAny(Set<Layer> some, Set<Layer> others) {
    return some.size() < others.size()
        ? !Collections.disjoint(others, some)
        : !Collections.disjoint(some, others);
  }

  private void begin(Network network, UUID chassis, Follower follower) {
    var plan = wholePlan(network, chassis);
    progress.planChanged(chassis, plan.revision());
    notify(follower, plan);
  }

  private static void notify(Follower follower, PlanChange change) {
    try {
      follower.planned(change);
    } catch (RuntimeException fault) {
      LOG.error("a plan follower failed at revision {}", change.revision(), fault);
    }
  }

  private static PlanChange change(
      Network network, UUID chassis, Network.Step step, long revision) {
    var set = new LinkedHashMap<UnitKey, Unit>();
    var removed = new HashSet<UnitKey>();
    var replaced = step.placements().getOrDefault(chassis, LayerChanges.NONE);
    var layers = network.layers(chassis);
    for (var layer : replaced.gained()) {
      network.units(layer).forEach(u -> set.put(u.key(), u));
    }
    for (var layer : replaced.lost()) {
      network.units(layer).forEach(u -> removed.add(u.key()));
      var changes = step.units().get(layer);
      if (changes != null) {
        changes.set().forEach(unit -> removed.add(unit.key()));
        removed.addAll(changes.removed());
      }
    }
    step.units()
        .forEach(
            (layer, changes) -> {
              if (layers.contains(layer) && !replaced.gained().contains(layer)) {
                changes.set().forEach(unit -> set.put(unit.key(), unit));
                removed.addAll(changes.removed());
              }
            });
    return new PlanChange(revision, false, List.copyOf(set.values()), List.copyOf(removed));
  }

  private static PlanChange wholePlan(Network network, UUID chassis) {
    return new PlanChange(
        network.snapshot().revision(), true, network.plan(chassis).toList(), List.of());
  }
}
