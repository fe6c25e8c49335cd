package io.heddle.analysis.trace;

import io.heddle.framework.pipeline.Bounds;

/** Counts the work for one packet on one host, and enforces the limits of Open vSwitch. */
final class ProcessingCounter {
  static final String TOO_DEEP = "it entered " + Bounds.DEPTH + " routers";

  /** The switch drops the packet because a limit is exceeded. */
  static final class LimitExceeded extends RuntimeException {
    LimitExceeded(String why) {
      super(why, null, false, false);
    }
  }

  private int lookUps;
  private int depth;
  private int deepest;
  private int recirculations;
  private int mostRecirculations;

  /**
   * Counts the removal of a tunnel's header. The userspace datapath processes the packet once more
   * after it.
   */
  void decapsulated() {
    recirculations++;
    mostRecirculations = Math.max(mostRecirculations, recirculations);
  }

  /**
   * Counts a look-up. Checks the limits before it, as Open vSwitch does; look-ups without a result
   * count too.
   */
  void lookUp() {
    if (depth >= Bounds.DEPTH) {
      throw new LimitExceeded(TOO_DEEP);
    }
    if (lookUps >= Bounds.LOOKUPS) {
      throw new LimitExceeded("it took more than " + Bounds.LOOKUPS + " look-ups");
    }
    lookUps++;
  }

  /** Does the work of a nested resubmit that did not go to a later table. */
  void nested(Runnable work) {
    depth++;
    deepest = Math.max(deepest, depth);
    work.run();
    depth--;
  }

  boolean mayRecirculate() {
    return recirculations < Bounds.RECIRCULATIONS;
  }

  /** Does the work for a packet that the datapath has sent back. Its look-ups count from 0. */
  void recirculated(Runnable work) {
    int lookUpsBefore = lookUps;
    int depthBefore = depth;
    lookUps = 0;
    depth = 0;
    recirculations++;
    mostRecirculations = Math.max(mostRecirculations, recirculations);
    work.run();
    recirculations--;
    depth = depthBefore;
    lookUps = Math.max(lookUpsBefore, lookUps);
  }

  /** Does work whose result the switch discards. Its look-ups count; its recirculations do not. */
  void discarded(Runnable work) {
    int before = mostRecirculations;
    work.run();
    mostRecirculations = before;
  }

  ProcessingCost cost() {
    return new ProcessingCost(lookUps, deepest, mostRecirculations);
  }
}
