package io.heddle.feature.function;

import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Reads;
import io.heddle.feature.function.Uses.Ends;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.TunnelInBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.EgressTables.FunctionBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.StatefulActions.Spec;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.LocateBands;
import io.heddle.framework.flow.TransmissionTables.TunnelErrorBands;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.Placed;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.ConnectedDatapaths;
import io.heddle.framework.topology.Nodes;
import io.heddle.framework.topology.Topology.Port;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Carries frames to a port of a function. Its host remembers where they came from, by their MAC
 * addresses, so that they can return there from the function's other port ({@link Returns}).
 */
final class FunctionPorts {

  /** The number of pairs of MAC addresses that one flow for a port can remember. */
  private static final int PAIRS = 65_536;

  /** Seconds without a frame after which a pair is forgotten. */
  private static final int AGE = 300;

  private static final int HERE = 100;
  private static final int ELSEWHERE = 50;

  private FunctionPorts() {}

  static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var placed = network.ask(new WhereaboutsOf(uuid)).placed();
    if (placed.isEmpty()) {
      return;
    }
    var ends = Uses.endsOf(uuid, network);
    var port = placed.get().port();
    var layer = ConnectedDatapaths.ofFrames(port.logicalSwitch(), network);
    var there =
        List.of(
            load(Field.OUTPORT, 0),
            load(Field.CHASSIS, placed.get().binding().chassisKey()),
            Action.mayReturn());
    out.flow(
        layer,
        Flow.of(Table.FUNCTION, ELSEWHERE, Way.to(port).frames(), there).then(Stage.TRANSMISSION));
    if (ends.taps()) {
      emitCopies(placed.get(), layer, out);
      return;
    }
    emitArrival(placed.get(), ends, network, out);
    emitErrors(port, layer, out);
    var to = Match.of(Field.DATAPATH, port.datapath()).and(Field.OUTPORT, port.key());
    // Answers to frames of the function have the addresses of other VMs, too.
    out.flow(layer, Flow.of(Table.LOCATE, LocateBands.FUNCTION_PORTS, to, Way.to(port).taken()));
    // The function would forward its own frame for ever.
    out.flow(
        layer,
        Flow.of(
            Table.LOCATE,
            LocateBands.FUNCTION_PORTS.plus(1),
            to.and(Field.INPORT, ends.other(port).key())));
    out.flow(layer, Flow.of(Table.SWITCH_OUT_FUNCTION, FunctionBands.FUNCTION_PORTS, to).proceed());
    Returns.emit(placed.get(), port.equals(ends.inner()), layer, network, out);
  }

  /** Copies pass no access rules, and cause no errors if they are too long for a tunnel. */
  private static void emitCopies(Placed placed, Layer layer, Emission.Sink out) {
    var frames = Way.to(placed.port()).frames();
    var host = new Layer.Host(placed.binding().chassis());
    var deliver = delivered(placed.port(), List.of(Action.set(Flag.EXEMPT)));
    out.flow(host, Flow.of(Table.FUNCTION, HERE, frames, deliver).then(Stage.EGRESS));
    out.flow(
        host,
        Flow.of(Table.TUNNEL_IN, TunnelInBands.FUNCTIONS_AND_MIRRORS, frames)
            .then(Stage.FUNCTIONS));
    out.flow(layer, Flow.of(Table.TUNNEL_ERROR, TunnelErrorBands.PORTS, frames));
  }

  private static void emitArrival(Placed placed, Ends ends, Reads network, Emission.Sink out) {
    var port = placed.port();
    var frames = Way.to(port).frames();
    var host = new Layer.Host(placed.binding().chassis());
    // Distributed routers send from all hosts, and need none in particular.
    var routers = port.equals(ends.inner()) ? routers(port, network) : List.<Long>of();
    for (boolean remote : List.of(false, true)) {
      var table = remote ? Table.TUNNEL_IN : Table.FUNCTION;
      var priority = remote ? TunnelInBands.FUNCTIONS_AND_MIRRORS : Priority.of(HERE);
      var deliver = delivered(port, List.of(learn(Way.from(ends.other(port)), remote)));
      out.flow(host, Flow.of(table, priority, frames, deliver).then(Stage.EGRESS));
      for (long mac : routers) {
        var routed = frames.and(Field.ETH_SRC, mac);
        out.flow(
            host,
            Flow.of(table, priority.plus(1), routed, delivered(port, List.of()))
                .then(Stage.EGRESS));
      }
    }
  }

  private static List<Long> routers(Port port, Reads network) {
    return Nodes.routerPorts(port.logicalSwitch(), network)
        .filter(router -> network.ask(new PlaceOf(router.uuid())).everywhere())
        .map(router -> router.mac())
        .distinct()
        .toList();
  }

  /** Rules for the function's port find the sender by its address, wherever the frame is from. */
  private static List<Action> delivered(Port port, List<Action> first) {
    var actions = new ArrayList<>(first);
    actions.addAll(
        List.of(
            ctClear(),
            load(Field.DATAPATH, port.datapath()),
            load(Field.INPORT, 0),
            load(Field.TUNNEL_ID, 0),
            load(Field.OUTPORT, port.key()),
            Action.mayReturn()));
    return actions;
  }

  private static Action learn(Way back, boolean remote) {
    var origin =
        remote
            ? new Spec.LoadField(Field.CHASSIS, Field.CHASSIS)
            : new Spec.LoadValue(Bits.of(Returns.THIS_HOST), Field.CHASSIS);
    var specs =
        List.<Spec>of(
            new Spec.MatchValue(Bits.of(back.key()), Field.DATAPATH),
            new Spec.MatchField(Field.ETH_SRC, Field.ETH_SRC),
            new Spec.MatchField(Field.ETH_DST, Field.ETH_DST),
            origin);
    return learn(specs);
  }

  static Action learn(List<Spec> specs) {
    return new Action.Learn(Table.ORIGINS, 1, AGE, PAIRS, specs);
  }

  /**
   * Answers packets that are too long for a tunnel, in their switch. The error passes no function,
   * which may not know the connection yet.
   */
  private static void emitErrors(Port port, Layer layer, Emission.Sink out) {
    for (var way : List.of(Way.to(port), Way.from(port))) {
      for (var family : Family.values()) {
        var reason =
            family == Family.IPV4 ? Punt.ICMPV4_TUNNEL_TOO_NARROW : Punt.ICMPV6_TUNNEL_TOO_NARROW;
        var actions =
            List.of(
                ctClear(),
                load(Field.DATAPATH, port.datapath()),
                Action.set(Flag.EXEMPT),
                Action.clear(Flag.KERNEL_ERROR),
                load(Field.PUNT, reason.number()));
        out.flow(
            layer,
            Flow.of(Table.TUNNEL_ERROR, TunnelErrorBands.PORTS, family.of(way.frames()), actions)
                .then(Stage.CONTROL));
      }
    }
  }
}
