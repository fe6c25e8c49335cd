package io.heddle.metrics;

import io.heddle.model.activity.RepeatedLists;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;

/** The load that the watcher puts on Kubernetes' API server. */
final class KubernetesMetrics implements Topic {
  private final Series lists;

  KubernetesMetrics(MeterRegistry registry) {
    this.lists =
        new Series(
            registry,
            Series.Type.COUNTER,
            "heddle.kubernetes.relists",
            "Lists of a resource that were repeated, mostly because its watch had broken; all counts new starts of the watcher");
  }

  @Override
  public void refresh() {
    var counts = new HashMap<Tags, Double>();
    RepeatedLists.counts()
        .forEach((resource, n) -> counts.put(Tags.of("resource", resource), n.doubleValue()));
    lists.replace(counts);
  }
}
