package io.heddle.analysis.reach;

import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Change;
import io.heddle.model.state.Configuration;
import io.heddle.model.state.Difference;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.Guard;
import io.heddle.v1.GuardResult;
import io.heddle.v1.GuardResult.Verdict;
import io.heddle.v1.MacBinding;
import java.util.List;

/**
 * Reports the guards that do not hold as problems. This also keeps the model of each member up to
 * date, so that any of them can check the next commit quickly.
 */
public final class GuardWatch implements AutoCloseable {
  private static final String SOURCE = "guards";

  private final Store store;
  private final AccessAnalysis.Source analysis;
  private final Problems problems;
  private final Store.Subscription subscription;

  // Guarded by this.
  private Snapshot seen;
  private boolean guarded;
  private boolean running;
  private boolean outdated;

  public GuardWatch(Store store, AccessAnalysis.Source analysis, Problems problems) {
    this.store = store;
    this.analysis = analysis;
    this.problems = problems;
    this.seen = store.snapshot();
    this.subscription = store.listen(this::committed);
    if (hasGuards(store.snapshot())) {
      check();
    }
  }

  private static boolean hasGuards(Snapshot snapshot) {
    return !snapshot.rows(Guard.class).isEmpty();
  }

  private synchronized void committed(Snapshot after, List<Change> changes) {
    if ((guarded || hasGuards(after)) && mayMatter(after, changes)) {
      check();
    }
    seen = after;
  }

  /** The analysis reads the configuration, and the MAC addresses that routers have learned. */
  private boolean mayMatter(Snapshot after, List<Change> changes) {
    return !Configuration.changes(changes).isEmpty()
        || !Difference.between(seen, after, kind -> kind.type() == MacBinding.class).isEmpty();
  }

  /** One check runs at a time. The next one is for all commits that came meanwhile. */
  private synchronized void check() {
    outdated = running;
    if (!running) {
      var snapshot = store.snapshot();
      running = true;
      guarded = hasGuards(snapshot);
      BackgroundTasks.whenComplete(analysis.guards(snapshot), this::checked);
    }
  }

  private synchronized void checked(List<GuardResult> results, Throwable failure) {
    running = false;
    if (failure == null) {
      problems.replaceCommon(
          SOURCE,
          results.stream()
              .filter(result -> result.getVerdict() != Verdict.HOLDS)
              .map(GuardWatch::problem)
              .toList());
    }
    if (outdated) {
      check();
    }
  }

  private static Problem problem(GuardResult result) {
    boolean broken = result.getVerdict() == Verdict.BROKEN;
    var impact =
        !broken
            ? Impact.NOTICE
            : result.getStatement().contains(" always reaches ") ? Impact.FAILURE : Impact.SECURITY;
    var message =
        "%s: %s, but %s; change the network or the guard (heddlectl verify has details)"
            .formatted(
                broken ? "is broken" : "is not decided", result.getStatement(), result.getReason());
    return new Problem(impact, "Guard", result.getGuard(), message);
  }

  @Override
  public void close() {
    subscription.close();
  }
}
