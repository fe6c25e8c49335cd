package io.heddle.it.simulation;

import io.heddle.model.cluster.Ownership;
import io.heddle.runtime.BackgroundTasks;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * "Installed" is true: once a member says so of a revision, each switch has the flows of that
 * revision or a later one.
 */
final class FlowInvariant {
  /** The time that a host may need to reach its owner after a fault between them. */
  private static final Duration RETURNING = Duration.ofSeconds(12);

  /** The time that an owner waits for a host that has not reached it yet, less a margin. */
  private static final Duration AWAITED = Duration.ofSeconds(9);

  private record Way(SimulatedHost host, SimulatedMember member) {}

  private final SimulatedCluster cluster;
  private final ExpectedFlows expected;

  private final Map<Way, Duration> broken = new HashMap<>();

  /** The last time at which the owner of a host did not own it, or did not run. */
  private final Map<Way, Duration> unowned = new HashMap<>();

  /** The last time at which a host could count as gone. */
  private final Map<SimulatedHost, Duration> excused = new HashMap<>();

  FlowInvariant(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.expected = new ExpectedFlows(cluster.log());
  }

  /** Notes the faults of hosts. To be called often, and after each fault. */
  void watch() {
    var now = cluster.time().elapsed();
    for (var host : cluster.hosts()) {
      var owner = cluster.owner(host);
      for (var member : cluster.machines()) {
        var way = new Way(host, member);
        if (!host.runs() || !cluster.wires().isGood(host.address(), member.address())) {
          broken.put(way, now);
        }
        boolean owns = owner.equals(Optional.of(member));
        if (!(owns || awaits(way)) || member.life().isEmpty()) {
          unowned.put(way, now);
        }
        // The last report of a stopped owner counts until the next division.
        if (owns && mayBeGone(way, now)) {
          excused.put(host, now);
        }
      }
    }
  }

  private boolean mayBeGone(Way way, Duration now) {
    return (broken.containsKey(way) && now.minus(broken.get(way)).compareTo(RETURNING) <= 0)
        || hasGivenUp(way, now);
  }

  private boolean hasGivenUp(Way way, Duration now) {
    var owned = now.minus(unowned.getOrDefault(way, Duration.ZERO));
    return way.member().wasBusyLately() && owned.compareTo(AWAITED) > 0;
  }

  /** Whether a busy member takes itself for the owner. It may be cut off from later divisions. */
  private static boolean awaits(Way way) {
    return way.member().wasBusyLately()
        && way.member()
            .replica()
            .flatMap(own -> Ownership.of(own.snapshot(), "", false).owner(way.host().name()))
            .equals(Optional.of(way.member().name()));
  }

  /** The hosts among these that lack the flows of the newest revision, in words. */
  List<String> lacking(List<SimulatedHost> hosts) {
    return hosts.stream()
        .filter(host -> !expected.areOn(host, cluster.log().newest().revision()))
        .map(host -> host.name() + " lacks the flows of the newest revision")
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
                    (nothing, failure) -> installed(member, revision, asked)));
  }

  private void installed(SimulatedMember member, long revision, Duration asked) {
    var report = member.name() + " reports revision " + revision + " as installed";
    cluster.story().tell(report);
    watch();
    for (var host : cluster.hosts()) {
      var way = new Way(host, member);
      if (excused.getOrDefault(host, Duration.ZERO).compareTo(asked) < 0
          && !(awaits(way) && hasGivenUp(way, cluster.time().elapsed()))
          && !expected.areOn(host, revision)) {
        cluster.story().fail(report + ", but " + host.name() + " lacks its flows");
      }
    }
  }
}
