package io.heddle.model.wiring;

import io.heddle.model.AccessAnalysis;
import io.heddle.model.LogLevels;
import io.heddle.model.Progress;
import io.heddle.model.Reachability;
import io.heddle.model.Readiness;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.activity.OwnActivity;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.counter.SwitchCounters;
import io.heddle.model.observation.Observations;
import io.heddle.model.problem.MatchCheck;
import io.heddle.model.problem.Problems;
import io.heddle.runtime.Scheduler;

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
}
