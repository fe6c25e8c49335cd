package io.heddle.model.wiring;

import io.heddle.model.activity.LogLevels;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.activity.OwnActivity;
import io.heddle.model.activity.Readiness;
import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.counter.SwitchCounters;
import io.heddle.model.observation.Observations;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.MatchCheck;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.runtime.Scheduler;
import io.heddle.tls.Tls;
import java.time.Instant;
import java.time.InstantSource;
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
    SwitchCounters counters,
    Reachability reachability,
    AccessAnalysis analysis,
    Announcements announcements,
    LogLevels logLevels) {
  private static final Logger LOG = LoggerFactory.getLogger(Boards.class);

  /** Returns the boards of a member that is starting. */
  public static Boards empty(Scheduler scheduler) {
    return new Boards(
        new Problems(),
        new Progress(),
        new Readiness(scheduler::nanos),
        new MatchCheck(),
        new OwnActivity(),
        new Observations(scheduler.clock()),
        new LossyTunnels(),
        new SwitchCounters(),
        new Reachability(),
        new AccessAnalysis(),
        new Announcements(),
        new LogLevels());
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
