package io.heddle.metrics;

import io.heddle.model.problem.Problem;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Commits, compiling and problems. */
final class NetworkMetrics implements Topic {
  private final Sources sources;
  private final Series commits;
  private final Series compiled;
  private final Series problems;

  NetworkMetrics(Sources sources, MeterRegistry registry) {
    this.sources = sources;
    this.commits =
        new Series(
            registry,
            Series.Type.COUNTER,
            "heddle.commits",
            "Commits since the cluster was created");
    this.compiled =
        new Series(
            registry,
            Series.Type.GAUGE,
            "heddle.compile.lag.revisions",
            "Revisions that are committed but not yet compiled into flows");
    this.problems =
        new Series(
            registry,
            Series.Type.GAUGE,
            "heddle.problems",
            "Current problems of the whole cluster by kind of row and impact; each member has all");
    FunctionTimer.builder(
            "heddle.compile",
            sources.progress(),
            progress -> progress.compiling().runs(),
            progress -> progress.compiling().nanoseconds(),
            TimeUnit.NANOSECONDS)
        .description("Runs of the compiler, and the time that they took")
        .register(registry);
  }

  @Override
  public void refresh() {
    long done = sources.progress().compiled();
    long revision = sources.store().snapshot().revision();
    commits.replace(Map.of(Tags.empty(), (double) revision));
    compiled.replace(Map.of(Tags.empty(), (double) Math.max(0, revision - done)));
    problems.replace(
        sources.problems().byRow().stream()
            .collect(
                Collectors.groupingBy(NetworkMetrics::labels, Collectors.summingDouble(p -> 1))));
  }

  private static Tags labels(Problem problem) {
    return Tags.of(
        "kind",
        problem.kind(),
        "security",
        Boolean.toString(problem.security()),
        "impact",
        problem.impact().text());
  }
}
