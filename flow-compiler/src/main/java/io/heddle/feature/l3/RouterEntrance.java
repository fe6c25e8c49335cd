package io.heddle.feature.l3;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Reads;
import io.heddle.feature.mirror.Mirroring;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Register;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.pipeline.Counting;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouteTable;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.TableNumber;
import java.util.ArrayList;
import java.util.List;

/** The way of packets into a router. */
public final class RouterEntrance {
  private RouterEntrance() {}

  /**
   * Actions by which a packet enters a router by one of its ports. Mirrors of the switch's port at
   * the other end get a copy.
   */
  public static List<Action> by(RouterPort port, Reads network) {
    var actions = new ArrayList<Action>();
    var attached = Routing.attached(port.name(), network);
    attached.ifPresent(from -> actions.addAll(Mirroring.received(from, network)));
    actions.addAll(registers(port, network));
    attached.ifPresent(from -> actions.addAll(Counting.in(from.logicalSwitch(), network)));
    actions.add(resubmit(port.mtu().isPresent() ? Stage.ROUTER_LENGTH : Stage.ROUTER_ADMISSION));
    return List.copyOf(actions);
  }

  /** Actions that give a packet the registers of one that has entered by a port. */
  public static List<Action> registers(RouterPort port, Reads network) {
    int table =
        network
            .ask(new TableNumber(new RouteTable(port.router(), port.routeTable())))
            .orElseThrow();
    return List.of(
        ctClear(),
        load(Field.DATAPATH, port.datapath()),
        load(Field.INPORT, port.key()),
        load(Field.OUTPORT, 0),
        clear(Flag.FROM_TUNNEL),
        load(Register.ROUTE_TABLE, table),
        SilentGateways.mark(port.router(), network),
        // A packet may leave the router by the port it came from.
        Action.mayReturn());
  }
}
