package io.heddle.analysis.reach;

import io.heddle.analysis.reach.network.AccessModel;
import io.heddle.analysis.reach.network.AccessModel.Purpose;
import io.heddle.analysis.reach.network.Packets;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.AccessReport;

/** Compares the access in snapshots as plans do, on the caller's thread. It keeps its model. */
public final class Planner {
  private final AccessModel model = UntimedAnalysis.model();

  public AccessReport plan(Snapshot before, Snapshot after) {
    return model.answer(Purpose.PLAN, now -> AccessDifference.between(now, before, after));
  }

  /** The operations on sets of packets so far. Most allocate nothing. */
  public long operations(Snapshot snapshot) {
    return model.answer(Purpose.OTHER, now -> now.read(snapshot, Packets::space).operations());
  }
}
