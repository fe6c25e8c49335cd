package io.heddle.analysis.reach;

import io.heddle.analysis.reach.network.AnalysisLimits;
import io.heddle.model.progress.Progress;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.LogicalSwitch;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Builds the model for plans after a start, so that the first plan need not. Hosts come first: it
 * begins once they have their flows, works in small steps, and rests while the compiler is busy. It
 * leaves out very large networks, whose model would take much memory on each member.
 */
public final class WarmUp implements AutoCloseable {
  /** Switches that one step adds to the model. */
  private static final int STEP = 10;

  /** The compiler counts as busy if it works for more than one part in so many of the time. */
  private static final int BUSY = 10;

  private final Scheduler scheduler;
  private final Loop thread;
  private final CompletableFuture<Void> finished = new CompletableFuture<>();
  private final Store store;
  private final Progress progress;
  private final Analyzer analyzer;
  private final Duration quiet;

  // Used only on that thread.
  private int switches;
  private long lastLook;
  private long lastCompiling;

  public WarmUp(Store store, Progress progress, Analyzer analyzer) {
    this(store, progress, analyzer, AnalysisLimits.WARM_UP_DELAY);
  }

  WarmUp(Store store, Progress progress, Analyzer analyzer, Duration quiet) {
    this.store = store;
    this.progress = progress;
    this.analyzer = analyzer;
    this.quiet = quiet;
    this.scheduler = analyzer.scheduler();
    this.thread = scheduler.loop("heddle-warm-up");
    this.lastLook = scheduler.nanos();
    after(quiet);
  }

  private void after(Duration pause) {
    thread.after(pause, this::step);
  }

  private void step() {
    var snapshot = store.snapshot();
    if (isBusy() || (switches == 0 && !isServed(snapshot))) {
      after(quiet);
      return;
    }
    if (snapshot.rows(LogicalSwitch.class).size() > AnalysisLimits.WARM_UP_SWITCHES) {
      finish();
      return;
    }
    long start = scheduler.nanos();
    switches += STEP;
    BackgroundTasks.whenComplete(
        analyzer.prepare(snapshot, switches),
        (more, failure) -> {
          if (failure == null && more) {
            // It takes at most half of one processor.
            after(Duration.ofNanos(scheduler.nanos() - start));
          } else {
            finish();
          }
        },
        thread);
  }

  private void finish() {
    finished.complete(null);
    close();
  }

  private boolean isBusy() {
    long now = scheduler.nanos();
    long compiling = progress.compiling().nanoseconds();
    boolean busy = (compiling - lastCompiling) * BUSY > now - lastLook;
    lastLook = now;
    lastCompiling = compiling;
    return busy;
  }

  /** Whether this member's hosts have the flows of a snapshot. */
  private boolean isServed(Snapshot snapshot) {
    return snapshot.revision() > 0
        && progress.configuredReport().installed() >= snapshot.revision();
  }

  public CompletableFuture<Void> finished() {
    return finished;
  }

  @Override
  public void close() {
    thread.close();
  }
}
