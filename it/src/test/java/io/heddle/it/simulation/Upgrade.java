package io.heddle.it.simulation;

import io.heddle.model.schema.FormatVersion;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A rolling upgrade under faults. The members begin with the previous format version, and some get
 * the new one with their next start. The cluster may not be raised while an old member can return.
 */
final class Upgrade {
  private final SimulatedCluster cluster;

  /** Call it before the members start. */
  Upgrade(SimulatedCluster cluster) {
    this.cluster = cluster;
    cluster.members().forEach(member -> member.install(FormatVersion.OLDEST));
    cluster.log().observe(entry -> allSupport(FormatVersion.of(entry.result().snapshot())));
  }

  /** Upgrades some members now, and others whenever a fault restarts them. */
  void begin(RandomGenerator random, Consumer<SimulatedMember> restart) {
    for (var member : cluster.members()) {
      int way = random.nextInt(4);
      if (way > 0) {
        member.install(FormatVersion.VERSION);
      }
      if (way > 1) {
        restart.accept(member);
      }
    }
  }

  void finish(Consumer<SimulatedMember> restart) {
    for (var member : cluster.members()) {
      if (member.formatVersion() < FormatVersion.VERSION) {
        member.install(FormatVersion.VERSION);
        restart.accept(member);
      }
    }
  }

  List<String> lacking() {
    int newest =
        cluster.members().stream().mapToInt(SimulatedMember::formatVersion).min().orElseThrow();
    return FormatVersion.of(cluster.log().newest()) == newest
        ? List.of()
        : List.of("the cluster lacks format version " + newest);
  }

  private void allSupport(int version) {
    for (var member : cluster.members()) {
      if (member.formatVersion() < version) {
        cluster.story().fail(member.name() + " does not support format version " + version);
      }
    }
  }
}
