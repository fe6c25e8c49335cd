package io.heddle.framework.pipeline;

import static io.heddle.framework.flow.Action.load;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;

/**
 * Copies of packets that are refused with an answer to the sender. The controller answers them.
 * They pass only in switches with {@link SwitchNeeds.Need#REJECTIONS}.
 */
public final class RejectedPackets {
  private static final Action REASON = load(Field.PUNT, Punt.REJECTED.number());

  private static final Action ENTERING =
      Action.clone(REASON, load(Field.OUTPORT, 0), Action.resubmit(Stage.CONTROL));

  private static final Action LEAVING = Action.clone(REASON, Action.resubmit(Stage.CONTROL));

  private RejectedPackets() {}

  /**
   * Sends a copy of the packet to the controller.
   *
   * @param leaving whether the packet leaves a switch, so that its output port is known
   */
  public static Action copy(boolean leaving) {
    return leaving ? LEAVING : ENTERING;
  }
}
