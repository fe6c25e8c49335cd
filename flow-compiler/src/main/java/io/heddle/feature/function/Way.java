package io.heddle.feature.function;

import static io.heddle.framework.flow.Action.load;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.topology.Topology.Port;
import java.util.List;

/**
 * The way of frames to a function's port, or back from it. It has a VNI of its own in all types of
 * tunnel, because VXLAN and GRE carry no ports and the frames have the addresses of other VMs.
 */
record Way(int key) {
  /** The distance from a port's sender_key. Switches and routers get lower VNIs (rows.proto). */
  private static final int RANGE = 1 << 20;

  static Way to(Port port) {
    return new Way(port.senderKey() - RANGE);
  }

  static Way from(Port port) {
    return new Way(port.senderKey() - 2 * RANGE);
  }

  Match frames() {
    return Match.of(Field.DATAPATH, key);
  }

  /** Sends a frame on this way. */
  List<Action> taken() {
    return List.of(Action.ctClear(), load(Field.DATAPATH, key), Action.resubmit(Stage.FUNCTIONS));
  }
}
