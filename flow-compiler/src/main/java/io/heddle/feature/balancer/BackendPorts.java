package io.heddle.feature.balancer;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.EgressTables.PickupBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.FilterTables.TrackBands;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.StatefulActions.Spec;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.Transport;
import io.heddle.framework.pipeline.UntrackedGroups;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Topology.DatapathKey;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The packets that even {@link UntrackedGroups} track: those from the port of a back end, which may
 * be replies of a service, and those to it, so that tracking sees both directions. Addresses play
 * no part, so a connection outlasts the removal of its back end. It also outlasts the last back end
 * with its port number, because each host learns the numbers that its clients send to.
 */
final class BackendPorts {
  /**
   * @param logicalSwitch the switch that has the load balancer; empty for those of groups
   */
  record Port(Optional<UUID> logicalSwitch, Family family, int protocol, int number) {}

  static final Rule<?> RULE = Rule.forEach(Domain.keys(Services.BACKEND_PORTS), BackendPorts::emit);

  /** The most pairs of a client and a number that a host learns, per switch and transport. */
  private static final int LEARNED = 10_000;

  /** Seconds after a client's last request until the number is forgotten; OpenFlow's maximum. */
  private static final int AGE = 0xffff;

  private BackendPorts() {}

  /** Learns the port numbers of the back ends that the clients of a switch send to. */
  static void emitSwitch(UUID logicalSwitch, Reads network, Emission.Sink out) {
    if (UntrackedGroups.names(network).isEmpty()) {
      return;
    }
    for (var transport : Transport.ALL) {
      var type = transport.of(Match.ALL).get(Field.ETH_TYPE).orElseThrow().value();
      var replies =
          List.<Spec>of(
              new Spec.MatchField(Field.DATAPATH, Field.DATAPATH),
              new Spec.MatchField(Field.INPORT, Field.OUTPORT),
              new Spec.MatchValue(type, Field.ETH_TYPE),
              new Spec.MatchValue(Bits.of(transport.protocol()), Field.IP_PROTO),
              new Spec.MatchField(transport.destination(), transport.source()),
              new Spec.LoadValue(Bits.of(UntrackedGroups.FROM_BACKEND), Field.RULE_OUT));
      var learn = new Action.Learn(Table.USED_BACKENDS, 1, AGE, LEARNED, replies);
      out.flow(
          new Layer.Datapath(logicalSwitch),
          KnownRequests.toBackend(transport, in(logicalSwitch, network), learn));
    }
  }

  private static Match in(UUID logicalSwitch, Reads network) {
    return Match.of(Field.DATAPATH, network.ask(new DatapathKey(logicalSwitch)));
  }

  private static void emit(Port port, Reads network, Emission.Sink out) {
    var own = port.logicalSwitch();
    var here = own.map(uuid -> in(uuid, network)).orElse(Match.ALL);
    var layer = own.<Layer>map(Layer.Datapath::new).orElseGet(Layer.Pipeline::new);
    emitNoPickup(port, here, layer, out);
    if (UntrackedGroups.names(network).isEmpty()) {
      return;
    }
    // The flows overlap, so each needs its own priority.
    var priority = TrackBands.BACKEND_PORTS.plus(own.isPresent() ? 2 : 0);
    for (var transport : Transport.ALL) {
      if (transport.family() == port.family() && transport.protocol() == port.protocol()) {
        emit(transport, priority, here.and(transport.source(), port.number()), layer, out);
        emit(
            transport,
            priority.plus(1),
            here.and(transport.destination(), port.number()),
            layer,
            out);
      }
    }
  }

  /**
   * A moved client has lost the translation of its connection to a service. It would answer a reply
   * from the back end's own address with a reset, so its port does not pick up such replies.
   */
  private static void emitNoPickup(Port port, Match here, Layer layer, Emission.Sink out) {
    for (var transport : Transport.ALL) {
      if (transport.family() == port.family()
          && transport.protocol() == port.protocol()
          && Table.SWITCH_OUT_PICKUP.matches().contains(transport.source())) {
        // Switches with the usual filter have no services.
        var replies = here.and(Flag.USUAL_FILTER, false).and(transport.source(), port.number());
        out.flow(
            layer, Flow.of(Table.SWITCH_OUT_PICKUP, PickupBands.BACK_ENDS, transport.of(replies)));
      }
    }
  }

  private static void emit(
      Transport transport, Priority priority, Match port, Layer layer, Emission.Sink out) {
    out.flow(layer, Transport.untranslated(priority, transport.of(port).and(Field.SERVICE, 0)));
    out.flow(
        layer,
        Flow.of(
            Table.SWITCH_OUT_TRACK,
            priority,
            transport.unicast(port),
            Transport.track(Table.SWITCH_OUT_REPLIES, true)));
  }
}
