package io.heddle.northbound.authority;

import io.heddle.model.gateway.Drain;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouterPort;
import java.util.List;
import java.util.Optional;

/** The router ports that would have no gateway without a host. */
record LastGateway(String host, Snapshot rows) {
  private static final int EXAMPLES = 3;

  /** Returns why the host must stay. */
  Optional<String> objection() {
    var chassis =
        rows.rowByName(Chassis.class, host).filter(c -> !RemoteChassis.is(c.uuid(), rows));
    if (chassis.isEmpty()) {
      return Optional.empty();
    }
    // A router with an exit on each host loses one of them on purpose.
    boolean drained = Drain.is(chassis.get().uuid(), rows);
    var ports =
        rows.rows(LogicalRouterPort.class).values().stream()
            .filter(port -> gateways(port).equals(List.of(host)))
            .filter(port -> !drained || !hasOtherExit(port))
            .map(Row::name)
            .sorted()
            .toList();
    if (ports.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "%s is the only gateway of %s%s; give them another gateway, or add --force"
            .formatted(
                host,
                String.join(", ", ports.subList(0, Math.min(EXAMPLES, ports.size()))),
                ports.size() > EXAMPLES
                    ? " and " + (ports.size() - EXAMPLES) + " more ports"
                    : ""));
  }

  private boolean hasOtherExit(Row port) {
    var router = port.as(LogicalRouterPort.class).getLogicalRouter();
    return rows.streamRows(LogicalRouterPort.class, "logical_router", router)
        .anyMatch(other -> gateways(other).stream().anyMatch(name -> !name.equals(host)));
  }

  private List<String> gateways(Row port) {
    return GatewayChoice.written(port.uuid(), port.as(LogicalRouterPort.class), rows)
        .candidates()
        .stream()
        .filter(name -> rows.rowByName(Chassis.class, name).isPresent())
        .toList();
  }
}
