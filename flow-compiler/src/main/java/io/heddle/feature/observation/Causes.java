package io.heddle.feature.observation;

import io.heddle.feature.acl.Verdicts;
import io.heddle.framework.flow.DropCause;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Decision;
import io.heddle.model.observation.Cause;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The causes with which the flows of all features are sampled, if they decide the fate of packets.
 */
final class Causes {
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

  /** The tables that drop the packets which match no flow, and need a flow to sample them. */
  static Stream<Table> withoutMissFlow() {
    return Table.all().stream()
        .filter(table -> table.drops().flatMap(Causes::sampled).isPresent())
        .filter(table -> table.miss().isEmpty() && !COMPLETE.contains(table));
  }

  /**
   * @param decision returns what the flow's feature says about it; slow
   */
  static Optional<Cause> of(Flow flow, Function<Flow, Optional<Decision>> decision) {
    var table = flow.table();
    if (table == Table.CONTROL) {
      return flow.punt().flatMap(punt -> ofPacketIn(punt.reason()));
    } else if (table == Table.SWITCH_IN_CLASSIFY) {
      return Optional.of(Cause.UNFILTERED).filter(cause -> flow.priority() == 0);
    } else if (flow.cause().isPresent()) {
      // A router's rejections continue, and are sampled on their way to the controller.
      return flow.cause().filter(any -> flow.next().isEmpty()).flatMap(Causes::sampled);
    }
    return Verdicts.decides(table) ? ofRule(flow, decision) : Optional.empty();
  }

  /** Samples have fewer causes than flows, and released numbers for them. */
  private static Optional<Cause> sampled(DropCause cause) {
    return switch (cause) {
      // ACLs are sampled by their verdicts.
      case NONE, ACL, NOT_ON_THIS_HOST, LOOP -> Optional.empty();
      case NO_PORT -> Optional.of(Cause.NO_PORT);
      case UNKNOWN_VTEP -> Optional.of(Cause.UNKNOWN_VTEP);
      case VLAN -> Optional.of(Cause.VLAN);
      case SECURITY_OF_SENDER -> Optional.of(Cause.SECURITY_OF_SENDER);
      case SECURITY_OF_RECEIVER -> Optional.of(Cause.SECURITY_OF_RECEIVER);
      case NOT_RECEIVED -> Optional.of(Cause.NOT_RECEIVED);
      case INVALID_FRAME -> Optional.of(Cause.INVALID_FRAME);
      case NO_CONNECTION -> Optional.of(Cause.NO_CONNECTION);
      case NO_BACKEND -> Optional.of(Cause.NO_BACKEND);
      case SERVICE_REFUSES -> Optional.of(Cause.SERVICE_REFUSES);
      case FUNCTION_DOWN -> Optional.of(Cause.FUNCTION_DOWN);
      case UNKNOWN_MAC -> Optional.of(Cause.UNKNOWN_MAC);
      case PORT_DOWN -> Optional.of(Cause.PORT_DOWN);
      case ENTRANCE_DOWN, EXIT_DOWN -> Optional.of(Cause.ROUTER_PORT_DOWN);
      case NOT_ROUTABLE, NOT_ANSWERED -> Optional.of(Cause.NOT_ROUTABLE);
      case NO_ROUTE, NO_USABLE_PATH -> Optional.of(Cause.DISCARDED);
      case POLICY -> Optional.of(Cause.POLICY);
      case NO_GATEWAY -> Optional.of(Cause.NO_GATEWAY);
      case NOT_TRANSLATED -> Optional.of(Cause.NOT_TRANSLATED);
      case NO_NEXT_HOP, NO_HOST_IN_SWITCH -> Optional.of(Cause.NO_NEXT_HOP);
      case NO_TUNNEL, NO_FOREIGN_TUNNEL -> Optional.of(Cause.NO_TUNNEL);
      case TOO_LARGE -> Optional.of(Cause.TOO_LARGE);
    };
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
