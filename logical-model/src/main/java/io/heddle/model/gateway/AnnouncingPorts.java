package io.heddle.model.gateway;

import io.heddle.model.host.ProviderPort;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import java.util.Collection;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Finds the switch ports for which a change of another row may alter the column {@code
 * nat_addresses} or the gateway in OVN's southbound database.
 */
public record AnnouncingPorts(Snapshot before, Snapshot after) {
  /** Returns the ports, which need not exist any more; some may occur twice. */
  public Stream<UUID> affected(Change change) {
    var type = change.kind().type();
    if (type == LogicalSwitchPort.class) {
      return change.sides().flatMap(this::inNetwork);
    } else if (type == LogicalRouterPort.class) {
      return ofRouterPort(change);
    } else if (type == Nat.class) {
      return change
          .sides()
          .flatMap(row -> row.as(Nat.class).getRoutersList().stream())
          .distinct()
          .flatMap(this::depending);
    }
    return Stream.concat(
        ofGateways(GatewayChoice.affected(after, change)),
        ServiceAddresses.routers(after, change).flatMap(this::depending));
  }

  /** Returns the switch ports that depend on the gateways of these router ports. */
  public Stream<UUID> ofGateways(Collection<UUID> routerPorts) {
    return routerPorts.stream()
        .flatMap(port -> after.row(LogicalRouterPort.class, port).stream())
        .flatMap(row -> Stream.concat(linked(row), depending(router(row))));
  }

  /** Ports to routers in a switch that gets or loses a port to a physical network. */
  private Stream<UUID> inNetwork(Row row) {
    var port = row.as(LogicalSwitchPort.class);
    if (!port.getType().equals(ProviderPort.LOCALNET)) {
      return Stream.of();
    }
    return SwitchPorts.ofType(port.getLogicalSwitch(), "router", after).stream();
  }

  /** What a router announces at other ports depends on its gateway ports. */
  private Stream<UUID> ofRouterPort(Change change) {
    var linked = change.sides().flatMap(this::linked);
    boolean gateway =
        change.before().filter(row -> isGateway(row, before)).isPresent()
            || change.after().filter(row -> isGateway(row, after)).isPresent();
    return gateway
        ? Stream.concat(
            linked, change.sides().map(AnnouncingPorts::router).flatMap(this::depending))
        : linked;
  }

  private static boolean isGateway(Row routerPort, Snapshot snapshot) {
    var port = routerPort.as(LogicalRouterPort.class);
    return GatewayChoice.of(routerPort.uuid(), port, snapshot).isOfPort();
  }

  private static String router(Row routerPort) {
    return routerPort.as(LogicalRouterPort.class).getLogicalRouter();
  }

  private Stream<UUID> linked(Row routerPort) {
    return SwitchPorts.leadingTo(routerPort.name(), after).map(Row::uuid);
  }

  /** Ports whose announced addresses depend on translations or gateway ports of the router. */
  private Stream<UUID> depending(String router) {
    return after
        .streamRows(LogicalRouterPort.class, "logical_router", router)
        .flatMap(row -> linked(row).filter(uuid -> dependsOnRouter(uuid, row)));
  }

  private boolean dependsOnRouter(UUID switchPort, Row routerPort) {
    return after
        .get(LogicalSwitchPort.class, switchPort)
        .filter(port -> AnnouncedAddresses.dependsOnRouter(port, routerPort))
        .isPresent();
  }
}
