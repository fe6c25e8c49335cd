package io.heddle.model.gateway;

import io.heddle.model.gateway.GatewayChoice.Origin;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Physical networks to which switches are connected. */
public final class PhysicalNetworks {
  private PhysicalNetworks() {}

  /** Returns whether a switch has a port of type localnet. */
  public static boolean has(String logicalSwitch, AllRows snapshot) {
    return !SwitchPorts.ofType(logicalSwitch, ProviderPort.LOCALNET, snapshot).isEmpty();
  }

  /** Returns the chassis that are connected to the physical network of a switch. */
  public static Set<UUID> chassis(String logicalSwitch, AllRows snapshot) {
    return links(logicalSwitch, snapshot)
        .flatMap(port -> snapshot.values(PortBinding.class, "logical_port", port.getName()))
        .map(claim -> UUID.fromString(claim.getChassis()))
        .collect(Collectors.toSet());
  }

  /** Returns whether a chassis is one of {@link #chassis}, without reading the others. */
  public static boolean connects(UUID chassis, String logicalSwitch, AllRows snapshot) {
    return links(logicalSwitch, snapshot).anyMatch(port -> has(chassis, port, snapshot));
  }

  /** Returns the ports that connect a switch with a physical network. */
  public static Stream<LogicalSwitchPort> links(String logicalSwitch, AllRows snapshot) {
    return Stream.of(ProviderPort.LOCALNET, ProviderPort.L2GATEWAY)
        .flatMap(type -> SwitchPorts.values(logicalSwitch, type, snapshot));
  }

  /** Returns the chassis that has router ports without a gateway of their own. */
  public static Optional<UUID> designated(String logicalSwitch, AllRows snapshot) {
    return snapshot.shared(PhysicalNetworks::designate, logicalSwitch);
  }

  private static Optional<UUID> designate(String logicalSwitch, AllRows snapshot) {
    var group = group(logicalSwitch, snapshot);
    return group.isEmpty()
        ? chassis(logicalSwitch, snapshot).stream().min(DesignatedHosts.order(snapshot))
        : Optional.of(DesignatedHosts.active(group, snapshot));
  }

  /** Returns the {@link DesignatedHosts} of a switch. */
  public static List<UUID> group(String logicalSwitch, AllRows rows) {
    var first = chassis(logicalSwitch, rows).stream().sorted(DesignatedHosts.order(rows));
    return DesignatedHosts.group(first.limit(DesignatedHosts.MOST).toList(), rows);
  }

  /**
   * Returns the chassis that have a router's port in the physical network of a switch. Of several,
   * one at a time is active.
   *
   * @param routerPort its name
   */
  public static List<UUID> gateways(String routerPort, String logicalSwitch, AllRows rows) {
    return rows.rowByName(LogicalRouterPort.class, routerPort)
        .map(row -> GatewayChoice.of(row.uuid(), row.as(LogicalRouterPort.class), rows))
        .map(
            choice ->
                choice.origin() == Origin.NONE
                    ? designated(logicalSwitch, rows).stream().toList()
                    : choice.candidates().stream()
                        .flatMap(name -> rows.index(Chassis.class, "name", name).stream())
                        .toList())
        .orElse(List.of());
  }

  /** Returns whether the router's port with this name, or its router, has a gateway of its own. */
  public static boolean hasGateway(String routerPort, AllRows rows) {
    return rows.rowByName(LogicalRouterPort.class, routerPort)
        .map(row -> GatewayChoice.of(row.uuid(), row.as(LogicalRouterPort.class), rows).origin())
        .filter(origin -> origin == Origin.ROUTER || origin == Origin.PORT)
        .isPresent();
  }

  /** Returns the key of the port by which a chassis reaches the physical network of a switch. */
  public static OptionalInt uplink(UUID chassis, String logicalSwitch, AllRows rows) {
    return SwitchPorts.values(logicalSwitch, ProviderPort.LOCALNET, rows)
        .filter(port -> !port.hasEnabled() || port.getEnabled())
        .filter(port -> has(chassis, port, rows))
        .mapToInt(LogicalSwitchPort::getTunnelKey)
        .min();
  }

  private static boolean has(UUID chassis, LogicalSwitchPort port, AllRows rows) {
    return !rows.index(PortBinding.class, DerivedIndexes.CLAIM, chassis + "," + port.getName())
        .isEmpty();
  }

  /** Returns whether a switch has machines in its physical network. */
  public static boolean hasMachines(String logicalSwitch, AllRows rows) {
    return !SwitchPorts.ofType(logicalSwitch, ServedMachines.TYPE, rows).isEmpty();
  }

  /**
   * Returns whether a chassis can route packets between a VM's switch and a router with NAT rules
   * by itself. If the switch has a physical network, only one chassis may have the router's port.
   *
   * @param toRouter a port of any switch that leads to the router
   */
  public static boolean routes(
      UUID chassis, String logicalSwitch, LogicalSwitchPort toRouter, AllRows rows) {
    var router = end(toRouter, rows).map(PhysicalNetworks::router);
    return !has(logicalSwitch, rows)
        || SwitchPorts.values(logicalSwitch, "router", rows)
            .flatMap(port -> end(port, rows).stream())
            .filter(row -> router.equals(Optional.of(router(row))))
            .allMatch(row -> routes(chassis, logicalSwitch, row, rows));
  }

  /**
   * Returns whether a chassis tracks the connections that pass its link to the physical network of
   * a switch, because the switch has load balancers. Then replies to machines there must take the
   * same link as their requests.
   */
  public static boolean isTracked(UUID logicalSwitch, RowSource rows) {
    return rows.get(LogicalSwitch.class, logicalSwitch)
        .filter(row -> row.getLoadBalancerCount() + row.getLoadBalancerGroupCount() > 0)
        .isPresent();
  }

  private static Optional<Row> end(LogicalSwitchPort port, AllRows rows) {
    return AnnouncedAddresses.end(port)
        .flatMap(name -> rows.rowByName(LogicalRouterPort.class, name));
  }

  private static String router(Row routerPort) {
    return routerPort.as(LogicalRouterPort.class).getLogicalRouter();
  }

  private static boolean routes(UUID chassis, String logicalSwitch, Row routerPort, AllRows rows) {
    var row = rows.get(Chassis.class, chassis).orElseThrow();
    var choice = GatewayChoice.of(routerPort.uuid(), routerPort.as(LogicalRouterPort.class), rows);
    return choice.origin() == Origin.NONE
        ? designated(logicalSwitch, rows).equals(Optional.of(chassis))
            || (connects(chassis, logicalSwitch, rows) && isOnEachHost(routerPort, rows))
        : choice.candidates().equals(List.of(row.getName()));
  }

  private static boolean isOnEachHost(Row routerPort, AllRows rows) {
    boolean tracking = GatewayChoice.isTracking(UUID.fromString(router(routerPort)), rows);
    return !tracking || TranslatingPorts.exclude(routerPort.uuid(), rows);
  }
}
