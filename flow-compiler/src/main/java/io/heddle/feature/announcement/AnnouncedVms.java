package io.heddle.feature.announcement;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.topology.PortVlans;
import io.heddle.model.gateway.AnnouncementPeriod;
import io.heddle.model.gateway.PhysicalNetworks;
import io.heddle.model.host.PortClaims;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.AllRows;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The announcements of VMs and containers whose chassis connects their switch with a physical
 * network. As in OVN, a port announces its first MAC address, with the first IPv4 address of it.
 */
final class AnnouncedVms {
  private AnnouncedVms() {}

  static Optional<Announcement> of(UUID uuid, LogicalSwitchPort port, AllRows snapshot) {
    return claim(port, snapshot)
        .map(claim -> UUID.fromString(claim.getChassis()))
        .filter(at -> PhysicalNetworks.uplink(at, port.getLogicalSwitch(), snapshot).isPresent())
        .flatMap(
            at ->
                first(port)
                    .map(
                        known ->
                            new Announcement(
                                at,
                                uuid,
                                true,
                                known.mac(),
                                ipv4(known),
                                snapshot.get(Chassis.class, at).flatMap(AnnouncementPeriod::of))));
  }

  private static Optional<PortBinding> claim(LogicalSwitchPort port, AllRows snapshot) {
    return PortClaims.of(port, snapshot).holder().map(claim -> claim.as(PortBinding.class));
  }

  private static Optional<PortAddresses.Known> first(LogicalSwitchPort port) {
    return PortAddresses.known(port).findFirst();
  }

  private static Optional<Address> ipv4(PortAddresses.Known known) {
    return known.ips().stream().filter(Address::isIpv4).findFirst();
  }

  /**
   * Lets a frame enter the switch as if the VM had sent it, so that port security, VLANs and ACLs
   * apply and the VM gets no copy. It skips the flows of the interface, which would take it for a
   * sign of the VM itself.
   */
  static Optional<Injection> sent(Packet packet, LogicalSwitchPort port, AllRows snapshot) {
    var in =
        snapshot.get(LogicalSwitch.class, UUID.fromString(port.getLogicalSwitch())).orElseThrow();
    return claim(port, snapshot)
        .map(
            claim ->
                Map.of(
                    Field.DATAPATH, Bits.of(in.getTunnelKey()),
                    Field.INPORT, Bits.of(port.getTunnelKey()),
                    Field.IN_PORT_REGISTER, Bits.of(claim.getOfport())))
        .map(registers -> new Injection(packet, registers, entrance(port, in)));
  }

  private static Stage entrance(LogicalSwitchPort port, LogicalSwitch in) {
    if (PortVlans.restrict(port, in)) {
      return Stage.VLAN_ARRIVAL;
    }
    boolean secured = port.getPortSecurityList().stream().anyMatch(text -> !text.isBlank());
    return secured && !isPermittedRarp(port) ? Stage.PORT_SECURITY : Stage.SWITCH_ADMISSION;
  }

  /** A VM without an IPv4 address is announced by RARP, which port security would drop. */
  private static boolean isPermittedRarp(LogicalSwitchPort port) {
    return first(port)
        .filter(known -> ipv4(known).isEmpty())
        .map(known -> Address.mac(known.mac()).toString())
        .filter(
            mac ->
                port.getPortSecurityList().stream()
                    .anyMatch(text -> text.regionMatches(true, 0, mac, 0, mac.length())))
        .isPresent();
  }
}
