package io.heddle.feature.observation;

import io.heddle.feature.acl.Verdicts;
import io.heddle.flow.Action;
import io.heddle.flow.Flag;
import io.heddle.flow.Flow;
import io.heddle.flow.Match;
import io.heddle.flow.Punt;
import io.heddle.flow.Stage;
import io.heddle.flow.Table;
import io.heddle.model.observation.Cause;
import io.heddle.plan.Decision;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds out from a flow of any feature whether it decides the fate of packets, and why. */
final class Causes {
  /**
   * The tables in which a flow that ends the packet drops it. In the others such flows end a
   * search, a copy or a frame of Heddle's own, or they carry out an earlier decision.
   */
  private static final Map<Table, Cause> DROPS = new HashMap<>();

  static {
    drops(Cause.NO_PORT, Table.PHYSICAL_IN);
    drops(Cause.UNKNOWN_VTEP, Table.VTEP_IN);
    drops(Cause.VLAN, Table.VLAN_IN, Table.VLAN_OUT);
    drops(
        Cause.SECURITY_OF_SENDER,
        Table.PORT_SECURITY,
        Table.PORT_SECURITY_IP,
        Table.PORT_SECURITY_ND);
    drops(Cause.ROUTER_PORT_DOWN, Table.ROUTER_IN_SERVICES, Table.ROUTER_OUT);
    drops(
        Cause.NOT_ROUTABLE,
        Table.ROUTER_IN_LOCAL,
        Table.ROUTER_IN_OWN,
        Table.ROUTER_IN_TTL,
        Table.ROUTER_ERROR);
    drops(Cause.DISCARDED, Table.ROUTER_IN_ROUTING, Table.ROUTER_IN_ECMP);
    drops(
        Cause.POLICY,
        Table.ROUTER_IN_POLICY,
        Table.ROUTER_IN_CHAIN,
        Table.ROUTER_IN_CHAIN_2,
        Table.ROUTER_IN_CHAIN_3,
        Table.ROUTER_IN_CHAIN_4,
        Table.ROUTER_IN_POLICY_ECMP);
    drops(Cause.NO_GATEWAY, Table.ACTIVE_GATEWAY, Table.TO_GATEWAY);
    drops(Cause.NOT_TRANSLATED, Table.ROUTER_IN_NAT, Table.GATEWAY, Table.TRANSLATED);
    drops(Cause.NO_NEXT_HOP, Table.NEIGHBOUR, Table.LOCATE_NETWORK, Table.REMOTE_OUT);
    drops(Cause.INVALID_FRAME, Table.SWITCH_IN_ADMISSION);
    drops(Cause.NO_CONNECTION, Table.SWITCH_IN_CHOOSE, Table.ROUTER_IN_CHOOSE);
    drops(Cause.FUNCTION_DOWN, Table.SWITCH_IN_HAIRPIN, Table.SWITCH_OUT_FUNCTION);
    drops(Cause.UNKNOWN_MAC, Table.SWITCH_IN_UNKNOWN);
    drops(Cause.PORT_DOWN, Table.SWITCH_IN_LOOKUP, Table.LOCATE);
    drops(Cause.NO_TUNNEL, Table.TUNNEL_OUT, Table.REMOTE_TUNNEL, Table.VTEP_OUT);
    drops(Cause.TOO_LARGE, Table.TUNNEL_ERROR);
    drops(Cause.NOT_RECEIVED, Table.PHYSICAL_OUT, Table.PORT_OUT);
    drops(Cause.SECURITY_OF_RECEIVER, Table.SWITCH_OUT_SECURITY);
  }

  /** Tables in which other features have flows of the lowest priority. */
  private static final Set<Table> COMPLETE =
      Set.of(
          Table.PORT_SECURITY,
          Table.PORT_SECURITY_IP,
          Table.ROUTER_IN_OWN,
          Table.ROUTER_IN_ROUTING,
          Table.NEIGHBOUR,
          Table.SWITCH_IN_LOOKUP,
          Table.REMOTE_OUT,
          Table.TUNNEL_ERROR);

  private Causes() {}

