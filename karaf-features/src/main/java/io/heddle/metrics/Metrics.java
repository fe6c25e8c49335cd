package io.heddle.metrics;

import io.heddle.runtime.Scheduler;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import java.util.Set;

/** All metrics, in the text format of Prometheus. */
public final class Metrics implements AutoCloseable {
  /** Micrometer's metrics whose names Prometheus' conventions do not allow. */
  private static final Set<String> UNCONVENTIONAL = Set.of("process.cpu.time", "system.cpu.count");

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics collections = new JvmGcMetrics();
  private final List<Topic> topics;

  public Metrics(Sources sources, Scheduler scheduler) {
    registry
        .config()
        .meterFilter(MeterFilter.deny(metric -> UNCONVENTIONAL.contains(metric.getName())));
    this.topics =
        List.of(
            new NetworkMetrics(sources, registry),
            new HostMetrics(sources, registry),
            new BackendMetrics(sources, registry),
            new TrafficMetrics(sources, registry),
            new MemberMetrics(sources, registry),
            new LoopMetrics(registry),
            new KubernetesMetrics(registry),
            new BgpMetrics(sources, registry),
            new RuleMetrics(sources, registry, scheduler));
    collections.bindTo(registry);
    List.of(
            new JvmMemoryMetrics(),
            new JvmThreadMetrics(),
            new ProcessorMetrics(),
            new FileDescriptorMetrics(),
            new UptimeMetrics())
        .forEach(binder -> binder.bindTo(registry));
  }

  /** Returns the current values. */
  public synchronized String text() {
    topics.forEach(Topic::refresh);
    return registry.scrape();
  }

  @Override
  public void close() {
    collections.close();
    registry.close();
  }
}
