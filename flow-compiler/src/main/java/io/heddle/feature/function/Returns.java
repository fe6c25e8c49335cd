package io.heddle.feature.function;

import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.TunnelInBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.FilterTables.HairpinBands;
import io.heddle.framework.flow.FilterTables.SwitchServicesBands;
import io.heddle.framework.flow.FilterTables.TrackBands;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.LookupBands;
import io.heddle.framework.flow.LookupTables.UnknownBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.StatefulActions.Spec;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.UplinkBands;
import io.heddle.framework.pipeline.Transport;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.Placed;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.PortAddresses;
import java.util.List;

/**
 * Lets the frames that a function sends continue on the host that sent them to it. Only this host
 * translates the floating IP of their VM, and physical switches know the VM's address there. Frames
 * that the function has made itself continue on its own host.
 *
 * <p>Frames from a function's inport have passed the rules of their receiver already; see {@link
 * Receivers}.
 */
final class Returns {
  /** In place of a chassis_key: the host that has the frame. */
  static final int THIS_HOST = 0;

  private static final String LOOP = "a network function sent it to a group address";

  private static final Bits GROUP = Bits.of(PortAddresses.GROUP);

  /** Excludes frames that have returned already, and answers to neighbour solicitations. */
  private static final Match SENT =
      Match.ALL
          .and(Flag.FROM_TUNNEL, false)
          .and(Flag.LOOK_UP_AGAIN, false)
          .and(Flag.INCOMPLETE, false);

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
        Flow.of(Table.TUNNEL_IN, TunnelInBands.FUNCTIONS_AND_MIRRORS, back, resumed(port))
            .then(Stage.LOOKUP));
    if (!network.related(Uplinks.NETWORK_PORTS, port.logicalSwitch()).isEmpty()) {
      // The next host could not tell from the physical network that the frame has been here.
      out.flow(layer, Flow.of(Table.UPLINK, UplinkBands.TO_FUNCTIONS, from).proceed());
    }
    if (inner) {
      Receivers.emitInport(port, layer, network, out);
      // Without a remembered port it is dropped, because other ports' rules have not judged it.
      var unknown = from.and(Field.OUTPORT, 0);
      out.flow(
          layer,
          Flow.of(
                  Table.SWITCH_IN_UNKNOWN,
                  UnknownBands.FROM_FUNCTIONS,
                  unknown,
                  load(Field.OUTPORT, 0),
                  resubmit(Table.ORIGINS))
              .then(Stage.AFTER_LOOKUP));
    }
  }

  private static void emitDeparture(Port port, Match from, Layer host, Emission.Sink out) {
    var back = Way.from(port);
    // Load balancers have seen it before rules judged it, and must not give it another destination.
    out.flow(
        host,
        Flow.of(Table.SWITCH_IN_SERVICES, SwitchServicesBands.FROM_FUNCTIONS, from).proceed());
    for (var family : Family.values()) {
      out.flow(host, Transport.untranslated(TrackBands.SERVICES.top(), family.of(from)));
    }
    // The function would get it again at its other port.
    var several = from.and(Field.ETH_DST, GROUP, GROUP);
    out.flow(
        host,
        Flow.of(Table.SWITCH_IN_HAIRPIN, HairpinBands.FROM_FUNCTIONS.plus(1), several),
        Decision.dropped(LOOP));
    // Questions for the controller, such as those of DNS, are answered on this host.
    out.flow(host, Flow.of(Table.SWITCH_IN_HAIRPIN, HairpinBands.FROM_FUNCTIONS, from).proceed());
    var sent = from.and(SENT);
    out.flow(host, Flow.of(Table.SWITCH_IN_LOOKUP, LookupBands.TO_FUNCTIONS, sent, back.taken()));
    var search =
        List.of(load(Field.OUTPORT, 0), load(Field.CHASSIS, THIS_HOST), resubmit(Table.ORIGINS));
    out.flow(host, Flow.of(Table.FUNCTION, 100, back.frames(), search).then(Table.FUNCTION_RETURN));
    var own = back.frames().and(Field.CHASSIS, THIS_HOST);
    out.flow(host, Flow.of(Table.FUNCTION_RETURN, 100, own, resumed(port)).then(Stage.LOOKUP));
    out.flow(host, Flow.of(Table.FUNCTION_RETURN, 50, back.frames()).then(Stage.TRANSMISSION));
    // The tunnel carries whether the frame is a reply.
    out.flow(host, Flow.of(Table.UPLINK, UplinkBands.MARKED_REPLIES, back.frames()).proceed());
  }

  /** Lets a frame continue as if the function's port were on this host. */
  private static List<Action> resumed(Port port) {
    return List.of(
        ctClear(),
        load(Field.DATAPATH, port.datapath()),
        load(Field.INPORT, port.key()),
        load(Field.OUTPORT, 0),
        Action.clear(Flag.FROM_TUNNEL),
        Action.set(Flag.LOOK_UP_AGAIN),
        Action.mayReturn());
  }

  /**
   * Remembers that a frame has passed the rules of a link or a physical network. These ports get
   * frames for unknown addresses, so a look-up would not find them again.
   */
  static Action remembered() {
    return remembered(new Spec.LoadField(Field.OUTPORT, Field.OUTPORT));
  }

  private static Action remembered(Spec outport) {
    var specs =
        List.of(
            new Spec.MatchField(Field.DATAPATH, Field.DATAPATH),
            new Spec.MatchField(Field.ETH_SRC, Field.ETH_SRC),
            new Spec.MatchField(Field.ETH_DST, Field.ETH_DST),
            outport);
    return FunctionPorts.learn(specs);
  }

  /** Undoes {@link #remembered}. */
  static Action forgotten() {
    return remembered(new Spec.LoadValue(Bits.ZERO, Field.OUTPORT));
  }
}
