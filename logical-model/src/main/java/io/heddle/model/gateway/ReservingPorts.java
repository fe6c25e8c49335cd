package io.heddle.model.gateway;

import io.heddle.model.host.PortClaims;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.PortAddresses.Known;
import io.heddle.model.schema.AllRows;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Switch ports without a host, which may only keep an address from being allocated again. */
public final class ReservingPorts {
  private ReservingPorts() {}

  public static boolean isUnbound(UUID port, AllRows rows) {
    return unbound(port, rows).isPresent();
  }

  /**
   * Whether a port reserves its addresses for the router behind another one. The router must have
   * one of its IP addresses at the same MAC address. One of these alone may be a stopped VM's.
   */
  public static boolean reserves(UUID port, UUID routerLink, AllRows rows) {
    return unbound(port, rows).stream()
        .flatMap(
            row -> {
              var in = UUID.fromString(row.getLogicalSwitch());
              return PortAddresses.known(row).flatMap(known -> routers(in, known, rows));
            })
        .anyMatch(routerLink::equals);
  }

  /** For each IP address, the link of the first router that has it at this MAC address. */
  private static Stream<UUID> routers(UUID in, Known known, AllRows rows) {
    return known.ips().stream()
        .flatMap(ip -> AddressText.address(ip.toString()).stream())
        .flatMap(
            ip ->
                RouterClaims.of(in, ip, rows).stream()
                    .filter(held -> held.mac() == known.mac())
                    .limit(1))
        .map(RouterClaims.Held::port);
  }

  private static Optional<LogicalSwitchPort> unbound(UUID port, AllRows rows) {
    return rows.get(LogicalSwitchPort.class, port)
        .filter(row -> row.getType().isEmpty() && PortClaims.of(row, rows).holder().isEmpty());
  }
}
