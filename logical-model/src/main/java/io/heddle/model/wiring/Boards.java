package io.heddle.model.wiring;

import io.heddle.model.activity.LogLevels;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.activity.OwnActivity;
import io.heddle.model.activity.Readiness;
import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.counter.TrafficTotals;
import io.heddle.model.observation.Observations;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.MatchCheck;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.PlanHashes;
import io.heddle.model.progress.Progress;
import io.heddle.model.wiring.LaterParts.CompilerAnswers;
import io.heddle.model.wiring.LaterParts.SwitchAnswers;
import io.heddle.runtime.Scheduler;
import io.heddle.tls.Tls;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The objects by which the bundles of one member tell each other about their state. They exist
 * before all parts, and outlast a restart of these.
 */
public record Boards(
    Problems problems,
    Progress progress,
    Readiness readiness,
    MatchCheck language,
    OwnActivity activity,
    Observations observations,
    LossyTunnels tunnels,
    CounterReader counters,
    TrafficTotals traffic,
    Reachability reachability,
    AccessAnalysis analysis,
    Announcements announcements,
    LogLevels logLevels) {
  private static final Logger LOG = LoggerFactory.getLogger(Boards.class);

  /** Returns the boards of a member that is starting. */
  public static Boards empty(LaterParts later, Scheduler scheduler) {
    return new Boards(
        new Problems(),
        new Progress(
            () ->
                later
                    .compiler()
                    .map(CompilerAnswers::plans)
                    .orElseGet(() -> CompletableFuture.completedFuture(PlanHashes.NONE))),
        new Readiness(scheduler::nanos),
        new MatchCheck(text -> later.compiler().flatMap(parts -> parts.language().fault(text))),
        () -> later.activity().orElse(OwnActivity.UNKNOWN).read(),
        new Observations(
            scheduler.clock(), () -> later.switches().map(SwitchAnswers::unsampled).orElse(0L)),
        new LossyTunnels(),
        rows ->
            later.switches().map(SwitchAnswers::counters).orElse(CounterReader.NOTHING).read(rows),
        new TrafficTotals(scheduler::nanos),
        new Reachability(() -> later.compiler().map(CompilerAnswers::reachability)),
        new AccessAnalysis(() -> later.compiler().map(CompilerAnswers::analysis)),
        new Announcements(),
        (logger, level) -> later.logLevels().orElse(LogLevels.FIXED).set(logger, level));
  }

  /** Reloads the files when they change, and reports their faults until the TLS is closed. */
  public void watch(Tls tls, InstantSource clock) {
    tls.watch(
        Tls.WATCH,
        renewed -> LOG.info("TLS uses new files: {}", renewed),
        fault -> {
          fault.ifPresent(LOG::warn);
          problems.replace(
              "tls",
              fault.stream().map(f -> problem(f, tls.usableUntil(), clock.instant())).toList());
        });
  }

  /** With an expired certificate, no host or client can connect. */
  static Problem problem(String fault, Instant expires, Instant now) {
    var impact = now.isAfter(expires) ? Impact.OUTAGE : Impact.DEGRADED;
    return new Problem(impact, "TLS", "files", fault + "; replace the files");
  }
}
