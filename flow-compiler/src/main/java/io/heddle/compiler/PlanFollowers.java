package io.heddle.compiler;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.heddle.compiler.RepeatedFlows.Arrival;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.plan.Plans.Follower;
import io.heddle.framework.plan.Plans.PlanChange;
import io.heddle.model.progress.Progress;
import java.util.HashMap;
import java.util.HashSet;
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
  private PlanHistory history = new PlanHistory();

  PlanFollowers(Progress progress) {
    this.progress = progress;
  }

  void add(Network network, UUID chassis, Follower follower) {
    addWaiting(chassis, follower);
    if (network.placed(chassis)) {
      begin(network, chassis, follower);
    }
  }

  /** Adds a follower that gets its first plan at the next {@link #restart}. */
  void addWaiting(UUID chassis, Follower follower) {
    followers.computeIfAbsent(chassis, c -> new HashSet<>()).add(follower);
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
    history = new PlanHistory();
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
    history.add(network, step, revision);
    var repeated = network.repeated();
    var changes = new HashMap<Layer, Arrival>();
    var wholes = new HashMap<Layer, Arrival>();
    for (var chassis : followers.keySet()) {
      var placed = step.placements().getOrDefault(chassis, LayerChanges.NONE);
      var changed = common(network.layers(chassis), step.units().keySet());
      if (placed.isFirst()) {
        concerned.put(chassis, wholePlan(network, chassis));
      } else if (step.placements().containsKey(chassis) || !changed.isEmpty()) {
        var added = new HashMap<Layer, Arrival>();
        for (var layer : changed) {
          added.put(
              layer,
              changes.computeIfAbsent(
                  layer, _ -> repeated.arrival(layer, step.units().get(layer).set())));
        }
        for (var layer : placed.gained()) {
          added.put(
              layer,
              wholes.computeIfAbsent(layer, _ -> repeated.arrival(layer, network.units(layer))));
        }
        boolean mayRepeat =
            added.values().stream()
                .anyMatch(some -> repeated.areAmong(some, chassis, network.layers(chassis)));
        var layers = Maps.toMap(added.keySet(), network::units);
        var past = history.upTo(revision, chassis);
        concerned.put(
            chassis, new PlanChange(revision, false, layers, placed.lost(), mayRepeat, past));
      }
    }
    return concerned;
  }

  /** Walks the smaller set. */
  private static Set<Layer> common(Set<Layer> some, Set<Layer> others) {
    return some.size() < others.size()
        ? Sets.intersection(some, others)
        : Sets.intersection(others, some);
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

  private PlanChange wholePlan(Network network, UUID chassis) {
    long revision = network.snapshot().revision();
    var layers = Maps.toMap(network.layers(chassis), network::units);
    return new PlanChange(revision, true, layers, Set.of(), true, history.upTo(revision, chassis));
  }
}
