package io.heddle.analysis.trace;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.StatefulActions.BackendUse;
import io.heddle.framework.flow.StatefulActions.NatRule;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.BackendZones;
import io.heddle.framework.pipeline.NatChanges;
import io.heddle.framework.pipeline.NatRules;
import io.heddle.framework.plan.UnitKey;
import io.vavr.collection.HashMap;
import io.vavr.collection.LinkedHashMap;
import io.vavr.collection.Map;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Flows that the switches have learned from packets, and connections that they track. Immutable.
 * Neither expires.
 */
public final class LearnedState {
  public static final LearnedState NOTHING =
      new LearnedState(HashMap.empty(), HashMap.empty(), List.of(), Optional.empty(), Hashes.FIRST);

  /**
   * A learned flow.
   *
   * @param cookie cookie of the flow that learned it; both are deleted together
   * @param origin origin of that flow
   */
  public record Entry(Flow.Key key, List<Action> actions, long cookie, UnitKey origin) {
    public Entry {
      actions = List.copyOf(actions);
    }

    /**
     * Returns the flow that a packet makes the switch learn.
     *
     * @param by the flow with the action
     */
    static Entry of(Action.Learn learn, PacketState packet, Trace.Hit by) {
      var match = Match.ALL;
      var loads = new ArrayList<Action>();
      for (var spec : learn.specs()) {
        if (spec instanceof Action.Spec.MatchField m) {
          var mask = Bits.ones(m.width());
          match = match.and(m.to(), packet.get(m.from()).orElse(Bits.ZERO).and(mask), mask);
        } else if (spec instanceof Action.Spec.MatchValue m) {
          match = match.and(m.to(), m.value(), Bits.ones(m.width()));
        } else if (spec instanceof Action.Spec.LoadField l) {
          loads.add(Action.load(l.to(), packet.get(l.from()).orElse(Bits.ZERO)));
        } else if (spec instanceof Action.Spec.LoadValue l) {
          loads.add(Action.load(l.to(), l.value()));
        }
      }
      var key = new Flow.Key(learn.table(), learn.priority(), match);
      return new Entry(key, loads, by.cookie(), by.origin());
    }

    @Override
    public String toString() {
      return key.table() + " " + key.priority() + " " + key.match() + " actions=" + actions;
    }
  }

  private final Map<UUID, Map<Flow.Key, Entry>> hosts;

  private final Map<UUID, TrackedConnections> connections;
  private final List<Set<ConnectionState>> assumed;

  /** The network in which the connections were tracked. */
  private final Optional<TracedNetwork> network;

  private final Hashes hashes;

  private LearnedState(
      Map<UUID, Map<Flow.Key, Entry>> hosts,
      Map<UUID, TrackedConnections> connections,
      List<Set<ConnectionState>> assumed,
      Optional<TracedNetwork> network,
      Hashes hashes) {
    this.hashes = hashes;
    this.hosts = hosts;
    this.connections = connections;
    this.assumed = List.copyOf(assumed);
    this.network = network;
  }

  /**
   * Returns a copy in which the next connection look-ups find these states, whatever is tracked.
   * The last state applies to all further look-ups.
   */
  public LearnedState assuming(List<Set<ConnectionState>> states) {
    return new LearnedState(hosts, connections, states, network, hashes);
  }

  /** Returns a copy in which the switches choose by these hashes. */
  public LearnedState choosingBy(Hashes others) {
    return new LearnedState(hosts, connections, assumed, network, others);
  }

  Hashes hashes() {
    return hashes;
  }

  Optional<Set<ConnectionState>> assumed() {
    return assumed.stream().findFirst();
  }

  /** Removes an assumed state after a look-up has used it. */
  LearnedState assumedOnce() {
    return assuming(assumed.size() > 1 ? assumed.subList(1, assumed.size()) : assumed);
  }

  /** Connections that a host tracks. */
  public TrackedConnections connections(UUID chassis) {
    return connections.getOrElse(chassis, TrackedConnections.NONE);
  }

  public LearnedState with(UUID chassis, TrackedConnections tracked) {
    return new LearnedState(hosts, connections.put(chassis, tracked), assumed, network, hashes);
  }

  /** Adds a flow that a host learned; replaces one with the same key. */
  public LearnedState with(UUID chassis, Entry entry) {
    var flows = hosts.getOrElse(chassis, LinkedHashMap.empty()).put(entry.key(), entry);
    return new LearnedState(hosts.put(chassis, flows), connections, assumed, network, hashes);
  }

  /**
   * Removes everything learned by flows that the fabric no longer has, and the connections in zones
   * that their owners no longer use. Switches delete these when the zone is used again.
   */
  public LearnedState in(TracedNetwork fabric) {
    if (network.equals(Optional.of(fabric))) {
      return this;
    }
    var chassis = fabric.hosts().stream().map(TracedNetwork.Host::chassis).toList();
    return new LearnedState(
        hosts
            .filterKeys(chassis::contains)
            .map(
                (host, flows) ->
                    new io.vavr.Tuple2<>(
                        host, flows.filterValues(e -> fabric.rules(host).has(e.cookie())))),
        connections
            .filterKeys(chassis::contains)
            .map((host, tracked) -> new io.vavr.Tuple2<>(host, kept(tracked, host, fabric))),
        assumed,
        Optional.of(fabric),
        hashes);
  }

  private TrackedConnections kept(TrackedConnections tracked, UUID host, TracedNetwork fabric) {
    var now = fabric.rules(host).zones();
    var kept = tracked;
    for (var use : network.orElse(fabric).rules(host).zones()) {
      if (!now.contains(use)) {
        kept = kept.flushed(use.zone());
      }
    }
    var uses = fabric.rules(host).backends();
    var before = network.orElse(fabric).rules(host).backends();
    var removed =
        before.stream()
            .filter(use -> use.rule().isEmpty() && !use.declaresService() && !uses.contains(use));
    var added = uses.stream().filter(use -> use.declaresService() && !before.contains(use));
    var ended = Stream.concat(removed, added.map(use -> use.untranslated())).toList();
    var zones = new BackendZones();
    if (!ended.isEmpty()) {
      network.orElse(fabric).rules(host).addTo(zones);
      fabric.rules(host).addTo(zones);
    }
    for (var use : ended) {
      var in = zones.of(use);
      kept = kept.without(use, zone -> in.isEmpty() || in.get().contains(zone));
    }
    var rules = rulesByZone(uses);
    for (var former : rulesByZone(before).entrySet()) {
      var present = rules.getOrDefault(former.getKey(), Set.of());
      var after = NatRules.of(present);
      for (var outdated : NatChanges.outdated(former.getValue(), present, after)) {
        kept = kept.without(outdated, NatChanges.released(outdated, after).isPresent());
      }
    }
    return kept;
  }

  private static java.util.Map<Integer, Set<NatRule>> rulesByZone(Set<BackendUse> uses) {
    return uses.stream()
        .flatMap(use -> use.rule().stream())
        .collect(Collectors.groupingBy(NatRule::zone, Collectors.toSet()));
  }

  /** Flows that one host has learned, oldest first. */
  public List<Entry> of(UUID chassis) {
    return hosts.getOrElse(chassis, LinkedHashMap.empty()).values().toJavaList();
  }

  Optional<Entry> matching(UUID chassis, Table table, Function<Field, Optional<Bits>> fields) {
    return of(chassis).stream()
        .filter(e -> e.key().table() == table && e.key().match().matches(fields))
        .max(Comparator.comparingInt(e -> e.key().priority()));
  }
}
