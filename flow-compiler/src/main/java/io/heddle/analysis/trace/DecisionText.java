package io.heddle.analysis.trace;

import io.heddle.model.schema.Row;
import io.heddle.v1.Acl;
import io.heddle.v1.EvpnRoute;
import io.heddle.v1.LearnedRoute;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.Nat;
import io.heddle.v1.Qos;
import io.heddle.v1.StaticRoute;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Describes decisions and the rows that made them for people. */
final class DecisionText {
  private static final String NAT = "NAT ";

  private DecisionText() {}

  /**
   * For example {@code access rule web (allow-related, to-lport, tier 0, priority 1001)} or {@code
   * reply in a connection accepted by access rule web (…)}.
   */
  static String of(TracedNetwork fabric, Trace.Decided decided) {
    var decision = decided.decision();
    var reason = decision.reason();
    if (decision.row().isEmpty()) {
      return reason;
    }
    var row = fabric.row(decided).map(DecisionText::row).orElseGet(decision.row().get()::toString);
    if (decision.answer()) {
      return reason + (row.startsWith(NAT) ? " by " : " accepted by ") + row;
    }
    return reason.isEmpty() ? row : row + ": " + reason;
  }

  private static String row(Row row) {
    var name = TracedNetwork.name(row);
    if (row.value() instanceof Qos qos) {
      var effects = new TreeMap<>(qos.getActionMap());
      effects.putAll(qos.getBandwidthMap());
      return "QoS rule "
          + name
          + (" (" + qos.getDirection() + ", priority " + qos.getPriority())
          + effects.entrySet().stream()
              .map(e -> ", " + e.getKey() + " " + Integer.toUnsignedString(e.getValue()))
              .collect(Collectors.joining())
          + ")";
    }
    if (row.value() instanceof LearnedRoute route) {
      return "route to " + route.getIpPrefix() + ", learned by BGP";
    }
    if (row.value() instanceof LogicalRouterPolicy policy) {
      return "router policy (%s, priority %d)".formatted(policy.getAction(), policy.getPriority());
    }
    if (row.value() instanceof StaticRoute route) {
      return "static route " + route.getIpPrefix() + " (" + route.getNexthop() + ")";
    }
    if (row.value() instanceof Nat nat) {
      return NAT + nat.getType() + " " + nat.getLogicalIp() + " as " + nat.getExternalIp();
    }
    if (row.value() instanceof EvpnRoute route) {
      return "EVPN route to " + route.getMac() + " at VTEP " + route.getVtep();
    }
    return row.value() instanceof Acl acl
        ? "access rule %s (%s, %s, tier %d, priority %d)"
            .formatted(name, acl.getAction(), acl.getDirection(), acl.getTier(), acl.getPriority())
        : row.kind().name() + " " + name;
  }
}
