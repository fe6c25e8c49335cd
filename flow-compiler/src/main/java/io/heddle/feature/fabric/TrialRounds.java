package io.heddle.feature.fabric;

import io.heddle.runtime.Scheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The state of one trial of new tunnels. They pass if they reach every chassis that the tunnels in
 * use reach, so a host that is switched off delays a change only for a moment. Chassis are given by
 * their keys, times by {@link Scheduler#nanos}. Not thread-safe.
 */
final class TrialRounds {
  private static final long SILENCE = TunnelCheckLimits.TRIAL_SILENCE.toNanos();

  /** A chassis that has not returned a probe by the new tunnel. */
  private static final class Silent {
    final long since;
    long probed;
    int probes;

    /** The number of probes when it last answered by the tunnel in use; 0 if it never did. */
    int answered;

    Silent(long since) {
      this.since = since;
    }

    boolean isLost() {
      return probes > TunnelCheckLimits.LOST && probed - since >= SILENCE;
    }

    boolean isAlive() {
      return answered > 0 && probes - answered <= TunnelCheckLimits.TRIAL_LOST;
    }
  }

  private final Set<Integer> reached = new HashSet<>();
  private final Map<Integer, Silent> silent = new HashMap<>();

  /** The chassis that are not reached yet, in the order of their turns. */
  private final Set<Integer> turns = new LinkedHashSet<>();

  /** Sets the chassis that the new tunnels must reach. */
  void targets(Set<Integer> all) {
    turns.retainAll(all);
    silent.keySet().retainAll(all);
    all.stream().filter(key -> !reached.contains(key)).forEach(turns::add);
  }

  /** Chooses the chassis to probe now. Those that count as lost are probed less often. */
  List<Integer> next(long now) {
    var next = new ArrayList<Integer>();
    for (int key : turns) {
      if (next.size() == TunnelCheckLimits.TRIAL_TUNNELS) {
        break;
      }
      var state = silent.computeIfAbsent(key, k -> new Silent(now));
      if (!state.isLost() || now - state.probed >= TunnelCheckLimits.TICK.toNanos()) {
        state.probed = now;
        state.probes++;
        next.add(key);
      }
    }
    next.forEach(turns::remove);
    turns.addAll(next);
    return next;
  }

  /** Whether a probe by the new tunnel was lost, so that the one in use needs a probe too. */
  boolean isInDoubt(int key) {
    return silent.containsKey(key) && silent.get(key).probes > 1;
  }

  void answeredByNew(int key) {
    if (turns.remove(key)) {
      silent.remove(key);
      reached.add(key);
    }
  }

  void answeredByOld(int key) {
    var state = silent.get(key);
    if (state != null) {
      state.answered = state.probes;
    }
  }

  /** Whether the new tunnels have carried any probe. */
  boolean hasCarried() {
    return !reached.isEmpty();
  }

  /** Whether the new tunnels reach all chassis that answer at all. */
  boolean loseNothing() {
    return turns.stream()
        .map(silent::get)
        .allMatch(state -> state != null && state.isLost() && !state.isAlive());
  }

  /** The chassis that answer only by the tunnel in use. */
  Set<Integer> blocked() {
    return silent.entrySet().stream()
        .filter(entry -> entry.getValue().isLost() && entry.getValue().isAlive())
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }
}
