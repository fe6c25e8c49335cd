package io.heddle.feature.nat;

import io.heddle.engine.Reads;
import io.heddle.feature.nat.Gate.At;
import io.heddle.feature.nat.NatKeys.Entrance;
import io.heddle.feature.nat.Nats.Rule;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.IcmpErrors;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.RouterInTables.RouterLocalBands;
import io.heddle.framework.flow.RouterInTables.RouterNatBands;
import io.heddle.framework.flow.RoutingTables.GatewayBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.model.net.Address;
import io.heddle.v1.Nat;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * ICMP errors about packets that a row has translated without connection tracking. The controller
 * translates the packet that they quote as well ({@link StatelessErrors}).
 *
 * <p>As in OVN, a row translates only the errors that it selects, by their own headers. If the rows
 * of an address select all packets, errors about the connections of other rows are exempt.
 */
final class QuotedPackets {
  static final int ICMP = 1;
  static final int ICMPV6 = 58;

  private QuotedPackets() {}

  static void emit(Entrance entrance, Reads network, Emission.Sink out) {
    var all = network.related(NatKeys.ENTRANCES, entrance);
    var stateless = all.stream().filter(nat -> translatesErrors(nat, network)).toList();
    if (stateless.isEmpty()) {
      return;
    }
    var nat = Nats.first(stateless, network);
    var logical = Nats.read(nat, network).rule().orElseThrow().logical();
    var family = Family.of(logical);
    Gate.of(entrance.at(), network)
        .ifPresent(
            gate -> {
              var entered = GatewayRouters.entered(gate, network);
              var to = entered.andIp(family.destination(), entrance.external());
              var actions = toLogical(gate, logical, network);
              var returned = gate.leaving().andIp(family.source(), entrance.external());
              for (var error : IcmpErrors.among(returned)) {
                var passes = gate.ofError(Table.TRANSLATED);
                out.flow(
                    gate.layer(),
                    Flow.of(Table.GATEWAY, GatewayBands.RETURNED_ERRORS, error, passes));
              }
              if (isSelective(entrance, network)) {
                return;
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

  /** Whether a stateless row of an address selects only some packets, and so only some errors. */
  private static boolean isSelective(Entrance entrance, Reads network) {
    return network.related(NatKeys.ENTRANCES, entrance).stream()
        .filter(nat -> translatesErrors(nat, network))
        .map(nat -> network.get(Nat.class, nat).orElseThrow())
        .anyMatch(Selection::isConditional);
  }

  private static List<Action> toLogical(Gate gate, Address logical, Reads network) {
    var actions =
        new ArrayList<>(Action.loadWide(Family.of(logical).destination(), Bits.of(logical)));
    actions.add(Action.punt(Punt.QUOTED_ADDRESS, share(gate, network)));
    return actions;
  }

  /** Returns the flows for the errors among the packets whose destination a row rewrites. */
  static List<Flow> entering(At at, Gate gate, Rule rule, Selection selected, Reads network) {
    if (!isSelective(new Entrance(at, rule.external()), network)) {
      return List.of();
    }
    var actions = toLogical(gate, rule.logical(), network);
    return IcmpErrors.among(GatewayRouters.entered(gate, network).and(selected.packets())).stream()
        .map(error -> Flow.of(Table.ROUTER_IN_NAT, selected.priority().plus(1), error, actions))
        .toList();
  }

  /**
   * Returns the flows for the errors among the packets whose source a row rewrites.
   *
   * @param priority of the row's flow for all these packets
   */
  static List<Flow> leaving(Gate gate, Rule rule, Priority priority, Match packets, Reads network) {
    var external = rule.external();
    var actions = new ArrayList<>(Action.loadWide(Family.of(external).source(), Bits.of(external)));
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
        && Nats.read(nat, network)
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
