package io.heddle.feature.function;

import static io.heddle.flow.Action.ctClear;
import static io.heddle.flow.Action.load;
import static io.heddle.flow.Action.resubmit;

import io.heddle.engine.Reads;
import io.heddle.flow.Action;
import io.heddle.flow.Bits;
import io.heddle.flow.Field;
import io.heddle.flow.Flag;
import io.heddle.flow.Flow;
import io.heddle.flow.Match;
import io.heddle.flow.ReservedPorts;
import io.heddle.flow.Stage;
import io.heddle.flow.Table;
import io.heddle.model.net.PortAddresses;
import io.heddle.plan.Decision;
import io.heddle.plan.Emission;
import io.heddle.plan.Layer;
import io.heddle.topology.Copies;
import io.heddle.topology.Floods;
import io.heddle.topology.Segments.CarryingPorts;
import io.heddle.topology.Topology.Placed;
import io.heddle.topology.Topology.Port;
import io.heddle.topology.Topology.Site;
import io.heddle.topology.Uplinks;
import java.util.ArrayList;
import java.util.List;

/**
 * Lets the frames that a function sends continue on the host that sent them to it. Only this host
 * translates the floating IP of their VM, and physical switches know the VM's address there. Frames
 * that the function has made itself continue on its own host.
 *
 * <p>Frames from a function's inport have passed the rules of their receiver already.
 */
final class Returns {
  /** In place of a chassis_key: the host that has the frame. */
  static final int THIS_HOST = 0;

  /** Priority above those of all other frames that rules have accepted. */
  private static final int SENT = 200;

  /** Priority above all stateless rules, and below the flows for reversed replies. */
  private static final int JUDGED = 65_100;

  /** Priority between those of floods and of other frames to a physical network. */
  private static final int BY_TUNNEL = 104;

  /** Priority above that of other frames to an unknown address. */
  private static final int FLOODED = 60;

  /** Added to the key of an inport in copies of its frames, which rules judge again. */
  private static final int COPY = 1 << 16;

  private static final String BACK = "accepted, because it returns from a network function";
  private static final String LOOP =
      "dropped, because a network function sent it to a group address";

  private static final Bits GROUP = Bits.of(PortAddresses.GROUP);

  private Returns() {}

  /**
   * @param inner whether the port is the function's inport
   */
  static void emit(Placed placed, boolean inner, Layer layer, Reads network, Emission.Sink out) {
    var port = placed.port();
    var from = Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, port.key());
    emitDeparture(port, from, new Layer.Host(placed.binding().chassis()), out);
    var back = Way.from(port).frames();
    out.flow(
        layer,
        Flow.of(Table.TUNNEL_IN, FunctionPorts.ARRIVING, back, resumed(port)).then(Stage.SERVICES));
    if (!network.related(Uplinks.NETWORK_PORTS, port.logicalSwitch()).isEmpty()) {
      // The next host could not tell from the physical network that the frame has been here.
      out.flow(layer, Flow.of(Table.UPLINK, BY_TUNNEL, from).proceed());
    }
    if (inner) {
      out.flow(
          layer,
          Flow.of(Table.SWITCH_OUT_STATELESS, JUDGED, from).then(Table.SWITCH_OUT_QOS),
          Decision.without(BACK));
      emitFloods(port, from.and(Field.OUTPORT, 0), layer, network, out);
    }
  }

  private static void emitDeparture(Port port, Match from, Layer host, Emission.Sink out) {
    var back = Way.from(port);
    // The function would get it again at its other port.
    var several = from.and(Field.ETH_DST, GROUP, GROUP);
    out.flow(host, Flow.of(Table.SWITCH_IN_HAIRPIN, SENT + 1, several), Decision.without(LOOP));
    out.flow(host, Flow.of(Table.SWITCH_IN_HAIRPIN, SENT, from, back.taken()));
    var search =
        List.of(load(Field.OUTPORT, 0), load(Field.CHASSIS, THIS_HOST), resubmit(Table.ORIGINS));
    out.flow(host, Flow.of(Table.FUNCTION, 100, back.frames(), search).then(Table.FUNCTION_RETURN));
    var own = back.frames().and(Field.CHASSIS, THIS_HOST);
    out.flow(host, Flow.of(Table.FUNCTION_RETURN, 100, own, resumed(port)).then(Stage.SERVICES));
    out.flow(host, Flow.of(Table.FUNCTION_RETURN, 50, back.frames()).then(Stage.TRANSMISSION));
    // The tunnel carries whether the frame is a reply.
    out.flow(host, Flow.of(Table.UPLINK, 50, back.frames()).proceed());
  }

  /** Lets a frame continue as if the function's port were on this host. */
  private static List<Action> resumed(Port port) {
    return List.of(
        ctClear(),
        load(Field.DATAPATH, port.datapath()),
        load(Field.INPORT, port.key()),
        load(Field.OUTPORT, 0),
        Action.clear(Flag.FROM_TUNNEL),
        Action.mayReturn());
  }

  /**
   * Frames for an unknown address do not show which port's rules have accepted them. So each port
   * of this host that may have the address applies its rules again, but sends them to no function.
   */
  private static void emitFloods(
      Port port, Match unknown, Layer layer, Reads network, Emission.Sink out) {
    var logicalSwitch = port.logicalSwitch();
    var copy = Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, COPY + port.key());
    out.flow(layer, Flow.of(Table.SWITCH_OUT_FUNCTION, SENT, copy).proceed());
    var links = network.ask(new CarryingPorts(logicalSwitch)).stream().map(Port::key);
    var copies = new ArrayList<Action>();
    copies.add(load(Field.INPORT, COPY + port.key()));
    copies.add(Action.clone(load(Field.OUTPORT, ReservedPorts.UNKNOWN), resubmit(Stage.DELIVERY)));
    copies.addAll(Copies.each(links, Floods.PORTS, Field.OUTPORT, Stage.LINKS));
    out.flow(layer, Flow.of(Table.SWITCH_IN_UNKNOWN, FLOODED, unknown, copies));
    for (var chassis : network.related(Uplinks.CONNECTED_CHASSIS, logicalSwitch)) {
      var uplink = network.first(Uplinks.UPLINKS, new Site(logicalSwitch, chassis)).orElseThrow();
      var more = new ArrayList<>(copies);
      more.addAll(List.of(load(Field.OUTPORT, uplink.key()), resubmit(Stage.EGRESS)));
      out.flow(
          new Layer.Host(chassis), Flow.of(Table.SWITCH_IN_UNKNOWN, FLOODED + 1, unknown, more));
    }
  }
}