  private static void drops(Cause cause, Table... tables) {
    Stream.of(tables).forEach(table -> DROPS.put(table, cause));
  }

  /** The tables that drop the packets which match no flow, and need a flow to sample them. */
  static Stream<Table> withoutMissFlow() {
    return DROPS.keySet().stream()
        .filter(table -> table.miss().isEmpty() && !COMPLETE.contains(table))
        .sorted();
  }

  /**
   * @param decision returns what the flow's feature says about it; slow
   */
  static Optional<Cause> of(Flow flow, Function<Flow, Optional<Decision>> decision) {
    var table = flow.table();
    if (Verdicts.decides(table)) {
      return ends(flow) ? Optional.of(Cause.NO_CONNECTION) : ofRule(flow, decision);
    } else if (table == Table.CONTROL) {
      return flow.punt().flatMap(punt -> ofPacketIn(punt.reason()));
    } else if (table == Table.SWITCH_IN_CLASSIFY) {
      return Optional.of(Cause.UNFILTERED).filter(cause -> flow.priority() == 0);
    } else if (table == Table.SWITCH_IN_CHOOSE || table == Table.ROUTER_IN_CHOOSE) {
      var empty = decision.apply(flow).map(Decision::reason).filter(r -> r.endsWith("no back end"));
      // A router's rejections continue, and are sampled on their way to the controller.
      if (empty.isPresent() && flow.next().isEmpty()) {
        return empty.map(r -> r.startsWith("rejected") ? Cause.SERVICE_REFUSES : Cause.NO_BACKEND);
      }
    }
    if (table == Table.TUNNEL_OUT && ends(flow) && isTooLarge(flow.match())) {
      return Optional.of(Cause.TOO_LARGE);
    }
    // The other flows there drop frames that hosts exchange, and copies for the host itself.
    boolean own = (table == Table.PHYSICAL_IN || table == Table.TUNNEL_OUT) && flow.priority() > 0;
    return Optional.ofNullable(DROPS.get(table)).filter(cause -> !own && ends(flow));
  }

  private static boolean isTooLarge(Match match) {
    var flag = Flag.TOO_LARGE;
    return match.get(flag.field()).filter(bits -> bits.value().overlaps(flag.bit())).isPresent();
  }

  private static boolean ends(Flow flow) {
    return flow.next().isEmpty()
        && flow.actions().stream().allMatch(Action.Sample.class::isInstance);
  }

  private static Optional<Cause> ofRule(Flow flow, Function<Flow, Optional<Decision>> decision) {
    boolean leaving = flow.table().stage() == Stage.EGRESS;
    return Verdicts.of(flow, leaving)
        .filter(effect -> decision.apply(flow).filter(made -> !made.answer()).isPresent())
        .map(
            effect ->
                switch (effect) {
                  case ACCEPTS -> leaving ? Cause.ALLOWED_TO_PORT : Cause.ALLOWED_FROM_PORT;
                  case DROPS -> leaving ? Cause.DROPPED_TO_PORT : Cause.DROPPED_FROM_PORT;
                  case REJECTS -> leaving ? Cause.REJECTED_TO_PORT : Cause.REJECTED_FROM_PORT;
                });
  }

  private static Optional<Cause> ofPacketIn(Punt reason) {
    return switch (reason) {
      case ICMPV4_TIME_EXCEEDED, ICMPV6_TIME_EXCEEDED -> Optional.of(Cause.TTL_EXPIRED);
      case ICMPV4_UNREACHABLE_NET, ICMPV6_UNREACHABLE_NET -> Optional.of(Cause.NO_ROUTE);
      case ICMPV4_FRAGMENTATION_NEEDED,
          ICMPV6_PACKET_TOO_BIG,
          ICMPV4_TUNNEL_TOO_NARROW,
          ICMPV6_TUNNEL_TOO_NARROW ->
          Optional.of(Cause.TOO_LARGE);
      case RESOLVE_IPV4, RESOLVE_IPV6 -> Optional.of(Cause.UNRESOLVED);
      default -> Optional.of(Cause.UNREACHABLE).filter(cause -> reason.error());
    };
  }
}
