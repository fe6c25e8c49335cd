package io.heddle.compiler;

import io.heddle.plan.Layer;
import io.heddle.plan.LongHashMap;
import io.heddle.plan.Unit;
import io.heddle.plan.Units;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * Counts the units that have each flow. Features emit a flow at most once for a chassis, and the
 * packet tests check that. If one fails to, the session must know, or it would delete the flow
 * together with the first of its units.
 */
final class RepeatedFlows {
  /** By cookie. Hosts have many equal flows, so their own layers are counted apart. */
  private final Map<UUID, LongHashMap> ofHosts = new HashMap<>();

  private final LongHashMap shared = new LongHashMap();

  void replace(Layer layer, Units before, Units after) {
    var counts =
        layer instanceof Layer.Host host
            ? ofHosts.computeIfAbsent(host.chassis(), first -> new LongHashMap())
            : shared;
    after.changesSince(
        before, (unit, sign) -> unit.flows().forEach(flow -> counts.add(flow.cookie(), sign)));
    if (after.isEmpty() && layer instanceof Layer.Host host) {
      ofHosts.remove(host.chassis());
    }
  }

  /** Whether a further unit has a flow of these, and is not in the layer of another host. */
  boolean mayRepeat(UUID chassis, Iterable<Unit> units) {
    var own = ofHosts.get(chassis);
    for (var unit : units) {
      for (var flow : unit.flows()) {
        if (shared.get(flow.cookie()) + (own == null ? 0 : own.get(flow.cookie())) > 1) {
          return true;
        }
      }
    }
    return false;
  }
}
