package io.heddle.framework.pipeline;

import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import java.util.List;
import java.util.UUID;

/**
 * The step that counts the packets between a switch and its routers.
 *
 * <p>A packet that waits for its next hop counts when it goes to the controller, and not when it
 * returns. Open vSwitch credits the latest packets of a megaflow to the flows that it passes after
 * a change. So the ways before and after the next hop is known must pass the same counting flow.
 */
public final class Counting {
  private static final List<Action> COUNT = List.of(Action.clone(Action.resubmit(Stage.COUNTING)));

  private Counting() {}

  /**
   * Counts a packet that has just left a router for this switch, or has just entered a router from
   * it. None if the switch does not count.
   */
  public static List<Action> in(UUID logicalSwitch, Reads network) {
    return network.related(SwitchNeeds.NEEDS, logicalSwitch).contains(Need.COUNTING)
        ? COUNT
        : List.of();
  }
}
