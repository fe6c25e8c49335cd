package io.heddle.feature.fabric;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/**
 * Searches the largest packet that all paths of a tunnel return. A {@link PathSearch} finds the
 * size for one path, and {@link TunnelCheckLimits#MTU_PATHS} others must carry it too. If one of
 * them keeps losing it, the search begins again with that path. Not thread-safe.
 */
final class TunnelSearch {
  record Probe(int path, int size) {}

  private final int granted;
  private final IntFunction<PathSearch> searches;
  private final RandomGenerator random;

  /** The other paths that have not returned the size yet, with the number of their probes. */
  private final Map<Integer, Integer> unproven = new LinkedHashMap<>();

  private int path;
  private PathSearch search;
  private boolean searching = true;

  /** The size that the other paths must return. */
  private int size;

  /**
   * @param granted the size that needs no probes
   * @param searches begins a search that tries at most the given size
   */
  TunnelSearch(int granted, int path, IntFunction<PathSearch> searches, RandomGenerator random) {
    this.granted = granted;
    this.searches = searches;
    this.random = random;
    this.size = granted;
    this.path = path;
    this.search = searches.apply(Integer.MAX_VALUE);
  }

  void returned(Probe probe) {
    if (probe.path() == path) {
      search.returned(probe.size());
    } else if (probe.size() >= size) {
      unproven.remove(probe.path());
    }
  }

  /** Takes the last round as ended. Returns the probes of the next one; none at the end. */
  List<Probe> nextRound() {
    for (var other : unproven.entrySet()) {
      if (other.getValue() >= TunnelCheckLimits.LOST) {
        path = other.getKey();
        search = searches.apply(size);
        searching = true;
        size = granted;
        unproven.clear();
        break;
      }
    }
    var probes = new ArrayList<Probe>();
    if (searching) {
      search.nextRound().forEach(tried -> probes.add(new Probe(path, tried)));
      searching = !probes.isEmpty();
    }
    if (search.result() > size && (search.hasBound() || !searching)) {
      size = search.result();
      unproven.clear();
      random
          .ints(0, TunnelProbes.PATHS)
          .filter(other -> other != path)
          .limit(TunnelCheckLimits.MTU_PATHS)
          .forEach(other -> unproven.put(other, 0));
    }
    for (int other :
        unproven.keySet().stream().limit(TunnelCheckLimits.MTU_PATHS_AT_ONCE).toList()) {
      unproven.merge(other, 1, Integer::sum);
      probes.add(new Probe(other, size));
    }
    return probes;
  }

  /** The narrowest path so far. */
  int path() {
    return path;
  }

  int result() {
    return size;
  }
}
