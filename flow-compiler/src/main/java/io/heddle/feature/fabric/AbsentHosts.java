package io.heddle.feature.fabric;

import io.heddle.framework.punt.PacketSender;
import io.heddle.model.progress.ConnectedHosts;
import io.heddle.model.state.Snapshot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Probes the hosts that are not connected to this member, to find out whether they still forward.
 * Each probe is followed by an echo, which the sending switch returns by itself. A probe counts as
 * lost only if its echo arrives, so a stalled connection proves nothing. Not thread-safe.
 */
final class AbsentHosts {
  /** Source MAC of these probes, and of their echoes. */
  private static final long PROBE = 0x0afe_0000_0010L;

  private static final long ECHO = 0x0afe_0000_0011L;

  private static final class State {
    /** The chassis whose probe has returned last; empty after a lost round. */
    private Optional<UUID> heardBy = Optional.empty();

    private boolean answered;
    private boolean echoed;
    private int lostRounds;

    void endRound() {
      if (echoed && !answered) {
        heardBy = Optional.empty();
        lostRounds = Math.min(lostRounds + 1, TunnelCheckLimits.LOST);
      }
      echoed = false;
      answered = false;
    }
  }

  private final PacketSender switches;
  private final Random random;
  private final LastContacts contacts;

  /** In the order of their turns. */
  private final LinkedHashMap<UUID, State> hosts = new LinkedHashMap<>();

  private final Map<Integer, UUID> byKey = new HashMap<>();

  AbsentHosts(PacketSender switches, ConnectedHosts connected, Random random) {
    this.switches = switches;
    this.contacts = new LastContacts(connected);
    this.random = random;
  }

  /**
   * Ends the last round, and sends the probes of the next one.
   *
   * @param absent the key of each host to probe
   * @param sources the connected chassis, ordered by key
   * @param exists whether there is a tunnel between two chassis
   */
  void probe(
      Map<UUID, Integer> absent, List<UUID> sources, Predicate<ChassisPair> exists, Snapshot rows) {
    contacts.update(rows);
    hosts.keySet().retainAll(absent.keySet());
    hosts.values().forEach(State::endRound);
    byKey.clear();
    absent.forEach(
        (host, key) -> {
          hosts.computeIfAbsent(host, first -> new State());
          byKey.put(key, host);
        });
    for (var host : hosts.keySet().stream().limit(TunnelCheckLimits.PROBES).toList()) {
      var state = hosts.get(host);
      hosts.putLast(host, state);
      var peers = contacts.knownTo(host, rows).and(one -> exists.test(new ChassisPair(one, host)));
      for (var from : choose(state, sources, peers)) {
        switches.inject(from, TunnelProbes.to(absent.get(host), TunnelProbes.SHORT, PROBE));
        switches.inject(from, TunnelProbes.echo(absent.get(host), ECHO));
      }
    }
  }

  /** A host may have become a peer of an absent one later, so the oldest always takes part. */
  private List<UUID> choose(State state, List<UUID> sources, Predicate<UUID> isPeer) {
    var proven = state.heardBy.filter(sources::contains).filter(isPeer);
    if (proven.isPresent()) {
      return List.of(proven.get());
    }
    var chosen = new LinkedHashSet<UUID>();
    sources.stream().filter(isPeer).findFirst().ifPresent(chosen::add);
    var shuffled = new ArrayList<>(sources);
    Collections.shuffle(shuffled, random);
    shuffled.stream().filter(isPeer).limit(TunnelCheckLimits.ABSENT_PEERS).forEach(chosen::add);
    return chosen.stream().limit(TunnelCheckLimits.ABSENT_PEERS).toList();
  }

  /**
   * Takes a returned probe of any kind.
   *
   * @param key that of the chassis that has returned it
   */
  void answered(UUID to, int key, long source) {
    var state = hosts.get(byKey.get(key));
    if (state != null && source == ECHO) {
      state.echoed = true;
    } else if (state != null) {
      state.answered = true;
      state.lostRounds = 0;
      state.heardBy = Optional.of(to);
    }
  }

  /** Hosts that have returned a probe of their last round. */
  Set<UUID> forwarding() {
    return having(state -> state.heardBy.isPresent());
  }

  /** Hosts that have returned nothing in {@link TunnelCheckLimits#LOST} rounds. */
  Set<UUID> silent() {
    return having(state -> state.lostRounds == TunnelCheckLimits.LOST);
  }

  private Set<UUID> having(Predicate<State> test) {
    return hosts.keySet().stream()
        .filter(host -> test.test(hosts.get(host)))
        .collect(Collectors.toSet());
  }
}
