package io.heddle.feature.nat;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.nat.NatKeys.Entrance;
import io.heddle.feature.nat.Nats.Rule;
import io.heddle.feature.nat.Nats.RuleOf;
import io.heddle.flow.Action;
import io.heddle.flow.Field;
import io.heddle.flow.Flow;
import io.heddle.flow.IcmpErrors;
import io.heddle.flow.IpAddress.Family;
import io.heddle.flow.Match;
import io.heddle.flow.Meter;
import io.heddle.flow.Priority;
import io.heddle.flow.Punt;
import io.heddle.flow.RouterInTables.RouterLocalBands;
import io.heddle.flow.RouterInTables.RouterNatBands;
import io.heddle.flow.RoutingTables.GatewayBands;
import io.heddle.flow.Table;
import io.heddle.plan.Decision;
import io.heddle.plan.Emission;
import io.heddle.plan.Feature;
import io.heddle.v1.Nat;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * ICMP errors about packets that a row has translated without connection tracking. The controller
 * translates the packet that they quote as well ({@link StatelessErrors}).
 *
 * <p>Any host on the path can send such an error, and flows cannot match the quoted packet. So a
 * row gets these errors whatever packets it selects, except those about connections that other rows
 * have translated. Errors from a logical address pass the controller if the row selects them.
 */
final class QuotedPackets {
  static final int ICMP = 1;
  static final int ICMPV6 = 58;

  static final List<Feature.Rule<?>> RULES =
      List.of(
          Feature.Rule.atHost(
              Domain.keys(NatKeys.ENTRANCES), key -> key.at().chassis(), QuotedPackets::emit));

  private QuotedPackets() {}

  private static void emit(Entrance entrance, Reads network, Emission.Sink out) {
    var all = network.related(NatKeys.ENTRANCES, entrance);
    var stateless = all.stream().filter(nat -> translatesErrors(nat, network)).toList();
    if (stateless.isEmpty()) {
      return;
    }
    var nat = Nats.first(stateless, network);
    var logical = network.ask(new RuleOf(nat)).rule().orElseThrow().logical();
    var family = logical.family();
    Gate.of(entrance.at(), network)
        .ifPresent(
            gate -> {
              var entered = GatewayRouters.entered(gate, network);
              var to = entrance.external().in(family.destination(), entered);
              var actions = new ArrayList<>(Action.loadWide(family.destination(), logical.bits()));
              actions.add(Action.punt(Punt.QUOTED_ADDRESS, share(gate, network)));
              var returned = entrance.external().in(family.source(), gate.leaving());
              for (var error : IcmpErrors.among(returned)) {
                var passes = gate.ofError(Table.TRANSLATED);
                out.flow(
                    gate.layer(),
                    Flow.of(Table.GATEWAY, GatewayBands.RETURNED_ERRORS, error, passes));
              }
              for (var error : IcmpErrors.among(to)) {
                out.flow(
                    gate.layer(),
                    Flow.of(
                        Table.ROUTER_IN_NAT,
                        RouterNatBands.QUOTING_ERRORS,
                        error,
                        gate.ofError(Table.ROUTER_IN_TRANSLATED)),
                    AddressTranslation.replies(all));
                out.flow(
                    gate.layer(),
                    Flow.of(Table.ROUTER_IN_LOCAL, RouterLocalBands.QUOTING_ERRORS, error, actions),
                    Decision.of(nat, "quotes a translated packet"));
              }
            });
  }

  /**
   * Returns the flows for the errors among the packets whose source a row rewrites.
   *
   * @param priority of the row's flow for all these packets
   */
  static List<Flow> leaving(Gate gate, Rule rule, Priority priority, Match packets, Reads network) {
    var external = rule.external();
    var actions = new ArrayList<>(Action.loadWide(external.family().source(), external.bits()));
    var limit = Punt.QUOTED_ADDRESS.meter().limit(share(gate, network));
    actions.add(new Action.Punt(Punt.QUOTED_ADDRESS, limit, gate.port().datapath()));
    return IcmpErrors.among(GatewayRouters.leaving(gate, network).and(packets)).stream()
        .map(error -> Flow.of(Table.GATEWAY, priority.plus(1), error, actions))
        .toList();
  }

  /** The port of a router on one chassis stands for all of them. */
  private static int share(Gate gate, Reads network) {
    int port = GatewayRouters.is(gate, network) ? 0 : gate.port().key();
    return Meter.share(gate.port().datapath(), port);
  }

  /** Whether a row translates without connections, and the controller translates its errors. */
  static boolean translatesErrors(UUID nat, Reads network) {
    var options = network.get(Nat.class, nat).orElseThrow();
    return !options.getOptionsOrDefault("stateless_icmp_helper", "").equalsIgnoreCase("false")
        && network
            .ask(new RuleOf(nat))
            .rule()
            .filter(Rule::stateless)
            .filter(rule -> !rule.keepsAddress())
            .isPresent();
  }

  /** ICMP packets of a type, among packets of an IP version. */
  static Match icmp(Match packets, Family family, int type) {
    boolean ipv4 = family == Family.IPV4;
    return packets
        .and(Field.IP_PROTO, ipv4 ? ICMP : ICMPV6)
        .and(ipv4 ? Field.ICMPV4_TYPE : Field.ICMPV6_TYPE, type);
  }
}
