package io.heddle.feature.nat;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.gateway.GatewayList;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.gateway.Passages;
import io.heddle.feature.l3.Passage;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RouterInTables.RouterLocalBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.TunnelErrorBands;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Lets TCP connections with a translated source continue when a gateway with a higher priority
 * replaces a working one. The new gateway picks up a connection with the VM's next segment, but a
 * VM that only receives sends none. So a gateway passes segments of unknown connections to the next
 * gateway, until one translates them back. The VM's acknowledgement then leaves by the active one.
 */
final class FormerGateways {
  private static final Bits ACK = Bits.of(0x10);

  static final List<Rule<?>> RULES =
      List.of(
          Rule.fixed(FormerGateways::emitEnd),
          Rule.forEach(Domain.keys(Passages.CHOICES), FormerGateways::emitList));

  private FormerGateways() {}

  /**
   * Emits the flows for packets that still have an external address after connection tracking.
   *
   * @param own whether the router has the address, and so answers pings
   */
  static void emitUnknown(
      Gate gate, Match to, boolean own, Set<UUID> nats, Reads network, Emission.Sink out) {
    var list = network.ask(new PlaceOf(gate.port().uuid())).list();
    boolean passes = list.isChoice() && isOnlySource(nats, network);
    if (own || passes) {
      var packets = own ? to : to.and(Field.IP_PROTO, HeaderOffsets.TCP);
      var others = passes ? list.select(network) : load(Field.GATEWAY_LIST, 0);
      out.flow(
          gate.layer(),
          Flow.of(Table.ROUTER_IN_LOCAL, RouterLocalBands.OTHER_GATEWAYS, packets, others)
              .then(Table.ROUTER_IN_UNKNOWN));
    }
    if (!own) {
      out.flow(gate.layer(), Flow.of(Table.ROUTER_IN_LOCAL, RouterLocalBands.UNCLAIMED.top(), to));
    }
  }

  /** Lets segments from another gateway enter the router again. */
  static void emitArrival(Gate gate, Reads network, Emission.Sink out) {
    if (network.ask(new PlaceOf(gate.port().uuid())).list().isChoice()) {
      out.flow(gate.layer(), new Passage(gate.port()).end(gate.port(), network));
    }
  }

  /** Whether a row can translate packets to its address only by their connection. */
  private static boolean isOnlySource(Set<UUID> nats, Reads network) {
    return nats.stream()
        .flatMap(nat -> Nats.read(nat, network).rule().stream())
        .anyMatch(rule -> !rule.ofDestinations() && !rule.keepsAddress());
  }

  private static void emitList(GatewayList list, Reads network, Emission.Sink out) {
    var gateways = list.chassis(network);
    for (var family : Family.values()) {
      var segments =
          family
              .of(list.packets(network))
              .and(Field.IP_PROTO, HeaderOffsets.TCP)
              .and(Field.TCP_FLAGS, ACK, ACK);
      for (int next = 1; next < gateways.size(); next++) {
        var actions = new ArrayList<>(Passage.FROM_INPORT);
        actions.addAll(Passage.to(gateways.get(next), family, network));
        out.flow(
            new Layer.Host(gateways.get(next - 1)),
            Flow.of(Table.ROUTER_IN_UNKNOWN, 20, segments, actions).then(Stage.TRANSMISSION));
      }
    }
  }

  /**
   * Drops the other segments. Their connection may have begun at the gateway that this one
   * replaces, and the host outside would end it after an error.
   */
  private static void emitEnd(Emission.Sink out) {
    var layer = new Layer.Pipeline();
    for (var family : Family.values()) {
      for (int protocol : List.of(HeaderOffsets.TCP, HeaderOffsets.SCTP)) {
        out.flow(
            layer,
            Flow.of(Table.ROUTER_IN_UNKNOWN, 10, family.packets().and(Field.IP_PROTO, protocol)));
      }
    }
    out.flow(layer, Flow.of(Table.TUNNEL_ERROR, TunnelErrorBands.FORMER_GATEWAYS, Passage.SENT));
  }
}
