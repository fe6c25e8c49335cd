package io.heddle.feature.delegation;

import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.gateway.GatewayChoice.Origin;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.v1.LogicalRouterPort;
import java.util.Comparator;
import java.util.Optional;

/** The router ports that take part in prefix delegation (ovn-nb(5), Logical_Router_Port). */
final class DelegationPorts {
  private DelegationPorts() {}

  /** Whether a port is to get a prefix. */
  static boolean receives(LogicalRouterPort port) {
    return has("prefix", port);
  }

  /** Whether the router is to request prefixes by a port. */
  static boolean requests(LogicalRouterPort port) {
    return has("prefix_delegation", port);
  }

  /** The port by which a router requests prefixes. It needs a gateway, which gets the answers. */
  static Optional<Row> uplink(String router, RowSource rows) {
    return rows.streamRows(LogicalRouterPort.class, "logical_router", router)
        .filter(row -> requests(row.as(LogicalRouterPort.class)))
        .filter(row -> row.as(LogicalRouterPort.class).getPeer().isEmpty())
        .filter(
            row -> gateways(row, rows).isOfPort() || gateways(row, rows).origin() == Origin.ROUTER)
        .min(Comparator.comparing(Row::name));
  }

  static GatewayChoice gateways(Row port, RowSource rows) {
    return GatewayChoice.of(port.uuid(), port.as(LogicalRouterPort.class), rows);
  }

  private static boolean has(String option, LogicalRouterPort port) {
    return port.getOptionsOrDefault(option, "").equalsIgnoreCase("true")
        && (!port.hasEnabled() || port.getEnabled());
  }
}
