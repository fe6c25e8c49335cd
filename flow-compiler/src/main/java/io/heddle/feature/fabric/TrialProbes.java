package io.heddle.feature.fabric;

import io.heddle.framework.punt.PacketInServices;
import io.heddle.framework.punt.TunnelTrials;
import io.heddle.framework.punt.TunnelTrials.Trial;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.host.TransportZones;
import io.heddle.model.host.TunnelPlan;
import io.heddle.model.net.TunnelProtocol;
import io.heddle.model.net.TunnelUse;
import io.heddle.model.problem.Problem;
import io.heddle.model.state.Snapshot;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Loop;
import io.heddle.v1.Chassis;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Carries out {@link TunnelTrials}, and reports new tunnels that lose their probes. */
final class TrialProbes {
  private static final String SOURCE = "tunnel-trials";

  private record Running(CompletableFuture<Void> passed, long since, TrialRounds rounds) {}

  private final PacketInServices services;
  private final Alarm alarm;

  /** In the order of their turns. */
  private final Map<Trial, Running> running = new LinkedHashMap<>();

  private Map<ChassisPair, Optional<TunnelProtocol>> reported = Map.of();

  // Derived from one snapshot.
  private Snapshot snapshot = Snapshot.empty();
  private TunnelPlan plan = TunnelPlan.of(snapshot);
  private final Map<UUID, Chassis> chassis = new HashMap<>();
  private final Map<Integer, UUID> byKey = new HashMap<>();
  private final Map<UUID, Set<TunnelProtocol>> protocols = new HashMap<>();

  TrialProbes(PacketInServices services, Loop loop) {
    this.services = services;
    this.alarm =
        new Alarm(loop, services.scheduler()::nanos, TunnelCheckLimits.TRIAL_TICK, this::run);
    services.trials().onStart(alarm::soon);
    alarm.soon();
  }

  /** Sends the probes of one round, and ends the trials that have passed. */
  private synchronized void run() {
    var open = services.trials().open();
    running.values().removeIf(state -> state.passed().isDone());
    if (open.isEmpty() && reported.isEmpty()) {
      return;
    }
    long now = services.scheduler().nanos();
    open.forEach(
        (t, passed) -> running.putIfAbsent(t, new Running(passed, now, new TrialRounds())));
    follow(services.store().snapshot());
    var owners = services.ownership().apply(snapshot);
    for (var trial : running.keySet().stream().limit(TunnelCheckLimits.TRIALS).toList()) {
      var state = running.remove(trial);
      running.put(trial, state);
      state.rounds().targets(targets(trial, owners));
      if (hasPassed(trial, state, now)) {
        state.passed().complete(null);
      } else if (services.switches().reaches(trial.chassis())) {
        probe(trial, state.rounds(), now);
      }
    }
    report();
    alarm.soon();
  }

  /**
   * Takes a returned probe.
   *
   * @param key that of the chassis that has returned it
   * @param source its source MAC
   */
  synchronized void answered(UUID to, int key, long source) {
    running.forEach(
        (trial, state) -> {
          if (trial.chassis().equals(to) && source == source(trial)) {
            state.rounds().answeredByNew(key);
          } else if (trial.chassis().equals(to) && source == 0) {
            state.rounds().answeredByOld(key);
          }
        });
  }

  void close() {
    services.problems().replace(SOURCE, List.of());
  }

  private void follow(Snapshot newest) {
    if (newest.revision() != snapshot.revision()) {
      snapshot = newest;
      plan = TunnelPlan.of(snapshot);
      chassis.clear();
      byKey.clear();
      protocols.clear();
      RemoteChassis.others(snapshot).forEach(row -> chassis.put(row.uuid(), row.as(Chassis.class)));
      chassis.forEach((uuid, row) -> byKey.put(row.getChassisKey(), uuid));
    }
  }

  private Set<TunnelProtocol> protocols(UUID of) {
    return protocols.computeIfAbsent(of, c -> TunnelReport.protocols(snapshot, plan, c));
  }

