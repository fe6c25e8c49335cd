package io.heddle.kubernetes.cluster;

import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouter;

/**
 * Decides whether the cluster closes what release 0.4.0 left open. A new cluster does. An upgraded
 * one waits for the setting, because its workloads may rely on that traffic. The router is the
 * watcher's first row, and records the decision.
 */
public final class StrictMode {
  /** The remedy for features that wait for it. */
  public static final String REMEDY = "set the chart's value strict (kubernetes.strict) to true";

  private static final String MARK = "k8s.heddle.io/strict";

  private StrictMode() {}

  /** Returns the settings with the decision. */
  public static ClusterSettings decide(ClusterSettings settings, Snapshot snapshot) {
    var stored =
        snapshot
            .get(LogicalRouter.class, Names.uuid(Names.ROUTER))
            .map(router -> router.containsExternalIds(MARK));
    return settings.withStrict(settings.strict().or(() -> stored).orElse(true));
  }

  public static void record(ClusterSettings settings, LogicalRouter.Builder router) {
    if (settings.isStrict()) {
      router.putExternalIds(MARK, "true");
    }
  }
}
