package io.heddle.model.schema;

import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.heddle.model.net.OvnSpelling;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.StaticRoute;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Values that restrict traffic. Without them more traffic would pass, so the valid part of a row
 * keeps them even if they are invalid or too large. Their features must cope with any value: they
 * realise it, or drop its traffic and report that.
 */
final class RestrictingValues {
  private static final Set<String> COLUMNS =
      Set.of(
          "Acl.match",
          "AddressSet.addresses",
          "AddressSet.name",
          "LogicalRouterPolicy.chain",
          "LogicalRouterPolicy.jump_chain",
          "LogicalRouterPolicy.match",
          "LogicalSwitchPort.port_security",
          "Nat.match",
          "PortGroup.name",
          "Qos.match",
          "StaticRoute.route_table");

  /** The keys of maps. They must not be lost among too many other entries either. */
  private static final Map<String, Set<String>> KEYS =
      Map.of(
          "Acl.options", Set.of("apply-after-lb"),
          "LogicalRouterPort.options", Set.of("route_table"),
          "LogicalSwitchPort.options",
              Set.of(
                  "iface-id-ver", "qos_max_rate", "requested-chassis", "vlan_tag", "vlan_trunks"),
          "NbGlobal.options", Set.of("default_acl_drop"));

  private RestrictingValues() {}

  /** Returns the fault as it must be treated so that the row restricts no less than it should. */
  static InvalidValue treated(Kind kind, Message row, InvalidValue fault) {
    if (fault.column().isEmpty()) {
      return fault;
    }
    var column = fault.column().get();
    var name = kind.name() + "." + column.name();
    if (row instanceof StaticRoute route && name.equals("StaticRoute.ip_prefix")) {
      var masked = OvnSpelling.network(route.getIpPrefix());
      if (masked.isPresent()) {
        return new InvalidValue(fault.column(), -1, "", masked, false);
      }
    }
    if (row instanceof LogicalRouterPolicy policy
        && !policy.getAction().equals("reroute")
        && column.name().equals("nexthop")) {
      // The policy does not use it, so it stays in effect.
      return new InvalidValue(fault.column(), -1, fault.message(), Optional.of(""), false);
    }
    boolean discards =
        row instanceof StaticRoute route
            && route.getNexthop().equals("discard")
            && !column.isRepeated();
    // A rule must stay in all its switches, and a port in all its groups.
    boolean owners = column.owner().isPresent() && column.isRepeated() && fault.element() < 0;
    return discards || owners || COLUMNS.contains(name) || isKey(name, column, row, fault.element())
        ? new InvalidValue(fault.column(), fault.element(), fault.message(), Optional.empty(), true)
        : fault;
  }

  private static boolean isKey(String name, Column column, Message row, int element) {
    var keys = KEYS.get(name);
    return keys != null
        && (element < 0
            || (column.elements(row).get(element) instanceof MapEntry<?, ?> entry
                && keys.contains(String.valueOf(entry.getKey()))));
  }
}
