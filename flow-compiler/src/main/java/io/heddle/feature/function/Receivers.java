package io.heddle.feature.function;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.flow.EgressTables.FunctionBands;
import io.heddle.framework.flow.EgressTables.SessionBands;
import io.heddle.framework.flow.EgressTables.StatelessBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.StoredFunction;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.ConnectedDatapaths;
import io.heddle.framework.topology.Segments.CarryingPorts;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Uplinks;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.UUID;

/**
 * Decides which frames from a function's inport skip the rules of their receiver. These rules sent
 * them to the function, but the receiver is looked up again, so it must be certain to be the same.
 * This is so if a port owns their MAC address, or if only one port judges frames for other
 * addresses. All other frames meet the rules again, or are dropped if these could refuse them for
 * their ingress port.
 */
final class Receivers {

  private static final String BACK = "accepted, because it returns from a network function";

  private static final String UNKNOWN_SENDER =
      "it returns from a network function and rules need its sender";

  private static final String DROPS =
      "its frames for addresses that no port owns are dropped, because a to-lport rule of the switch"
          + " restricts by inport, which they have lost; name senders by their addresses";

  private Receivers() {}

  /** Whether the rules of several ports may judge a frame for an address that no port owns. */
  record Uncertain(UUID logicalSwitch) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      var ofVms = network.counts(BoundPorts.UNKNOWN_CHASSIS_OF, logicalSwitch).values();
      int links = network.ask(new CarryingPorts(logicalSwitch)).size();
      int physical = network.related(Uplinks.NETWORK_PORTS, logicalSwitch).size();
      // Floating IPs and forwarding groups lead to ports by addresses that these do not own.
      return ofVms.stream().mapToInt(Integer::intValue).sum() + links + physical > 1
          || !network.ask(new OnTheWay(logicalSwitch)).isEmpty();
    }
  }

  /** Localnet ports at which the switch also judges frames for ports on other hosts. */
  private record OnTheWay(UUID logicalSwitch) implements Query<List<Port>> {
    @Override
    public List<Port> answer(Reads network) {
      if (!Need.SERVICES.in(logicalSwitch, network)) {
        return List.of();
      }
      return network.related(Uplinks.NETWORK_PORTS, logicalSwitch).stream()
          .sorted()
          .map(uuid -> network.ask(new PortOf(uuid)).orElseThrow())
          .toList();
    }
  }

  /** The inports of the functions that forward the frames of a switch. */
  static final Relation<UUID, Port> INPORTS =
      new Relation<>(
          "FUNCTION_INPORTS",
          Domain.keys(Uses.FUNCTIONS),
          (uuid, network) -> {
            var ends = Uses.endsOf(uuid, network);
            var inner = ends.inner();
            return !ends.taps() && inner.uuid().equals(uuid)
                ? List.of(new Pair<>(inner.logicalSwitch(), inner))
                : List.of();
          });

  /** The ports of those switches that need flows for each address, each mapped to itself. */
  static final Relation<UUID, UUID> OWNERS =
      new Relation<>(
          "FUNCTION_RECEIVERS",
          Domain.keys(INPORTS),
          (in, network) ->
              network.ask(new Uncertain(in))
                  ? network.index(LogicalSwitchPort.class, "logical_switch", in.toString()).stream()
                      .map(port -> new Pair<>(port, port))
                      .toList()
                  : List.of());

  static void emitInport(Port inport, Layer layer, Reads network, Emission.Sink out) {
    if (network.ask(new Uncertain(inport.logicalSwitch()))) {
      // The rules that judge a frame again would send it to the function for ever.
      out.flow(
          layer,
          Flow.of(Table.SWITCH_OUT_FUNCTION, FunctionBands.NOT_REDIRECTED.plus(1), from(inport))
              .proceed());
      if (Need.REFUSED_SENDERS.in(inport.logicalSwitch(), network)) {
        out.flow(
            layer,
            Flow.of(Table.SWITCH_OUT_STATELESS, StatelessBands.UNKNOWN_SENDERS, from(inport)),
            Decision.dropped(UNKNOWN_SENDER));
        out.problem("LogicalSwitchPort", inport.name(), DROPS);
      }
    } else {
      skipRules(from(inport), layer, out);
    }
  }

  /**
   * Keeps a connection's group when the rules judge its frame again. A rule that names the sender
   * does not match this time, and the replies would pass no function.
   */
  static Flow keeping(Port inport, int group) {
    return Flow.of(
            Table.SWITCH_OUT_SESSION,
            SessionBands.FROM_FUNCTIONS,
            StoredFunction.is(group, from(inport)))
        .proceed();
  }

  static void emitOwner(UUID uuid, Reads network, Emission.Sink out) {
    var port = network.ask(new PortOf(uuid)).orElseThrow();
    var in = port.logicalSwitch();
    var layer = ConnectedDatapaths.ofFrames(in, network);
    for (long mac : Addressing.macs(port, network).toList()) {
      network
          .related(INPORTS, in)
          .forEach(inport -> skipRules(from(inport).and(Field.ETH_DST, mac), layer, out));
      network.ask(new OnTheWay(in)).stream()
          .filter(uplink -> !uplink.equals(port))
          .forEach(uplink -> out.flow(layer, passing(uplink, mac)));
    }
  }

  /**
   * Leaves it to the rules of the receiver to send a frame to a function. If the rules of the
   * physical network did, it would skip those of the receiver.
   */
  private static Flow passing(Port uplink, long mac) {
    var frames =
        Match.of(Field.DATAPATH, uplink.datapath())
            .and(Field.OUTPORT, uplink.key())
            .and(Field.ETH_DST, mac);
    return Flow.of(Table.SWITCH_OUT_FUNCTION, FunctionBands.NOT_REDIRECTED, frames).proceed();
  }

  private static Match from(Port inport) {
    return Match.of(Field.DATAPATH, inport.datapath()).and(Field.INPORT, inport.key());
  }

  private static void skipRules(Match frames, Layer layer, Emission.Sink out) {
    // Only the rules return a reversed reply to the flow that has reversed it.
    var judged = frames.and(Flag.REVERSED, false);
    out.flow(
        layer,
        Flow.of(Table.SWITCH_OUT_STATELESS, StatelessBands.FROM_FUNCTIONS, judged)
            .then(Table.SWITCH_OUT_QOS),
        Decision.without(BACK));
  }
}
