package io.heddle.it.simulation;

import io.heddle.compiler.Network;
import io.heddle.feature.Features;
import io.heddle.plan.Unit;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.Chassis;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * "Installed" is true: once a member says so of a revision, each switch has the flows of that
 * revision or a later one. A compiler of its own gives the expected flows.
 */
final class FlowInvariant {
  /** The time that a host may need to reach its owner after a fault between them. */
  private static final Duration RETURNING = Duration.ofSeconds(12);

  /** The time that an owner waits for a host that has not reached it yet, less a margin. */
  private static final Duration AWAITED = Duration.ofSeconds(9);

  private static final int USUAL_FLOWS = 2_000;

  private record Way(SimulatedHost host, SimulatedMember member) {}

  private record Plan(List<Unit> units, long hash) {
    static Plan of(List<Unit> units) {
      var cookies = new HashSet<Long>(USUAL_FLOWS);
      units.forEach(unit -> unit.flows().forEach(flow -> cookies.add(flow.cookie())));
      return new Plan(units, FlowInvariant.hash(cookies));
    }
  }

  private final SimulatedCluster cluster;
  private final Network network = new Network(Features.ALL);

  /** By the name of a host and the hash of its plan, the newest revision with that plan. */
  private final Map<String, Map<Long, Long>> plans = new HashMap<>();

  /** By the name of a host. Most revisions change few plans. */
  private final Map<String, Plan> newest = new HashMap<>();

  private final Map<Way, Duration> broken = new HashMap<>();

  /** The last time at which the owner of a host did not own it, or did not run. */
  private final Map<Way, Duration> unowned = new HashMap<>();

  /** The last time at which a host could count as gone. */
  private final Map<SimulatedHost, Duration> excused = new HashMap<>();

  FlowInvariant(SimulatedCluster cluster) {
    this.cluster = cluster;
    cluster.log().observe(this::compile);
  }

  /** Notes the faults of hosts. To be called often, and after each fault. */
  void watch() {
    var now = cluster.time().elapsed();
    for (var host : cluster.hosts()) {
      var owner = cluster.owner(host);
      for (var member : cluster.members()) {
        var way = new Way(host, member);
        if (!host.runs() || !cluster.wires().isGood(host.address(), member.address())) {
          broken.put(way, now);
        }
        if (!owner.equals(Optional.of(member)) || member.life().isEmpty()) {
          unowned.put(way, now);
        } else if (mayBeGone(way, now)) {
          excused.put(host, now);
        }
      }
    }
  }

  private boolean mayBeGone(Way way, Duration now) {
    var owned = now.minus(unowned.getOrDefault(way, Duration.ZERO));
    return (broken.containsKey(way) && now.minus(broken.get(way)).compareTo(RETURNING) <= 0)
        || (way.member().wasBusyLately() && owned.compareTo(AWAITED) > 0);
  }

  /** The hosts among these that lack the flows of the newest revision, in words. */
  List<String> lacking(List<SimulatedHost> hosts) {
    return hosts.stream()
        .filter(host -> revision(host) != cluster.log().newest().revision())
        .map(host -> host.name() + " has the flows of revision " + revision(host))
        .toList();
  }

  /** Waits at a member until a revision is installed, as a client does, and checks it then. */
  void await(SimulatedMember member, long revision) {
    watch();
    var asked = cluster.time().elapsed();
    member
        .life()
        .ifPresent(
            life ->
                BackgroundTasks.whenComplete(
                    life.boards.progress().whenInstalled(revision),
                    (nothing, failure) -> {
                      cluster
                          .story()
                          .tell(member.name() + " reports revision " + revision + " as installed");
                      watch();
                      for (var host : cluster.hosts()) {
                        if (revision(host) < revision
                            && excused.getOrDefault(host, Duration.ZERO).compareTo(asked) < 0) {
                          cluster
                              .story()
                              .fail(
                                  member.name()
                                      + " reports revision "
                                      + revision
                                      + " as installed, but "
                                      + host.name()
                                      + " has the flows of "
                                      + revision(host));
                        }
                      }
                    }));
  }

  /** The newest revision whose plan the host's switch has; 0 if there is none. */
  private long revision(SimulatedHost host) {
    return plans
        .getOrDefault(host.name(), Map.of())
        .getOrDefault(hash(host.bridge().cookies()), 0L);
  }

  private void compile(SimulatedLog.Entry entry) {
    var changes = entry.result().changes();
    if (changes.isEmpty()) {
      return;
    }
    var after = entry.result().snapshot();
    network.update(after.valid(), entry.before().validChanges(after, changes));
    for (var chassis : after.rows(Chassis.class).values()) {
      if (network.placed(chassis.uuid())) {
        var units = network.plan(chassis.uuid()).toList();
        var last = newest.get(chassis.name());
        var plan = last != null && last.units().equals(units) ? last : Plan.of(units);
        newest.put(chassis.name(), plan);
        plans
            .computeIfAbsent(chassis.name(), name -> new HashMap<>())
            .put(plan.hash(), after.revision());
      }
    }
  }

  /** Cookies are hashes already. */
  private static long hash(Set<Long> cookies) {
    return cookies.stream().mapToLong(Long::longValue).sum();
  }
}
