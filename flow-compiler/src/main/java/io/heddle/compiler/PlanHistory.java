package io.heddle.compiler;

import com.google.common.collect.Maps;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.plan.Units;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The latest steps that have changed plans. A switch misses some while its owner is replaced, and
 * the next owner finds here which flows it has.
 */
final class PlanHistory {
  static final int STEPS = 64;

  /** Limit on the changed units of these steps, whose former versions stay in memory. */
  static final int UNITS = 20_000;

  /**
   * @param before the former versions of the layers that have changed or that a chassis has lost
   */
  private record Entry(
      long revision, int units, Map<Layer, Units> before, Map<UUID, LayerChanges> placements) {
    Consumer<Map<Layer, Units>> undo(UUID chassis) {
      var placed = placements.getOrDefault(chassis, LayerChanges.NONE);
      return layers -> {
        placed.gained().forEach(layers::remove);
        placed.lost().forEach(layer -> layers.put(layer, Units.NONE));
        before.forEach(layers::replace);
      };
    }
  }

  /** Newest first. */
  private volatile List<Entry> entries = List.of();

  void add(Network network, Network.Step step, long revision) {
    var before = new HashMap<>(Maps.transformValues(step.units(), Network.UnitChanges::before));
    for (var placed : step.placements().values()) {
      placed.lost().forEach(layer -> before.computeIfAbsent(layer, network::units));
    }
    int units = step.units().values().stream().mapToInt(Network.UnitChanges::size).sum();
    var all = new ArrayList<>(entries);
    all.add(0, new Entry(revision, units, before, step.placements()));
    while (all.size() > STEPS || all.stream().mapToInt(Entry::units).sum() > UNITS) {
      all.remove(all.size() - 1);
    }
    entries = all;
  }

  /** Returns a view for any thread, which keeps no step in memory. */
  Iterable<Consumer<Map<Layer, Units>>> upTo(long revision, UUID chassis) {
    return () ->
        entries.stream()
            .filter(entry -> entry.revision() <= revision)
            .map(entry -> entry.undo(chassis))
            .iterator();
  }
}
