package io.heddle.compiler;

import io.heddle.framework.flow.Flow;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.plan.LongHashMap;
import io.heddle.framework.plan.SetFlows;
import io.heddle.framework.plan.Unit;
import io.heddle.framework.plan.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;

/**
 * Counts the units that have each flow. Features emit a flow at most once for a chassis, and the
 * packet tests check that. If one fails to, the session must know, or it would delete the flow
 * together with the first of its units.
 */
final class RepeatedFlows {
  /** By cookie. Hosts have many equal flows, so their own layers are counted apart. */
  private final Map<UUID, LongHashMap> ofHosts = new ConcurrentHashMap<>();

  /** The other layers with each flow, once for each unit. */
  private final Map<Flow, List<Layer>> shared = new ConcurrentHashMap<>();

  /** Several threads may do this at once, for different layers. */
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

  /**
   * Some units of one layer, as all its chassis get them. It is valid until the next change.
   *
   * @param own whether the layer is that of one host
   * @param contested for each flow that other shared units have too, the layers of all its units
   */
  record Arrival(boolean own, long[] cookies, List<List<Layer>> contested) {}

  /** Does the work that is the same for all chassis of a layer, which may be a thousand. */
  Arrival arrival(Layer layer, Iterable<Unit> units) {
    boolean own = layer instanceof Layer.Host;
    var cookies = LongStream.builder();
    var contested = new ArrayList<List<Layer>>();
    for (var unit : units) {
      for (var flow : counted(unit)) {
        cookies.add(flow.cookie());
        var all = shared.getOrDefault(flow, List.of());
        if (all.size() > (own ? 0 : 1)) {
          contested.add(all);
        }
      }
    }
    return new Arrival(own, cookies.build().toArray(), contested);
  }

  /** Whether a chassis with these layers has a flow of an arrival more than once. */
  boolean areAmong(Arrival arrival, UUID chassis, Set<Layer> layers) {
    int inOwn = arrival.own() ? 1 : 0;
    var own = ofHosts.get(chassis);
    for (int i = 0; own != null && i < arrival.cookies().length; i++) {
      if (own.get(arrival.cookies()[i]) > inOwn) {
        return true;
      }
    }
    return arrival.contested().stream()
        .anyMatch(all -> inOwn + all.stream().filter(layers::contains).count() > 1);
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
