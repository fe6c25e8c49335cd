package io.heddle.feature.nat;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.resubmit;
import static io.heddle.framework.flow.Action.set;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.nat.NatKeys.Inside;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.ControlTables.ErrorBands;
import io.heddle.framework.flow.DropCause;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RoutingTables.ToGatewayBands;
import io.heddle.framework.flow.RoutingTables.TranslatedBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.v1.LogicalRouterPort;
import java.util.UUID;

/**
 * Keeps logical addresses out of a router's ICMP errors while rows change. The controller makes
 * such an error from the translated packet, and its connection translates it back. When the error
 * returns, the connection or the row may be gone, and flows cannot see the quote. So the packet is
 * marked on its way to the controller, and a marked error leaves by a gateway port only if this
 * chassis finds its connection.
 */
final class LateErrors {
  private LateErrors() {}

  /** Tracked errors without a connection are dropped like all packets with this flag. */
  static void emit(Emission.Sink out) {
    var layer = new Layer.Pipeline();
    var translated =
        Bits.of(ConnectionState.TRACKED.bit() | ConnectionState.DESTINATION_TRANSLATED.bit());
    out.flow(layer, mark(Match.ALL.and(Field.CT_STATE, translated, translated)));
    var marked = Match.ALL.and(Flag.TRANSLATES, true);
    out.flow(
        layer,
        Flow.of(Table.TO_GATEWAY, ToGatewayBands.LATE_ERRORS, marked.and(Flag.BY_GATEWAY, true))
            .because(DropCause.NOT_TRANSLATED));
    var untracked = marked.and(Field.CT_STATE, Bits.ZERO, Bits.of(ConnectionState.TRACKED.bit()));
    out.flow(
        layer,
        Flow.of(
            Table.TRANSLATED, TranslatedBands.LATE_ERRORS, untracked.and(Flag.BY_GATEWAY, true)));
    var inward = untracked.and(Flag.BY_GATEWAY, false);
    out.flow(
        layer,
        Flow.of(Table.TRANSLATED, TranslatedBands.LATE_ERRORS, inward, clear(Flag.TRANSLATES))
            .proceed());
  }

  /**
   * Packets that are too long for a tunnel show neither their connection nor their entrance. Their
   * errors come from an inner port, and a row for its network drops the late ones. Without such a
   * row they are marked by their destination, if they can only have entered by this gate.
   */
  static void emitMark(Inside inside, Gate gate, Reads network, Emission.Sink out) {
    var ip = inside.logical();
    if (inside.length() == ip.bits() && network.ask(new HasOneGate(gate.port().router()))) {
      var here = Match.of(Field.DATAPATH, gate.port().datapath());
      out.flow(gate.layer(), mark(here.andDestination(ip)));
    }
  }

  private static Flow mark(Match packets) {
    return Flow.of(
        Table.ROUTER_ERROR,
        ErrorBands.LOGICAL_ADDRESSES,
        packets.and(Flag.TRANSLATES, false),
        set(Flag.TRANSLATES),
        resubmit(Stage.ROUTER_ERRORS));
  }

  private record HasOneGate(UUID router) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network.index(LogicalRouterPort.class, "logical_router", router.toString()).stream()
              .filter(port -> network.ask(new PlaceOf(port)).isGateway())
              .count()
          == 1;
    }
  }
}
