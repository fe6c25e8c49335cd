package io.heddle.model.gateway;

import com.google.protobuf.Message;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.RowSource;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.Nat;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The ports at which a router without gateways needs to track connections for its NAT rules ({@link
 * GatewayChoice#isTracking}).
 */
public final class TranslatingPorts {
  private TranslatingPorts() {}

  /** Whether all NAT rules of a router apply at other ports, and it has no load balancers. */
  public static boolean exclude(UUID port, RowSource rows) {
    var own = row(LogicalRouterPort.class, port, rows);
    var router = row(LogicalRouter.class, UUID.fromString(own.getLogicalRouter()), rows);
    if (router.getLoadBalancerCount() + router.getLoadBalancerGroupCount() > 0) {
      return false;
    }
    var here = networks(own).toList();
    var all =
        rows.index(LogicalRouterPort.class, "logical_router", own.getLogicalRouter()).stream()
            .flatMap(other -> networks(row(LogicalRouterPort.class, other, rows)))
            .toList();
    return rows.index(Nat.class, "routers", own.getLogicalRouter()).stream()
        .map(nat -> row(Nat.class, nat, rows))
        .allMatch(
            nat ->
                nat.hasGatewayPort()
                    ? !nat.getGatewayPort().equals(port.toString())
                    : isIn(nat, all) && !isIn(nat, here));
  }

  private static boolean isIn(Nat nat, List<Prefix> networks) {
    return Prefix.parse(nat.getExternalIp().strip())
        .filter(external -> networks.stream().anyMatch(one -> one.contains(external.address())))
        .isPresent();
  }

  private static Stream<Prefix> networks(LogicalRouterPort port) {
    return port.getNetworksList().stream().flatMap(text -> Prefix.parse(text).stream());
  }

  private static <T extends Message> T row(Class<T> type, UUID uuid, RowSource rows) {
    return rows.row(type, uuid).orElseThrow().as(type);
  }
}
