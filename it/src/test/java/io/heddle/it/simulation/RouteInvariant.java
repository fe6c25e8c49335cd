package io.heddle.it.simulation;

import com.google.common.collect.Sets;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LearnedNextHops;
import io.heddle.v1.LearnedRoute;
import io.heddle.v1.LogicalRouter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * No fault of members changes routes: they never take the floating IP back from a peer, and the
 * router keeps the next hop of each peer that some member can reach.
 */
final class RouteInvariant {
  /** The time from a fault of a peer's links until a session that it has ended is back. */
  private static final Duration AFTERMATH = Duration.ofSeconds(60);

  private final SimulatedCluster cluster;

  /** The last time at which no healthy member could reach a peer. */
  private final Map<SimulatedPeer, Duration> unreachable = new HashMap<>();

  RouteInvariant(SimulatedCluster cluster) {
    this.cluster = cluster;
    for (var peer : cluster.peers()) {
      peer.onWithdrawal(
          (member, network) ->
              cluster.story().fail(member + " takes " + network + " back from " + peer.name()));
    }
    cluster.log().observe(entry -> keepsNextHops(entry.before(), entry.result().snapshot()));
  }

  /** To be called often, and after each fault. */
  void watch() {
    for (var peer : cluster.peers()) {
      if (cluster.members().stream().noneMatch(member -> reaches(member, peer))) {
        unreachable.put(peer, cluster.time().elapsed());
      }
    }
  }

  /** What is missing once all faults are over. */
  List<String> lacking() {
    var lacking = new ArrayList<String>();
    for (var peer : cluster.peers()) {
      if (!nextHops(cluster.log().newest()).contains(peer.nextHop())) {
        lacking.add("the router lacks the route of " + peer.name());
      }
      cluster.members().stream()
          .filter(member -> !peer.routes(member.address()).equals(Set.of(Tenant.ANNOUNCED)))
          .forEach(member -> lacking.add(peer.name() + " lacks the route of " + member.name()));
    }
    return lacking;
  }

  private boolean reaches(SimulatedMember member, SimulatedPeer peer) {
    return cluster.wires().isGood(member.address(), peer.address())
        && member.life().filter(life -> life.scheduler.runs()).isPresent();
  }

  private void keepsNextHops(Snapshot before, Snapshot after) {
    var lost = Sets.difference(nextHops(before), nextHops(after));
    var recently = cluster.time().elapsed().minus(AFTERMATH);
    for (var peer : cluster.peers()) {
      if (lost.contains(peer.nextHop())
          && unreachable.getOrDefault(peer, recently).compareTo(recently) <= 0) {
        cluster
            .story()
            .fail(
                "revision "
                    + after.revision()
                    + " removes the next hop of "
                    + peer.name()
                    + ", which a member can reach");
      }
    }
  }

  private static Set<String> nextHops(Snapshot snapshot) {
    return nextHops(snapshot, Tenant.ROUTER);
  }

  static Set<String> nextHops(Snapshot snapshot, String router) {
    var routers = snapshot.index(LogicalRouter.class, "name", router);
    return snapshot.rows(LearnedRoute.class).values().stream()
        .filter(
            row -> routers.contains(UUID.fromString(row.as(LearnedRoute.class).getLogicalRouter())))
        .flatMap(
            row ->
                snapshot
                    .get(
                        LearnedNextHops.class,
                        UUID.fromString(row.as(LearnedRoute.class).getNexthops()))
                    .stream())
        .flatMap(hops -> hops.getPortsMap().keySet().stream())
        .collect(Collectors.toSet());
  }
}
