package io.heddle.feature.fabric;

import com.google.common.collect.Iterables;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the tunnels to probe next and decides which are broken. A tunnel whose probe was lost is
 * probed in each round until an answer comes. New chassis, and those that have just lost a probe,
 * have the next turn. Not thread-safe.
 */
final class ProbeRounds {
  private final int probes;

  /** The chassis that send probes, in the order of their turns. */
  private Deque<UUID> sources = new ArrayDeque<>();

  private TreeSet<UUID> targets = new TreeSet<>();

  /** The target that each source probed last. */
  private final Map<UUID, UUID> last = new HashMap<>();

  /** Consecutive probes without an answer, including the one under way. */
  private final Map<ChassisPair, Integer> unanswered = new LinkedHashMap<>();

  /**
   * @param probes the number of chassis that probe their next tunnel at a time
   */
  ProbeRounds(int probes) {
    this.probes = probes;
  }

  /** Sets the chassis that can send probes, and those that can return them. */
  void chassis(Set<UUID> from, Set<UUID> to) {
    if (!from.equals(Set.copyOf(sources))) {
      sources.removeIf(source -> !from.contains(source));
      var known = Set.copyOf(sources);
      from.stream().filter(source -> !known.contains(source)).forEach(sources::addFirst);
      last.keySet().retainAll(from);
    }
    if (!to.equals(targets)) {
      targets = new TreeSet<>(to);
    }
    unanswered.keySet().removeIf(pair -> !from.contains(pair.from()) || !to.contains(pair.to()));
  }

  /**
   * Chooses the tunnels to probe now.
   *
   * @param exists whether there is a tunnel between two chassis
   */
  List<ChassisPair> next(Predicate<ChassisPair> exists) {
    unanswered.keySet().removeIf(exists.negate());
    var pairs = new ArrayList<>(unanswered.keySet());
    var lost = new HashMap<UUID, Integer>();
    pairs.stream()
        .flatMap(p -> Stream.of(p.from(), p.to()))
        .forEach(c -> lost.merge(c, 1, Integer::sum));
    unanswered.forEach(
        (pair, times) -> {
          if (times == 1 && sources.remove(pair.from())) {
            sources.addFirst(pair.from());
          }
        });
    for (int i = Math.min(sources.size(), probes); i > 0; i--) {
      var source = sources.removeFirst();
      sources.addLast(source);
      var next = nextTarget(source, exists);
      if (next.isPresent()) {
        var target = next.get();
        last.put(source, target);
        var pair = new ChassisPair(source, target);
        boolean known =
            unanswered.containsKey(pair)
                || lost.getOrDefault(source, 0) >= TunnelCheckLimits.OF_ONE_CHASSIS
                || lost.getOrDefault(target, 0) >= TunnelCheckLimits.OF_ONE_CHASSIS;
        if (!known && unanswered.size() < TunnelCheckLimits.SUSPECTS) {
          pairs.add(pair);
        }
      }
    }
    pairs.forEach(
        pair ->
            unanswered.merge(pair, 1, (n, one) -> Math.min(n + one, TunnelCheckLimits.LOST + 1)));
    return pairs;
  }

  /** The next chassis to which the source has a tunnel, in the order of UUIDs. */
  private Optional<UUID> nextTarget(UUID source, Predicate<ChassisPair> exists) {
    var previous = last.getOrDefault(source, source);
    return Iterables.tryFind(
            Iterables.concat(targets.tailSet(previous, false), targets.headSet(previous, true)),
            target -> !target.equals(source) && exists.test(new ChassisPair(source, target)))
        .toJavaUtil();
  }

  void answered(ChassisPair pair) {
    unanswered.remove(pair);
  }

  /**
   * Clears the losses of a chassis that was disconnected, since answers may have been lost with it.
   */
  void forget(UUID source) {
    unanswered.keySet().removeIf(pair -> pair.from().equals(source));
  }

  /** Tunnels whose last probe has no answer yet. */
  Set<ChassisPair> unanswered() {
    return Set.copyOf(unanswered.keySet());
  }

  /** Tunnels with {@link TunnelCheckLimits#LOST} consecutive unanswered probes. */
  Set<ChassisPair> broken() {
    return unanswered.entrySet().stream()
        .filter(entry -> entry.getValue() > TunnelCheckLimits.LOST)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }
}
