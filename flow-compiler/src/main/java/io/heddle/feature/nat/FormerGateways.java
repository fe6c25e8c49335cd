package io.heddle.feature.nat;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.l3.Passage;
import io.heddle.feature.nat.Gate.At;
import io.heddle.feature.nat.NatKeys.Entrance;
import io.heddle.flow.Bits;
import io.heddle.flow.Field;
import io.heddle.flow.Flow;
import io.heddle.flow.Match;
import io.heddle.flow.RouterInTables.RouterLocalBands;
import io.heddle.flow.Stage;
import io.heddle.flow.Table;
import io.heddle.flow.TransmissionTables.TunnelErrorBands;
import io.heddle.packet.HeaderOffsets;
import io.heddle.plan.Emission;
import io.heddle.plan.Feature.Rule;
import java.util.ArrayList;
import java.util.List;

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
          Rule.forEach(Domain.keys(NatKeys.ENTRANCES), FormerGateways::emitAddress),
          Rule.forEach(Domain.keys(NatKeys.GATEWAYS), FormerGateways::emitGateway));

  private FormerGateways() {}

  private static void emitAddress(Entrance entrance, Reads network, Emission.Sink out) {
    var gateways = network.ask(new PlaceOf(entrance.at().port())).chassis();
    int next = gateways.indexOf(entrance.at().chassis()) + 1;
    if (next == 0 || next == gateways.size() || !isOnlySource(entrance, network)) {
      return;
    }
    var ip = entrance.external();
    Gate.of(entrance.at(), network)
        .ifPresent(
            gate -> {
              var segments =
                  ip.in(ip.family().destination(), gate.entered())
                      .and(Field.IP_PROTO, HeaderOffsets.TCP)
                      .and(Field.TCP_FLAGS, ACK, ACK);
              var actions = new ArrayList<>(new Passage(gate.port()).begin());
              actions.addAll(Passage.to(gateways.get(next), ip.family(), network));
              out.flow(
                  gate.layer(),
                  Flow.of(Table.ROUTER_IN_LOCAL, RouterLocalBands.OTHER_GATEWAYS, segments, actions)
                      .then(Stage.TRANSMISSION));
            });
  }

  /** Whether a row can translate packets to the address only by their connection. */
  private static boolean isOnlySource(Entrance entrance, Reads network) {
    return network.related(NatKeys.ENTRANCES, entrance).stream()
        .flatMap(nat -> network.ask(new Nats.RuleOf(nat)).rule().stream())
        .anyMatch(rule -> !rule.ofDestinations() && !rule.keepsAddress());
  }

  private static void emitGateway(At at, Reads network, Emission.Sink out) {
    if (network.ask(new PlaceOf(at.port())).chassis().size() < 2) {
      return;
    }
    Gate.of(at, network)
        .ifPresent(
            gate -> {
              var port = gate.port();
              out.flow(gate.layer(), new Passage(port).end(port, network));
              // An error would answer a segment that may belong to no connection.
              var tooLong = Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, port.key());
              out.flow(gate.layer(), Flow.of(Table.TUNNEL_ERROR, TunnelErrorBands.PORTS, tooLong));
            });
  }
}
