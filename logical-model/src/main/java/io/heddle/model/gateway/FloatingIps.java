package io.heddle.model.gateway;

import io.heddle.model.host.PortClaims;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.Row;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Decides which NAT rows with logical_port and external_mac their gateway must translate. This
 * class reads only rows, so the compiler and the handlers agree.
 */
public final class FloatingIps {
  /** The types of ports that have no VM on a single host. */
  private static final Set<String> WITHOUT_VM =
      Set.of("external", "localport", "localnet", "router", "switch", "remote");

  /** The reasons why no VM's host can translate a row. */
  public enum Central {
    /** Its external_mac is that of the router, whose other frames the gateway needs. */
    MAC_OF_ROUTER,
    /** An older row of its router uses its external_mac on another host. */
    MAC_ELSEWHERE,
    /** Its logical_port stands for a machine without a host, or only reserves an address. */
    NO_VM
  }

  private FloatingIps() {}

  /** Whether a row asks for translation on the host of its VM. */
  public static boolean asksForHost(Nat row) {
    return row.getType().equals("dnat_and_snat")
        && !row.getLogicalPort().isEmpty()
        && !row.getExternalMac().isEmpty();
  }

  /** Whether a row {@link #asksForHost}, and nothing {@link Central} applies. */
  public static boolean isDistributed(Row nat, AllRows rows) {
    return asksForHost(nat.as(Nat.class)) && central(nat, rows).isEmpty();
  }

  /**
   * @param nat a row that {@link #asksForHost}
   */
  public static Optional<Central> central(Row nat, AllRows rows) {
    var row = nat.as(Nat.class);
    long mac = PortAddresses.macBits(row.getExternalMac());
    if (rows.values(LogicalRouterPort.class, DerivedIndexes.MAC, Address.mac(mac).toString())
        .anyMatch(port -> row.getRoutersList().contains(port.getLogicalRouter()))) {
      return Optional.of(Central.MAC_OF_ROUTER);
    }
    if (port(row, rows).filter(port -> hasNoVm(port, rows)).isPresent()) {
      return Optional.of(Central.NO_VM);
    }
    return Optional.of(Central.MAC_ELSEWHERE)
        .filter(any -> isElsewhere(row, RouterClaims.floating(mac, rows), rows));
  }

  /**
   * Whether the gateway translates a row instead of its VM's host, which may also lack the physical
   * network.
   *
   * @param link the port of the provider network's switch that leads to the router
   */
  public static boolean isAtGateway(Row nat, LogicalSwitchPort link, AllRows rows) {
    return !isDistributed(nat, rows)
        || port(nat.as(Nat.class), rows).map(vm -> isCutOff(vm, link, rows)).orElse(true);
  }

  private static boolean isCutOff(LogicalSwitchPort vm, LogicalSwitchPort link, AllRows rows) {
    return PortClaims.of(vm, rows)
        .chassis()
        .filter(
            host ->
                !PhysicalNetworks.connects(host, link.getLogicalSwitch(), rows)
                    || !PhysicalNetworks.routes(host, vm.getLogicalSwitch(), link, rows))
        .isPresent();
  }

  /** A VM that is stopped or on its way to another host has an enabled port. */
  private static boolean hasNoVm(LogicalSwitchPort port, AllRows rows) {
    return WITHOUT_VM.contains(port.getType())
        || (port.getType().isEmpty()
            && port.hasEnabled()
            && !port.getEnabled()
            && PortClaims.of(port, rows).holder().isEmpty());
  }

  /** The MAC address is on the host of the oldest row that has one. */
  private static boolean isElsewhere(Nat row, List<Row> withMac, AllRows rows) {
    if (withMac.size() < 2) {
      return false;
    }
    var own = host(row, rows);
    return own.isPresent()
        && withMac.stream()
            .sorted(Row.OLDEST_FIRST)
            .map(other -> other.as(Nat.class))
            .filter(other -> asksForHost(other) && sharesRouter(row, other))
            .flatMap(other -> host(other, rows).stream())
            .findFirst()
            .filter(first -> !first.equals(own.get()))
            .isPresent();
  }

  private static boolean sharesRouter(Nat one, Nat other) {
    return one.getRoutersList().stream().anyMatch(other.getRoutersList()::contains);
  }

  private static Optional<UUID> host(Nat row, AllRows rows) {
    return port(row, rows).flatMap(port -> PortClaims.of(port, rows).chassis());
  }

  private static Optional<LogicalSwitchPort> port(Nat row, AllRows rows) {
    return rows.byName(LogicalSwitchPort.class, row.getLogicalPort());
  }
}
