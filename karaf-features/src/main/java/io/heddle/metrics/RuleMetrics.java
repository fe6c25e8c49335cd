package io.heddle.metrics;

import io.heddle.model.counter.CounterReport;
import io.heddle.model.schema.Row;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Acl;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Packets that access rules dropped or rejected. The switches count them. Reading the counters may
 * take seconds if a host is silent, so an answer shows the latest ones that have arrived.
 */
final class RuleMetrics implements Topic {
  private static final Set<String> REFUSING = Set.of("drop", "reject");

  private final Sources sources;
  private final Scheduler scheduler;
  private final Series dropped;
  private volatile CounterReport latest = CounterReport.NONE;
  private long due;

  RuleMetrics(Sources sources, MeterRegistry registry, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.due = scheduler.nanos();
    this.sources = sources;
    this.dropped =
        new Series(
            registry,
            Series.Type.COUNTER,
            "heddle.acl.refused.packets",
            "Packets that an access rule dropped or rejected, by the rule's name or UUID");
  }

  @Override
  public void refresh() {
    var rules =
        sources.store().snapshot().rows(Acl.class).values().stream()
            .filter(row -> REFUSING.contains(row.as(Acl.class).getAction()))
            .collect(Collectors.toMap(Row::uuid, row -> row));
    if (!rules.isEmpty() && scheduler.nanos() - due >= 0) {
      due = scheduler.nanos() + MetricsLimits.RULES_EVERY.toNanos();
      BackgroundTasks.whenComplete(
          sources.counters().read(rules.keySet()),
          (report, failure) -> {
            if (failure == null) {
              latest = report;
            }
          });
    }
    Map<Tags, Double> counts = new HashMap<>();
    latest.rows().entrySet().stream()
        .filter(entry -> rules.containsKey(entry.getKey()))
        .sorted(Comparator.comparing(entry -> -entry.getValue().packets()))
        .limit(MetricsLimits.RULES)
        .forEach(
            entry ->
                counts.merge(
                    labels(rules.get(entry.getKey())),
                    (double) entry.getValue().packets(),
                    Double::sum));
    dropped.replace(counts);
  }

  private static Tags labels(Row row) {
    var rule = row.as(Acl.class);
    var name = rule.getName().isEmpty() ? row.uuid().toString() : rule.getName();
    return Tags.of("rule", name, "action", rule.getAction());
  }
}
