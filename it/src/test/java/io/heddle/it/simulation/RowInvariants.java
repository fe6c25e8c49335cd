package io.heddle.it.simulation;

import io.heddle.model.cluster.Ownership;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Acl;
import io.heddle.v1.Chassis;
import io.heddle.v1.Division;
import io.heddle.v1.Guard;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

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
              onlyServingMembersGain(entry.before(), entry.result().snapshot());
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

  /**
   * The first division precedes all hosts. A leader with old news may err. The hosts of a lost
   * member cannot wait.
   */
  private void onlyServingMembersGain(Snapshot from, Snapshot to) {
    var before = Ownership.of(from, "", false);
    var after = Ownership.of(to, "", false);
    if (!before.agreed() || before.epoch() == after.epoch()) {
      return;
    }
    var gaining = new TreeSet<>(after.shares().keySet());
    gaining.removeAll(before.shares().keySet());
    for (var host : from.rows(Chassis.class).values()) {
      var former = before.owner(host.name()).orElseThrow();
      after
          .owner(host.name())
          .filter(owner -> !owner.equals(former) && after.shares().containsKey(former))
          .ifPresent(gaining::add);
    }
    watch();
    var recently = cluster.time().elapsed().minus(NEWS);
    for (var member : gaining) {
      if (troubled.compareTo(recently) < 0
          && serving.getOrDefault(member, Duration.ZERO).compareTo(recently) < 0) {
        cluster.story().fail(member + " gains hosts although it does not listen for them");
      }
    }
  }
}
