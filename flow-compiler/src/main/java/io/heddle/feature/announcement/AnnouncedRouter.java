package io.heddle.feature.announcement;

import io.heddle.model.gateway.AnnouncedAddresses;
import io.heddle.model.gateway.AnnouncedAddresses.Resident;
import io.heddle.model.gateway.AnnouncementPeriod;
import io.heddle.model.gateway.FloatingIps;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.gateway.PhysicalNetworks;
import io.heddle.model.gateway.RouterClaims;
import io.heddle.model.host.PortClaims;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.Row;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import java.util.Comparator;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The announcements of a router in the physical network of a switch.
 *
 * @param port the switch's port that leads to the router
 * @param end the router's port
 */
record AnnouncedRouter(UUID switchPort, LogicalSwitchPort port, Row end, AllRows rows) {
  /** A chassis, and the MAC address that it announces. */
  private record Place(UUID chassis, long mac) {}

  Stream<Announcement> all() {
    return AnnouncedAddresses.of(port, rows).stream().flatMap(this::of);
  }

  /** As in OVN, a MAC address without an IPv4 address is also announced by itself. */
  private Stream<Announcement> of(AnnouncedAddresses announced) {
    var found = announced.at().flatMap(at -> place(at, announced.mac().low()));
    if (found.isEmpty() || !isConnected(found.get().chassis())) {
      return Stream.of();
    }
    var place = found.get();
    boolean lasting =
        announced.at().get() instanceof Resident.Network
            && rows.shared(AnnouncedRouter::hasSeveralHosts, port.getLogicalSwitch());
    var period =
        Stream.concat(
                rows.get(Chassis.class, place.chassis()).flatMap(AnnouncementPeriod::of).stream(),
                Stream.of(AnnouncementSchedule.PERIOD).filter(usual -> lasting))
            .min(Comparator.naturalOrder());
    var alone =
        Stream.of(Optional.<Address>empty())
            .filter(none -> announced.ips().stream().noneMatch(Address::isIpv4));
    return Stream.concat(announced.ips().stream().map(Optional::of), alone)
        .map(ip -> new Announcement(place.chassis(), switchPort, false, place.mac(), ip, period));
  }

  private static boolean hasSeveralHosts(String logicalSwitch, AllRows rows) {
    return PhysicalNetworks.chassis(logicalSwitch, rows).size() > 1;
  }

  private boolean isConnected(UUID chassis) {
    return PhysicalNetworks.connects(chassis, port.getLogicalSwitch(), rows);
  }

  private Optional<Place> place(Resident at, long mac) {
    return at instanceof Resident.Vm vm
        ? rows.byName(LogicalSwitchPort.class, vm.name()).flatMap(found -> ofVm(found, mac))
        : chassis(at).map(chassis -> new Place(chassis, mac));
  }

  private Optional<UUID> chassis(Resident at) {
    if (at instanceof Resident.Router router) {
      return rows.index(Chassis.class, "name", router.chassis()).stream().findFirst();
    } else if (at instanceof Resident.Gateway gateway) {
      return rows.row(LogicalRouterPort.class, gateway.routerPort()).flatMap(this::gateway);
    }
    return PhysicalNetworks.designated(((Resident.Network) at).logicalSwitch(), rows);
  }

  private Optional<UUID> gateway(Row routerPort) {
    return GatewayChoice.of(routerPort.uuid(), routerPort.as(LogicalRouterPort.class), rows)
        .sharedActive(rows);
  }

  /** Where the address of a VM is translated: by its chassis or, if that cannot, by the gateway. */
  private Optional<Place> ofVm(LogicalSwitchPort vm, long mac) {
    var own = end.as(LogicalRouterPort.class);
    boolean central =
        RouterClaims.floating(mac, rows).stream()
            .filter(nat -> nat.as(Nat.class).getLogicalPort().equals(vm.getName()))
            .filter(nat -> nat.as(Nat.class).getRoutersList().contains(own.getLogicalRouter()))
            .anyMatch(nat -> FloatingIps.isAtGateway(nat, port, rows));
    return central
        ? gateway(end).map(chassis -> new Place(chassis, PortAddresses.macBits(own.getMac())))
        : PortClaims.of(vm, rows).chassis().map(chassis -> new Place(chassis, mac));
  }
}
