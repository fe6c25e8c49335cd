package io.heddle.analysis.reach;

import io.heddle.analysis.reach.network.AccessModel;
import io.heddle.model.Eventually;
import io.heddle.runtime.Scheduler;

/** The analysis without its time limits, at which a slow machine would leave guards undecided. */
public final class UntimedAnalysis {
  private UntimedAnalysis() {}

  public static Analyzer analyzer() {
    return new Analyzer(limit -> Eventually.NEVER, Scheduler.system());
  }

  static AccessModel model() {
    return new AccessModel(limit -> Eventually.NEVER);
  }
}
