package io.heddle.feature.fabric;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Finds tunnels that carry only short packets, because the network between the hosts has a smaller
 * MTU than they report. Each probe takes another path of its tunnel, but a path that loses one gets
 * the next ones too. Not thread-safe.
 */
final class LongProbes {
  /**
   * Rounds in which a chassis gets long probes although it returns nothing. More would wait in a
   * stalled connection, and reach the other hosts as one burst.
   */
  private static final int UNHEARD_ROUNDS = 2;

  private final ProbeRounds rounds = new ProbeRounds(TunnelCheckLimits.LONG_PROBES);

  /** Tunnels that have returned a short probe since the last round. */
  private final Set<ChassisPair> working = new HashSet<>();

  /** The rounds with long probes since each chassis last returned any probe. */
  private final Multiset<UUID> unheard = HashMultiset.create();

  /** The path of each tunnel whose last long probe has not returned. */
  private final Map<ChassisPair, Integer> paths = new HashMap<>();

  private final RandomGenerator random;
  private Set<ChassisPair> narrow = Set.of();

  LongProbes(RandomGenerator random) {
    this.random = random;
  }

  /** The path for the probes of a tunnel that is chosen, suspect or narrow. */
  int path(ChassisPair pair) {
    return paths.computeIfAbsent(pair, first -> random.nextInt(TunnelProbes.PATHS));
  }

  /** See {@link ProbeRounds#chassis}. */
  void chassis(Set<UUID> from, Set<UUID> to) {
    rounds.chassis(from, to);
    unheard.retainAll(from);
  }

  /** Tunnels that need a short probe, because they have not returned a long one. */
  Set<ChassisPair> suspects() {
    return rounds.unanswered();
  }

  /** Chooses the tunnels that need a long probe now. */
  List<ChassisPair> next(Predicate<ChassisPair> exists) {
    narrow = rounds.broken().stream().filter(working::contains).collect(Collectors.toSet());
    working.clear();
    paths.keySet().retainAll(rounds.unanswered());
    var pairs = rounds.next(exists.and(pair -> unheard.count(pair.from()) < UNHEARD_ROUNDS));
    pairs.stream().map(ChassisPair::from).distinct().forEach(unheard::add);
    return pairs;
  }

  /**
   * @param path empty for a probe that names none
   * @param isLong whether the answer is that to a long probe
   */
  void answered(ChassisPair pair, Optional<Integer> path, boolean isLong) {
    unheard.setCount(pair.from(), 0);
    if (path.filter(by -> by.equals(paths.get(pair))).isEmpty()) {
      return;
    }
    if (isLong) {
      rounds.answered(pair);
    } else {
      working.add(pair);
    }
  }

  void forget(UUID source) {
    rounds.forget(source);
  }

  /** Tunnels that returned short probes, but no long one, before the last round. */
  Set<ChassisPair> narrow() {
    return narrow;
  }
}
