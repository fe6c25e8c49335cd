package io.heddle.analysis.reach;

import java.util.function.IntConsumer;

/** Adds up the steps of a plan's analysis to a percentage. All stages count alike. */
final class PlanStages {
  private final int stages;
  private final IntConsumer percent;
  private int stage = -1;
  private long steps;
  private long done;

  PlanStages(int stages, IntConsumer percent) {
    this.stages = stages;
    this.percent = percent;
  }

  /** Begins the next stage. */
  void begin(long count) {
    stage++;
    steps = Math.max(1, count);
    done = 0;
    report();
  }

  /** Counts a finished step, and returns its result. Steps beyond the stage's count add nothing. */
  <V> V count(V result) {
    done = Math.min(done + 1, steps);
    report();
    return result;
  }

  private void report() {
    percent.accept((int) (100 * (stage * steps + done) / (stages * steps)));
  }
}
