package io.heddle.model.gateway;

import io.heddle.model.gateway.GatewayChoice.Origin;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.model.schema.Strictness;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.Comparator;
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
  public static boolean has(String logicalSwitch, Snapshot snapshot) {
    return ports(logicalSwitch, ProviderPort.LOCALNET, snapshot).findAny().isPresent();
  }

  /** Returns the chassis that are connected to the physical network of a switch. */
  public static Set<UUID> chassis(String logicalSwitch, Snapshot snapshot) {
    return links(logicalSwitch, snapshot)
        .flatMap(port -> snapshot.values(PortBinding.class, "logical_port", port.getName()))
        .map(claim -> UUID.fromString(claim.getChassis()))
        .collect(Collectors.toSet());
  }

  /** Returns whether a chassis is one of {@link #chassis}, without reading the others. */
  public static boolean connects(UUID chassis, String logicalSwitch, Snapshot snapshot) {
    return links(logicalSwitch, snapshot).anyMatch(port -> has(chassis, port, snapshot));
  }

  private static Stream<LogicalSwitchPort> links(String logicalSwitch, Snapshot snapshot) {
    return Stream.of(ProviderPort.LOCALNET, ProviderPort.L2GATEWAY)
        .flatMap(type -> ports(logicalSwitch, type, snapshot))
        .flatMap(port -> snapshot.get(LogicalSwitchPort.class, port).stream());
  }

  /** Returns the chassis that has router ports without a gateway of their own. */
  public static Optional<UUID> designated(String logicalSwitch, Snapshot snapshot) {
    return chassis(logicalSwitch, snapshot).stream()
        .min(
            Comparator.comparing((UUID chassis) -> Drain.is(chassis, snapshot))
                .thenComparingInt(
                    chassis -> snapshot.get(Chassis.class, chassis).orElseThrow().getChassisKey()));
  }

  /**
   * Returns the chassis that have a router's port in the physical network of a switch. Of several,
   * one at a time is active.
   *
   * @param routerPort its name
   */
  public static List<UUID> gateways(String routerPort, String logicalSwitch, Snapshot rows) {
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
  public static boolean hasGateway(String routerPort, Snapshot rows) {
    return rows.rowByName(LogicalRouterPort.class, routerPort)
        .map(row -> GatewayChoice.of(row.uuid(), row.as(LogicalRouterPort.class), rows).origin())
        .filter(origin -> origin == Origin.ROUTER || origin == Origin.PORT)
        .isPresent();
  }

  /** Returns the key of the port by which a chassis reaches the physical network of a switch. */
  public static OptionalInt uplink(UUID chassis, String logicalSwitch, Snapshot rows) {
    return ports(logicalSwitch, ProviderPort.LOCALNET, rows)
        .flatMap(port -> rows.get(LogicalSwitchPort.class, port).stream())
        .filter(port -> !port.hasEnabled() || port.getEnabled())
        .filter(port -> has(chassis, port, rows))
        .mapToInt(LogicalSwitchPort::getTunnelKey)
        .min();
  }

  private static boolean has(UUID chassis, LogicalSwitchPort port, Snapshot rows) {
    return common(
            rows.index(PortBinding.class, "logical_port", port.getName()),
            rows.index(PortBinding.class, "chassis", chassis.toString()))
        .findAny()
        .isPresent();
  }

  /** Returns whether a switch has machines in its physical network. */
  public static boolean hasMachines(String logicalSwitch, Snapshot rows) {
    return ports(logicalSwitch, ServedMachines.TYPE, rows).findAny().isPresent();
  }

  /**
   * Returns whether a chassis can route packets between a VM's switch and a router with NAT rules
   * by itself. If the switch has a physical network, only one chassis may have the router's port.
   *
   * @param toRouter a port of any switch that leads to the router
   */
  public static boolean routes(
      UUID chassis, String logicalSwitch, LogicalSwitchPort toRouter, Snapshot rows) {
    var router = end(toRouter, rows).map(PhysicalNetworks::router);
    return !has(logicalSwitch, rows)
        || ports(logicalSwitch, "router", rows)
            .flatMap(port -> rows.get(LogicalSwitchPort.class, port).stream())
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

  private static Optional<Row> end(LogicalSwitchPort port, Snapshot rows) {
    return AnnouncedAddresses.end(port)
        .flatMap(name -> rows.rowByName(LogicalRouterPort.class, name));
  }

  private static String router(Row routerPort) {
    return routerPort.as(LogicalRouterPort.class).getLogicalRouter();
  }

  private static boolean routes(UUID chassis, String logicalSwitch, Row routerPort, Snapshot rows) {
    var row = rows.get(Chassis.class, chassis).orElseThrow();
    var choice = GatewayChoice.of(routerPort.uuid(), routerPort.as(LogicalRouterPort.class), rows);
    return choice.origin() == Origin.NONE
        ? designated(logicalSwitch, rows).equals(Optional.of(chassis))
            || (connects(chassis, logicalSwitch, rows)
                && isOnEachHost(logicalSwitch, routerPort, rows))
        : choice.candidates().equals(List.of(row.getName()));
  }

  private static boolean isOnEachHost(String logicalSwitch, Row routerPort, Snapshot rows) {
    boolean tracking = GatewayChoice.isTracking(UUID.fromString(router(routerPort)), rows);
    return Strictness.of(rows)
        ? !tracking || TranslatingPorts.exclude(routerPort.uuid(), rows)
        : !tracking && !isTracked(UUID.fromString(logicalSwitch), rows);
  }

  /** Returns a switch's ports of a type. */
  static Stream<UUID> ports(String logicalSwitch, String type, Snapshot snapshot) {
    var inSwitch = snapshot.index(LogicalSwitchPort.class, "logical_switch", logicalSwitch);
    var ofType = snapshot.index(LogicalSwitchPort.class, "type", type);
    return common(ofType, inSwitch);
  }

  /** Walks the smaller set. */
  private static Stream<UUID> common(Set<UUID> some, Set<UUID> others) {
    return some.size() < others.size()
        ? some.stream().filter(others::contains)
        : others.stream().filter(some::contains);
  }
}
