package io.heddle.it.simulation;

import io.heddle.compiler.Network;
import io.heddle.feature.Features;
import io.heddle.flow.Flow;
import io.heddle.model.BackgroundTasks;
import io.heddle.v1.Chassis;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * "Installed" is true: once a member says so of a revision, each switch has the flows of that
 * revision or a later one. A compiler of its own gives the expected flows.
 */
final class FlowInvariant {
  /** The time that a host may need to reach its owner after a fault between them. */
  private static final Duration RETURNING = Duration.ofSeconds(12);

  private record Way(SimulatedHost host, SimulatedMember member) {}

  private final SimulatedCluster cluster;
  private final Network network = new Network(Features.ALL);

  /** By the name of a host and the hash of its plan, the newest revision with that plan. */
  private final Map<String, Map<Long, Long>> plans = new HashMap<>();

  private final Map<Way, Duration> broken = new HashMap<>();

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
      for (var member : cluster.members()) {
        if (!host.runs() || !cluster.wires().isGood(host.address(), member.address())) {
          broken.put(new Way(host, member), now);
        }
      }
    }
    if (broken.values().removeIf(at -> now.minus(at).compareTo(RETURNING) > 0)
        || !broken.isEmpty()) {
      broken.keySet().stream()
          .filter(way -> cluster.owner(way.host()).equals(Optional.of(way.member())))
          .forEach(way -> excused.put(way.host(), now));
    }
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
  long revision(SimulatedHost host) {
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
        var cookies =
            network
                .plan(chassis.uuid())
                .flatMap(unit -> unit.flows().stream())
                .map(Flow::cookie)
                .collect(Collectors.toSet());
        plans
            .computeIfAbsent(chassis.name(), name -> new HashMap<>())
            .put(hash(cookies), after.revision());
      }
    }
  }

  /** Cookies are hashes already. */
  private static long hash(Set<Long> cookies) {
    return cookies.stream().mapToLong(Long::longValue).sum();
  }
}