  private static long source(Trial trial) {
    if (trial instanceof TunnelTrials.Shared shared) {
      return TunnelProbes.by(shared.protocol());
    }
    return trial instanceof TunnelTrials.Own ? TunnelProbes.BY_OWN : 0;
  }

  private Set<Integer> targets(Trial trial, Ownership owners) {
    var from = trial.chassis();
    Predicate<UUID> concerned;
    if (trial instanceof TunnelTrials.Shared shared) {
      // A chassis that gets the port later has this one among the targets of its own trial.
      concerned =
          to ->
              Optional.ofNullable(plan.of(to).get(shared.protocol()))
                  .filter(tunnel -> TunnelUse.of(tunnel.getUse()).receives())
                  .isPresent();
    } else if (trial instanceof TunnelTrials.Own) {
      concerned = to -> !Collections.disjoint(plan.of(from).keySet(), plan.of(to).keySet());
    } else {
      long after = ((TunnelTrials.First) trial).after();
      concerned =
          to ->
              (isInUserspace(from) || isInUserspace(to))
                  && snapshot.row(Chassis.class, to).orElseThrow().created() > after
                  && (services.switches().reaches(to) || !owners.owns(chassis.get(to).getName()))
                  && !Collections.disjoint(protocols(from), protocols(to));
    }
    return chassis.keySet().stream()
        .filter(to -> chassis.containsKey(from) && !to.equals(from))
        .filter(to -> TransportZones.connect(from, to, snapshot))
        .filter(concerned)
        .map(to -> chassis.get(to).getChassisKey())
        .collect(Collectors.toSet());
  }

  private boolean isInUserspace(UUID host) {
    return chassis.get(host).getOtherConfigOrDefault("datapath-type", "").equals("netdev");
  }

  private boolean hasPassed(Trial trial, Running state, long now) {
    var rounds = state.rounds();
    if (trial instanceof TunnelTrials.First) {
      return rounds.loseNothing()
          || now - state.since() >= TunnelCheckLimits.FIRST_PROBES.toNanos();
    }
    return rounds.loseNothing()
        && (trial instanceof TunnelTrials.Own || rounds.hasCarried() || isAlone(trial.chassis()));
  }

  private boolean isAlone(UUID host) {
    return chassis.keySet().stream()
        .allMatch(
            c ->
                c.equals(host)
                    || protocols(c).isEmpty()
                    || !TransportZones.connect(host, c, snapshot));
  }

  private void probe(Trial trial, TrialRounds rounds, long now) {
    long source = source(trial);
    for (int key : rounds.next(now)) {
      services.switches().inject(trial.chassis(), TunnelProbes.to(key, TunnelProbes.SHORT, source));
      if (source != 0 && rounds.isInDoubt(key)) {
        services.switches().inject(trial.chassis(), TunnelProbes.to(key, TunnelProbes.SHORT, 0));
      }
    }
  }

  private void report() {
    var blocked = new HashMap<ChassisPair, Optional<TunnelProtocol>>();
    running.forEach(
        (trial, state) -> {
          var protocol =
              trial instanceof TunnelTrials.Shared shared
                  ? Optional.of(shared.protocol())
                  : Optional.<TunnelProtocol>empty();
          state.rounds().blocked().stream()
              .filter(byKey::containsKey)
              .forEach(k -> blocked.put(new ChassisPair(trial.chassis(), byKey.get(k)), protocol));
        });
    if (!blocked.equals(reported)) {
      reported = blocked;
      var pairs = new HashMap<Optional<TunnelProtocol>, Set<ChassisPair>>();
      blocked.forEach((pair, by) -> pairs.computeIfAbsent(by, p -> new HashSet<>()).add(pair));
      var found = new ArrayList<Problem>();
      pairs.forEach((by, lost) -> found.addAll(TunnelReport.ofTrial(snapshot, lost, by)));
      services.problems().replace(SOURCE, found);
    }
  }
}
