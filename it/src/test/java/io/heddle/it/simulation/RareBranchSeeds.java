package io.heddle.it.simulation;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.heddle.runtime.RareBranch;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Records the rare branches that each seed reaches, and chooses a few seeds that reach all. */
final class RareBranchSeeds {
  /**
   * Together these reach each rare branch. A change to timers or threads gives a seed other events.
   * {@link SimulationIT} then prints a new list.
   */
  static final List<Long> KEPT = List.of(3L, 11L, 31L, 251L, 701_005_448L);

  private final Map<Long, Set<RareBranch>> reached = new TreeMap<>();

  /** The counters are global, so no other simulation may run in this process meanwhile. */
  void run(long seed) {
    var before = Sweep.branches();
    Simulation.run(seed);
    add(seed, Maps.difference(before, Sweep.branches()).entriesDiffering().keySet());
  }

  void add(long seed, Set<RareBranch> branches) {
    reached.put(seed, branches);
  }

  Set<RareBranch> missing() {
    var missing = EnumSet.allOf(RareBranch.class);
    reached.values().forEach(missing::removeAll);
    return missing;
  }

  /** Returns a greedy set cover of the branches that have been reached. */
  SortedSet<Long> cover() {
    var chosen = new TreeSet<Long>();
    var left = EnumSet.noneOf(RareBranch.class);
    reached.values().forEach(left::addAll);
    while (!left.isEmpty()) {
      long best =
          Collections.max(
              reached.keySet(),
              Comparator.comparingInt(seed -> Sets.intersection(reached.get(seed), left).size()));
      chosen.add(best);
      left.removeAll(reached.get(best));
    }
    return chosen;
  }
}
