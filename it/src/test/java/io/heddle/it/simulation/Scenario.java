package io.heddle.it.simulation;

import java.util.List;

/** The users of a cluster during its faults, with the invariants about their work. */
interface Scenario {
  /** Sets up the network, once all members are ready. */
  void prepare();

  /** Keeps changing the network until {@link #stop}. */
  void work();

  /** Begins no further change. */
  void stop();

  /** Changes one row at rest, where no later change hides that a part has missed it. */
  default void changeOnceMore() {}

  /** To be called often, and after each fault. */
  void watch();

  /** What is not yet as the users want it. */
  List<String> lacking();
}
