package io.heddle.feature.nat;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Reads;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.gateway.Passages;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.TunnelErrorBands;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.model.net.Address;
import java.util.List;
import java.util.UUID;

/**
 * Packets that are too long for a tunnel after a gateway has translated their source to an address
 * of its port. The router cannot send an error to itself. So the switch answers for the receiver,
 * and the router translates this error back like any other.
 */
final class OwnSources {

  static final List<Rule<?>> RULES = List.of(Rule.forEach(Passages.PORTS, OwnSources::emit));

  private OwnSources() {}

  private static void emit(UUID port, Reads network, Emission.Sink out) {
    if (!network.ask(new PlaceOf(port)).isGateway()) {
      return;
    }
    for (var at : network.ask(new Gate.GatewaysOf(port))) {
      Gate.of(at, network)
          .filter(gate -> gate.inSwitch().isPresent())
          .ifPresent(
              gate ->
                  gate.port().networks().stream()
                      .map(own -> own.address())
                      .distinct()
                      .forEach(ip -> out.flow(gate.layer(), answered(gate, ip))));
    }
  }

  private static Flow answered(Gate gate, Address ip) {
    var at = gate.attached();
    var sent = Match.of(Field.DATAPATH, at.datapath()).and(Field.INPORT, at.key());
    var reason = ip.isIpv4() ? Punt.ICMPV4_TUNNEL_TOO_NARROW : Punt.ICMPV6_TUNNEL_TOO_NARROW;
    return Flow.of(
            Table.TUNNEL_ERROR,
            TunnelErrorBands.OWN_SOURCES,
            sent.andSource(ip),
            Action.clear(Flag.KERNEL_ERROR),
            load(Field.PUNT, reason.number()))
        .then(Stage.CONTROL);
  }
}
