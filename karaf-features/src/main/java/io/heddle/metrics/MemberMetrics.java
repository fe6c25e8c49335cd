package io.heddle.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.Map;

/** The members of the cluster, as this one sees them. */
final class MemberMetrics implements Topic {
  private final Sources sources;
  private final Series term;
  private final Series up;
  private final Series leader;
  private final Series lag;
  private final Series diverged;

  MemberMetrics(Sources sources, MeterRegistry registry) {
    this.sources = sources;
    this.term = gauge(registry, "term", "Raft term; it grows with each election");
    this.up = gauge(registry, "member.up", "Whether the member responds");
    this.leader = gauge(registry, "member.leader", "Whether the member is the leader");
    this.lag =
        gauge(registry, "member.lag.revisions", "Revisions that the member has not yet applied");
    this.diverged =
        gauge(
            registry,
            "member.diverged",
            "Whether the member's history differs, so that it needs heddle resync");
  }

  private static Series gauge(MeterRegistry registry, String name, String description) {
    return new Series(registry, Series.Type.GAUGE, "heddle.raft." + name, description);
  }

  @Override
  public void refresh() {
    var cluster = sources.cluster();
    long revision = sources.store().snapshot().revision();
    Map<Tags, Double> live = new HashMap<>();
    Map<Tags, Double> leading = new HashMap<>();
    Map<Tags, Double> behind = new HashMap<>();
    Map<Tags, Double> differing = new HashMap<>();
    var names = cluster.diverged();
    for (var member : cluster.members()) {
      var labels = Tags.of("member", member.name());
      live.put(labels, member.live() ? 1.0 : 0.0);
      leading.put(labels, member.leads() ? 1.0 : 0.0);
      differing.put(labels, names.contains(member.name()) ? 1.0 : 0.0);
      member
          .told()
          .ifPresent(told -> behind.put(labels, (double) Math.max(0, revision - told.revision())));
    }
    term.replace(Map.of(Tags.empty(), (double) cluster.term()));
    up.replace(live);
    leader.replace(leading);
    lag.replace(behind);
    diverged.replace(differing);
  }
}
