package io.heddle.feature.acl;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.pipeline.Zones;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.topology.Routing.RouterPortBehind;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.problem.Impact;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Optional;
import java.util.UUID;

/**
 * Ports to routers whose connections are tracked ({@code options:enable_router_port_acl}). As in
 * OVN, the router's port needs a gateway of its own, so that both directions pass one chassis.
 */
final class RouterPortZones {
  private static final String OPTION = "enable_router_port_acl";

  private RouterPortZones() {}

  /** The zone of a switch port that leads to a router; the same on all chassis. */
  record ZoneOf(UUID port) implements Query.Inline<Optional<Action.ZoneOwner>> {
    @Override
    public Optional<Action.ZoneOwner> answer(Reads network) {
      return network
          .get(LogicalSwitchPort.class, port)
          .filter(row -> isWanted(row) && row.getRouterZone() != 0 && !lacksGateway(port, network))
          .map(row -> Zones.owned(row.getRouterZone(), row.getName()));
    }
  }

  static void report(UUID port, Reads network, Emission.Sink out) {
    var row = network.get(LogicalSwitchPort.class, port).orElseThrow();
    if (isWanted(row) && lacksGateway(port, network)) {
      out.problem(
          Impact.DEGRADED,
          "LogicalSwitchPort",
          row.getName(),
          "options:"
              + OPTION
              + " has no effect, because the router's port has no gateway of its own; set its"
              + " gateway_chassis or ha_chassis_group");
    }
  }

  private static boolean isWanted(LogicalSwitchPort row) {
    return row.getOptionsOrDefault(OPTION, "").equalsIgnoreCase("true");
  }

  private static boolean lacksGateway(UUID port, Reads network) {
    return network
        .ask(new RouterPortBehind(port))
        .map(behind -> behind.uuid())
        .filter(
            uuid -> {
              var row = network.get(LogicalRouterPort.class, uuid).orElseThrow();
              return !GatewayChoice.written(uuid, row, network).isOfPort();
            })
        .isPresent();
  }
}
