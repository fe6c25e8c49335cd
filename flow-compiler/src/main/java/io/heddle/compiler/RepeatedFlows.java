package io.heddle.compiler;

import io.heddle.framework.flow.Flow;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.plan.LongHashMap;
import io.heddle.framework.plan.SetFlows;
import io.heddle.framework.plan.Unit;
import io.heddle.framework.plan.Units;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * Counts the units that have each flow. Features emit a flow at most once for a chassis, and the
 * packet tests check that. If one fails to, the session must know, or it would delete the flow
 * together with the first of its units.
 */
final class RepeatedFlows {
  /** By cookie. Hosts have many equal flows, so their own layers are counted apart. */
  private final Map<UUID, LongHashMap> ofHosts = new HashMap<>();

  /** The other layers with each flow, once for each unit. */
  private final Map<Flow, List<Layer>> shared = new HashMap<>();

  void replace(Layer layer, Units before, Units after) {
    if (layer instanceof Layer.Host host) {
      var counts = ofHosts.computeIfAbsent(host.chassis(), first -> new LongHashMap());
      after.changesSince(
          before, (unit, sign) -> counted(unit).forEach(flow -> counts.add(flow.cookie(), sign)));
      if (after.isEmpty()) {
        ofHosts.remove(host.chassis());
      }
    } else {
      var only = List.of(layer);
      after.changesSince(
          before,
          (unit, sign) ->
              counted(unit)
                  .forEach(flow -> shared.merge(flow, only, (all, one) -> plus(all, layer, sign))));
    }
  }

  /** Whether a chassis with these layers has a flow of some of its units more than once. */
  boolean areAmong(Iterable<Unit> units, UUID chassis, Set<Layer> layers) {
    var own = ofHosts.get(chassis);
    for (var unit : units) {
      for (var flow : counted(unit)) {
        int inOwn = own == null ? 0 : own.get(flow.cookie());
        var others = shared.getOrDefault(flow, List.of());
        if (inOwn + others.size() > 1
            && inOwn + others.stream().filter(layers::contains).count() > 1) {
          return true;
        }
      }
    }
    return false;
  }

  /** Each flow of a set belongs to one bucket, and a count for it would be most of its memory. */
  private static List<Flow> counted(Unit unit) {
    return unit.flows() instanceof SetFlows ? List.of() : unit.flows();
  }

  /** Returns null instead of an empty list. */
  private static List<Layer> plus(List<Layer> layers, Layer layer, int sign) {
    var all = new ArrayList<>(layers);
    if (sign > 0) {
      all.add(layer);
    } else {
      all.remove(layer);
    }
    return all.isEmpty() ? null : List.copyOf(all);
  }
}
