package io.heddle.plan;

import java.util.List;
import java.util.UUID;

/** The planned flows of each chassis, for the code that installs them. */
public interface Plans {
  /**
   * Sends the follower the chassis' whole plan as soon as it exists, then every change in order.
   * The follower must return quickly.
   */
  Following follow(UUID chassis, Follower follower);

  /** Receives a plan and its changes, one at a time. */
  @FunctionalInterface
  interface Follower {
    void planned(PlanChange change);
  }

  /** A subscription, which ends when it is closed. */
  interface Following extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * The change that leads to the plan of a revision.
   *
   * @param whole whether {@code set} is the complete plan
   * @param set units that are new or have other flows than before
   * @param removed units that are no longer part of the plan
   */
  record PlanChange(long revision, boolean whole, List<Unit> set, List<UnitKey> removed) {}
}
