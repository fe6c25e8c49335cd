package io.heddle.framework.pipeline;

import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.load;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Topology.Port;
import java.util.List;

/** The step from a router into a switch. */
public final class RouterExit {
  private RouterExit() {}

  /**
   * The actions for packets that leave by a router's port, before they get their next hop's MAC
   * address.
   */
  public static List<Action> into(Port to, RouterPort port) {
    return List.of(
        ctClear(),
        load(Field.ETH_SRC, port.mac()),
        load(Field.DATAPATH, to.datapath()),
        load(Field.INPORT, to.key()),
        load(Field.OUTPORT, 0));
  }
}
