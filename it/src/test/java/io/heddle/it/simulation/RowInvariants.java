package io.heddle.it.simulation;

import io.heddle.model.state.Snapshot;
import io.heddle.v1.Acl;
import io.heddle.v1.Division;
import io.heddle.v1.Guard;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** What must hold after each commit. */
final class RowInvariants {
  /** Reports of members are trusted for two seconds, and the commit takes its time too. */
  private static final Duration NEWS = Duration.ofSeconds(4);

  private final SimulatedCluster cluster;

  /** The last time at which a member listened for hosts. */
  private final Map<String, Duration> serving = new HashMap<>();

  /** The last time at which a member was paused, or had no good link with another one. */
  private Duration troubled = Duration.ZERO;

  RowInvariants(SimulatedCluster cluster) {
    this.cluster = cluster;
    cluster
        .log()
        .observe(
            entry -> {
              guardHolds(entry.result().snapshot());
              onlyServingMembersGain(shares(entry.before()), shares(entry.result().snapshot()));
            });
  }

  static Map<String, Integer> shares(Snapshot snapshot) {
    return snapshot.rows(Division.class).values().stream()
        .findFirst()
        .map(row -> row.as(Division.class).getSharesMap())
        .orElse(Map.of());
  }

  /** To be called often, and after each fault. */
  void watch() {
    var now = cluster.time().elapsed();
    for (var member : cluster.members()) {
      if (member.isReady()) {
        serving.put(member.name(), now);
      }
      if (member.life().filter(life -> !life.scheduler.isQuick()).isPresent()
          || cluster.members().stream()
              .anyMatch(other -> !cluster.wires().isGood(member.address(), other.address()))) {
        troubled = now;
      }
    }
  }

  /** The guard holds exactly while one of the two ACLs exists. */
  private void guardHolds(Snapshot snapshot) {
    if (!snapshot.rows(Guard.class).isEmpty()
        && Tenant.PROTECTION.stream().allMatch(acl -> snapshot.row(Acl.class, acl).isEmpty())) {
      cluster.story().fail("revision " + snapshot.revision() + " breaks the guard");
    }
  }

  /** The first division precedes all hosts. A leader with old news may err. */
  private void onlyServingMembersGain(Map<String, Integer> before, Map<String, Integer> after) {
    if (before.isEmpty() || before.equals(after)) {
      return;
    }
    watch();
    var recently = cluster.time().elapsed().minus(NEWS);
    new TreeMap<>(after)
        .forEach(
            (member, share) -> {
              if (share > before.getOrDefault(member, 0)
                  && troubled.compareTo(recently) < 0
                  && serving.getOrDefault(member, Duration.ZERO).compareTo(recently) < 0) {
                cluster.story().fail(member + " gains hosts although it does not listen for them");
              }
            });
  }
}
