package io.heddle.framework.pipeline;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.StatefulActions.BackendUse;
import io.heddle.framework.plan.Units;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The connection tracking zones in which one host can have connections to back ends. The flows of
 * its ports and routers show them.
 */
public final class BackendZones {
  /** Zones by the switch or router that has them. */
  private final Map<Integer, Set<Integer>> zones = new HashMap<>();

  /** Switches and routers by the load balancer groups that they have. */
  private final Map<Integer, Set<Integer>> users = new HashMap<>();

  /** Reads a flow of the host. */
  public void add(Flow flow) {
    if (Units.showsZones(flow)) {
      flow.match()
          .get(Field.DATAPATH)
          .ifPresent(in -> flow.actions().forEach(action -> add((int) in.value().low(), action)));
    }
  }

  private void add(int datapath, Action action) {
    if (action instanceof Action.ZoneOwner owner) {
      zones.computeIfAbsent(datapath, key -> new TreeSet<>()).add(owner.zone());
    } else if (action instanceof Action.Load load) {
      int value = (int) load.value().low();
      if (load.field() == Field.ROUTER_ZONE) {
        zones.computeIfAbsent(datapath, key -> new TreeSet<>()).add(value);
      } else if (load.field() == Field.SERVICE_SOURCE && value != 0) {
        users.computeIfAbsent(value, key -> new HashSet<>()).add(datapath);
      }
    }
  }

  /**
   * The zones in which connections to a back end can be. Empty for all zones, if it belongs to a
   * group that no switch or router has any more.
   */
  public Optional<Set<Integer>> of(BackendUse use) {
    if (use.datapath() > 0) {
      return Optional.of(zones.getOrDefault(use.datapath(), Set.of()));
    }
    return Optional.ofNullable(users.get(-use.datapath()))
        .map(
            all -> {
              var found = new TreeSet<Integer>();
              all.forEach(datapath -> found.addAll(zones.getOrDefault(datapath, Set.of())));
              return found;
            });
  }
}
