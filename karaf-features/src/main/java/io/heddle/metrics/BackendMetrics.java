package io.heddle.metrics;

import io.heddle.v1.ServiceMonitor;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.Comparator;
import java.util.stream.Collectors;

/** The results of health checks. */
final class BackendMetrics implements Topic {
  private final Sources sources;
  private final Series up;

  BackendMetrics(Sources sources, MeterRegistry registry) {
    this.sources = sources;
    this.up =
        new Series(
            registry,
            Series.Type.GAUGE,
            "heddle.backend.up",
            "Whether a backend passes its health check; each member has all");
  }

  @Override
  public void refresh() {
    up.replace(
        sources
            .store()
            .snapshot()
            .values(ServiceMonitor.class)
            .filter(ServiceMonitor::hasStatus)
            .sorted(
                Comparator.comparing(BackendMetrics::value)
                    .thenComparing(ServiceMonitor::getLogicalPort))
            .limit(MetricsLimits.BACKENDS)
            .collect(Collectors.toMap(BackendMetrics::labels, BackendMetrics::value, Math::min)));
  }

  private static double value(ServiceMonitor check) {
    return check.getStatus().equals("online") ? 1 : 0;
  }

  private static Tags labels(ServiceMonitor check) {
    var service = check.getProtocol() + (check.getPort() == 0 ? "" : "/" + check.getPort());
    return Tags.of("port", check.getLogicalPort(), "address", check.getIp(), "check", service);
  }
}
