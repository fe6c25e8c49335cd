package io.heddle.framework.pipeline;

import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import java.util.List;
import java.util.UUID;

/** The step that counts the packets between a switch and its routers. */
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
