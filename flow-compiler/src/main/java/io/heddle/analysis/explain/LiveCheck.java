package io.heddle.analysis.explain;

import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.model.analysis.Reachability.Watch;
import io.heddle.model.counter.CounterReport;
import io.heddle.model.counter.LivePath;
import io.heddle.model.counter.SingleFlow;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timings;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Compares the flows that a trace used with those of the switches, and finds out by their counters
 * how far real packets get. Only reads from the switches.
 */
public final class LiveCheck {
  /** Open vSwitch adds packets to the counters of flows up to half a second later. */
  private static final Duration COUNTING = Timings.REVALIDATION.multipliedBy(2);

  private final List<Visit> visits;
  private final Question question;
  private final Explanation explanation;

  private LiveCheck(List<Visit> visits, Question question, Explanation explanation) {
    this.visits = visits;
    this.question = question;
    this.explanation = explanation;
  }

  /**
   * @param explanation one that has traces
   */
  public static LiveCheck of(TracedNetwork network, Question question, Explanation explanation) {
    return new LiveCheck(Visit.of(network, explanation.legs()), question, explanation);
  }

  /** Examines the switches. */
  public CompletableFuture<LivePath> by(Watch watch, Scheduler scheduler) {
    var verdict = new LiveVerdict(visits, question, explanation, watch.time());
    return new Readings(verdict, watch, scheduler).path();
  }

  /** The counters at the beginning and at the end of the time. */
  private final class Readings {
    private final LiveVerdict verdict;
    private final Watch watch;
    private final Scheduler scheduler;

    Readings(LiveVerdict verdict, Watch watch, Scheduler scheduler) {
      this.scheduler = scheduler;
      this.verdict = verdict;
      this.watch = watch;
    }

    CompletableFuture<LivePath> path() {
      return read()
          .thenCompose(
              first ->
                  watch.time().isZero()
                      ? CompletableFuture.completedFuture(path(first, first, first))
                      : later(watch.time()).thenCompose(second -> compared(first, second)));
    }

    /**
     * If packets seem to be lost, reads the counters once more: a switch may have counted those of
     * the last moment that another one has not counted yet.
     */
    private CompletableFuture<LivePath> compared(CounterReport first, CounterReport second) {
      var path = path(first, second, second);
      return path.works()
          ? CompletableFuture.completedFuture(path)
          : later(COUNTING).thenApply(third -> path(first, second, third));
    }

    private CompletableFuture<CounterReport> read() {
      var flows = new HashSet<UUID>();
      for (var visit : visits) {
        flows.add(SingleFlow.state(visit.chassis()));
        visit.flows().forEach(flow -> flows.add(visit.id(flow)));
      }
      return watch.counters().read(flows);
    }

    private CompletableFuture<CounterReport> later(Duration time) {
      var then = new CompletableFuture<Void>();
      scheduler.after(time, () -> then.complete(null));
      return then.thenCompose(waited -> read());
    }

    private LivePath path(CounterReport first, CounterReport second, CounterReport last) {
      var finding = verdict.of(first, second, last);
      var hosts = visits.stream().map(visit -> host(visit, first, last)).toList();
      return new LivePath(finding.works(), finding.sentence(), hosts);
    }
  }

  private static LivePath.Host host(Visit visit, CounterReport first, CounterReport last) {
    var fault = LiveVerdict.fault(visit, last);
    if (!fault.isEmpty()) {
      return new LivePath.Host(visit.reply(), visit.host().name(), fault, 0, List.of());
    }
    var missing = visit.missing(last);
    var flows =
        visit.flows().stream()
            .map(
                flow ->
                    new LivePath.Flow(
                        flow.text(),
                        missing.contains(flow),
                        last.of(visit.id(flow)).packets(),
                        visit.recent(flow, first, last)))
            .toList();
    return new LivePath.Host(
        visit.reply(), visit.host().name(), "", visit.passed(first, last), flows);
  }
}
