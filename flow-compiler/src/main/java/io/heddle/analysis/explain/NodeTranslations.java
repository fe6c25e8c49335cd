package io.heddle.analysis.explain;

import io.heddle.analysis.trace.Trace;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Packet;
import io.heddle.model.analysis.ExternalMarks;
import io.heddle.model.net.Address;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalRouterPort;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the addresses that Kubernetes' nodes hold for the rows that a packet has passed. */
final class NodeTranslations {
  private NodeTranslations() {}

  /** Returns the clauses to append to a verdict; usually none. */
  static String of(List<Explanation.Leg> legs, Snapshot snapshot) {
    return legs.stream()
        .filter(leg -> !leg.reply())
        .flatMap(leg -> rows(leg.trace(), snapshot))
        .flatMap(row -> egress(row, snapshot).or(() -> places(row, snapshot)).stream())
        .distinct()
        .collect(Collectors.joining());
  }

  private static Stream<UUID> rows(Trace trace, Snapshot snapshot) {
    return Stream.concat(
        trace.decisions().stream().flatMap(decided -> decided.decision().row().stream()),
        trace.arrivals().stream()
            .filter(at -> at.to().logicalPort().startsWith("k8s.node/"))
            .flatMap(at -> rerouting(at.packet(), snapshot)));
  }

  /** Finds the policy of an egress address as the node does, by the MAC address of its port. */
  private static Stream<UUID> rerouting(Packet packet, Snapshot snapshot) {
    var mac = Address.mac(packet.get(Field.ETH_SRC).orElseThrow().low()).toString();
    var version = packet.get(Field.IPV6_SRC).isPresent() ? "ip6" : "ip4";
    return snapshot.rows(LogicalRouterPort.class).values().stream()
        .filter(port -> port.as(LogicalRouterPort.class).getMac().equals(mac))
        .flatMap(
            port ->
                snapshot.index(LogicalRouterPolicy.class, "output_port", "" + port.uuid()).stream())
        .filter(
            uuid ->
                snapshot
                    .get(LogicalRouterPolicy.class, uuid)
                    .orElseThrow()
                    .getMatch()
                    .startsWith(version));
  }

  private static Optional<String> egress(UUID row, Snapshot snapshot) {
    return snapshot
        .get(LogicalRouterPolicy.class, row)
        .map(policy -> policy.getExternalIdsMap().get(ExternalMarks.EGRESS))
        .map(text -> "; the egress address is " + text);
  }

  private static Optional<String> places(UUID row, Snapshot snapshot) {
    return snapshot
        .get(LoadBalancer.class, row)
        .map(balancer -> balancer.getExternalIdsMap().get(ExternalMarks.PLACES))
        .map(text -> "; outside clients reach the service as " + text);
  }
}
