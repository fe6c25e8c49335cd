package io.heddle.model.ovn.southbound;

import io.heddle.model.host.PortClaims;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.schema.RequestedChassis;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The chassis that a port is requested for, and those that have it during a live migration
 * (ovn-sb(5), Port_Binding). As in OVN, the first requested chassis stays the main one after the VM
 * has arrived at another, until the client changes the option or the old interface is gone.
 */
final class PortLocations {
  private PortLocations() {}

  /** Returns the claims of a port on several requested chassis; the main one is the first. */
  private static List<PortBinding> claims(LogicalSwitchPort port, Snapshot snapshot) {
    if (!port.getType().isEmpty() || PortClaims.requested(port).chassis().size() < 2) {
      return List.of();
    }
    return PortClaims.locations(port, snapshot).stream()
        .map(row -> row.as(PortBinding.class))
        .filter(claim -> ChassisTable.isShown(claim.getChassis(), snapshot))
        .toList();
  }

  /**
   * Returns the chassis that have a port with several requested ones; the main one is the first.
   */
  static List<UUID> bound(LogicalSwitchPort port, Snapshot snapshot) {
    return claims(port, snapshot).stream()
        .map(claim -> UUID.fromString(claim.getChassis()))
        .toList();
  }

  /** Returns the name of the additional chassis at which the port's VM has announced itself. */
  static Optional<String> activated(LogicalSwitchPort port, Snapshot snapshot) {
    return claims(port, snapshot).stream()
        .skip(1)
        .filter(claim -> !PortClaims.requested(port).announcements().isEmpty())
        .map(claim -> UUID.fromString(claim.getChassis()))
        .filter(chassis -> SwitchPortTable.holder(port, snapshot).equals(Optional.of(chassis)))
        .flatMap(chassis -> snapshot.get(Chassis.class, chassis).stream())
        .map(Chassis::getName)
        .findFirst();
  }

  /** Returns the first requested chassis, if it exists. */
  static Optional<UUID> requested(LogicalSwitchPort port, Snapshot snapshot) {
    return RequestedChassis.of(port).stream().findFirst().flatMap(name -> named(name, snapshot));
  }

  static List<UUID> requestedAdditionally(LogicalSwitchPort port, Snapshot snapshot) {
    return PortClaims.requested(port).chassis().stream()
        .skip(1)
        .flatMap(name -> named(name, snapshot).stream())
        .distinct()
        .toList();
  }

  private static Optional<UUID> named(String name, Snapshot snapshot) {
    var named = snapshot.index(Chassis.class, "name", name);
    return (named.isEmpty() ? snapshot.index(Chassis.class, "hostname", name) : named)
        .stream()
            .filter(chassis -> ChassisTable.isShown(chassis.toString(), snapshot))
            .sorted()
            .findFirst();
  }

  /** Returns the ports that request a chassis which has appeared, vanished or got another name. */
  static Stream<UUID> touched(Change change, Snapshot before, Snapshot after) {
    Stream<Row> chassis = Stream.of();
    if (change.kind().type() == Encap.class) {
      chassis =
          ChassisTable.appeared(change, before, after)
              .flatMap(
                  uuid ->
                      Stream.of(before, after)
                          .flatMap(rows -> rows.row(Chassis.class, uuid).stream()));
    } else if (change.kind().type() == Chassis.class
        && !change
            .before()
            .map(PortLocations::names)
            .equals(change.after().map(PortLocations::names))) {
      chassis = change.sides();
    }
    return chassis
        .flatMap(row -> names(row).stream())
        .distinct()
        .flatMap(
            name ->
                Stream.of(RequestedChassis.INDEX, RemoteChassis.BINDING)
                    .flatMap(index -> after.index(LogicalSwitchPort.class, index, name).stream()));
  }

  private static List<String> names(Row chassis) {
    return List.of(chassis.name(), chassis.as(Chassis.class).getHostname());
  }
}
