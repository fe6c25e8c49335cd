package io.heddle.model.activity;

import io.heddle.model.bgp.BgpState;
import io.heddle.model.counter.TrafficTotals;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads what all members of the cluster and their hosts do at the moment. */
@FunctionalInterface
public interface ActivityReader {
  /** Knows no member. */
  ActivityReader NOTHING =
      () -> CompletableFuture.completedFuture(new ActivityReport(List.of(), List.of()));

  /** Returns the report. Members that do not answer in time are named in it. */
  CompletableFuture<ActivityReport> read();

  /** Returns the traffic of all hosts. */
  default TrafficTotals traffic() {
    return new TrafficTotals(() -> 0);
  }

  /** Returns the speaker of this member. */
  default BgpState bgp() {
    return BgpState.NONE;
  }
}
