package io.heddle.framework.pipeline;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import java.util.List;
import java.util.UUID;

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

  /**
   * Returns the actions before each packet-in of a rejected packet, whichever meter limits it. They
   * exempt the answer from the ACLs of the rejecting port.
   *
   * @param datapath a switch or a router
   */
  public static List<Action> exemption(UUID datapath, Reads network) {
    // Other datapaths have no table that could end the exemption.
    return Need.REJECTIONS.in(datapath, network) && Need.LEAVING.in(datapath, network)
        ? List.of(Action.set(Flag.EXEMPT))
        : List.of();
  }
}
