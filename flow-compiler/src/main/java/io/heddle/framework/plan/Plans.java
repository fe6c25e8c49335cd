package io.heddle.framework.plan;

import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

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
   * @param whole whether {@code layers} is the complete plan
   * @param layers the layers that are new in the plan or have another version, also empty ones
   * @param lost layers that are no longer part of the plan
   * @param mayRepeat false if it is certain that the plan has each of its new flows only once
   * @param history takes the layers of the plan back by one recent change after the other
   */
  record PlanChange(
      long revision,
      boolean whole,
      Map<Layer, Units> layers,
      Set<Layer> lost,
      boolean mayRepeat,
      Iterable<Consumer<Map<Layer, Units>>> history) {}
}
