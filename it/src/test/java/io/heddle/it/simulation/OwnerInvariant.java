package io.heddle.it.simulation;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * A host that its owner cannot reach gets another owner, if the cluster is healthy and another
 * member reaches it.
 */
final class OwnerInvariant {
  /** The time for the owner to notice the silence, and for the leader to trust that. */
  static final Duration LIMIT = Duration.ofSeconds(30);

  private record Way(SimulatedHost host, SimulatedMember member) {}

  private final SimulatedCluster cluster;
  private final Map<Way, Duration> strandedSince = new HashMap<>();

  OwnerInvariant(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /** To be called often, and after each fault. */
  void watch() {
    var now = cluster.time().elapsed();
    var stranded =
        cluster.hosts().stream()
            .flatMap(host -> cluster.owner(host).map(owner -> new Way(host, owner)).stream())
            .filter(this::isStranded)
            .toList();
    strandedSince.keySet().retainAll(stranded);
    for (var way : stranded) {
      if (now.minus(strandedSince.computeIfAbsent(way, first -> now)).compareTo(LIMIT) > 0) {
        cluster
            .story()
            .fail(way.member().name() + " keeps " + way.host().name() + " without reaching it");
      }
    }
  }

  private boolean isStranded(Way way) {
    var host = way.host().address();
    return !cluster.wires().passes(host, way.member().address())
        && way.host().runs()
        && cluster.members().stream().allMatch(this::isHealthy)
        && cluster.members().stream()
            .anyMatch(other -> cluster.wires().isGood(host, other.address()));
  }

  private boolean isHealthy(SimulatedMember member) {
    return member.isReady()
        && !member.wasBusyLately()
        && member.life().orElseThrow().scheduler.isQuick()
        && RowInvariants.shares(cluster.log().newest()).containsKey(member.name())
        && cluster.members().stream()
            .allMatch(other -> cluster.wires().isGood(member.address(), other.address()));
  }
}
