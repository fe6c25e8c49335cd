package io.heddle.feature.nat;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.nat.NatKeys.Inside;
import io.heddle.framework.flow.AddressActions;
import io.heddle.framework.flow.ControlTables.ErrorBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.model.net.Address;
import java.util.List;

/**
 * Source addresses of a router's ICMP errors about packets to logical addresses, where the address
 * of a port would keep the error from its receiver:
 *
 * <ul>
 *   <li>If a row translates without connections, the error comes from the logical address, so that
 *       the row selects it ({@link QuotedPackets}).
 *   <li>The userspace datapath damages an ICMPv6 error if it translates its source. So there
 *       "packet too big" comes from the external address to begin with.
 * </ul>
 */
final class ErrorSources {

  static final List<Rule<?>> RULES =
      List.of(Rule.forEach(Domain.keys(NatKeys.ANSWERED), ErrorSources::emit));

  private ErrorSources() {}

  private static void emit(Inside inside, Reads network, Emission.Sink out) {
    var nat = Nats.first(network.related(NatKeys.ANSWERED, inside), network);
    var rule = Nats.read(nat, network).rule().orElseThrow();
    Gate.of(inside.at(), network).ifPresent(gate -> emit(gate, rule, network, out));
  }

  private static void emit(Gate gate, Nats.Rule rule, Reads network, Emission.Sink out) {
    var family = Family.of(rule.logical());
    var reason =
        family == Family.IPV4 ? Punt.ICMPV4_FRAGMENTATION_NEEDED : Punt.ICMPV6_PACKET_TOO_BIG;
    var tooLong = Match.of(Field.DATAPATH, gate.port().datapath()).and(Field.PUNT, reason.number());
    if (rule.stateless()) {
      out.flow(gate.layer(), from(rule.logical(), rule, tooLong));
      out.flow(gate.layer(), from(rule.logical(), rule, GatewayRouters.entered(gate, network)));
    } else if (gate.userspace()) {
      out.flow(gate.layer(), from(rule.external(), rule, tooLong));
    }
  }

  private static Flow from(Address source, Nats.Rule rule, Match packets) {
    var to = packets.andIp(Family.of(source).destination(), rule.logical(), rule.length());
    return Flow.of(
            Table.ROUTER_ERROR,
            ErrorBands.TRANSLATED.plus(rule.length()),
            to,
            AddressActions.nexthop(source))
        .then(Stage.CONTROL);
  }
}
