package io.heddle.analysis.explain;

import io.heddle.analysis.trace.Trace.Delivery;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.model.host.PortClaims;
import io.heddle.model.host.VirtualPort;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.PortAddresses.Known;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A logical port as an end of a connection.
 *
 * @param held its IP addresses
 * @param carrier the name of the port whose interface carries the packets
 */
record PortEnd(LogicalSwitchPort port, List<Held> held, String carrier) {
  /** An address of a port, and the MAC address that belongs to it. */
  record Held(Address ip, long mac) {}

  static PortEnd of(Snapshot snapshot, LogicalSwitchPort port) {
    if (!VirtualPort.is(port)) {
      var held = addresses(port).flatMap(PortEnd::held).toList();
      return new PortEnd(port, held, PortClaims.carrier(port));
    }
    var holder = VirtualPort.holder(port, snapshot).map(row -> row.as(LogicalSwitchPort.class));
    return new PortEnd(
        port,
        holder.stream().flatMap(vm -> shared(port, vm)).toList(),
        holder.map(PortClaims::carrier).orElse(""));
  }

  /**
   * The ports for which an interface receives a frame: its own, containers and shared addresses.
   */
  static Stream<PortEnd> behind(Snapshot snapshot, Delivery at) {
    var name = at.to().logicalPort();
    long tag = at.packet().get(Field.VLAN_TCI).orElse(Bits.ZERO).low() & 0xfff;
    return Stream.of("parent_name", "name", "virtual_parent")
        .filter(column -> !name.isEmpty())
        .flatMap(column -> snapshot.values(LogicalSwitchPort.class, column, name))
        .filter(port -> port.getParentName().isEmpty() || port.getTag() == tag)
        .map(port -> of(snapshot, port));
  }

  static Stream<Known> addresses(LogicalSwitchPort port) {
    return PortAddresses.known(port);
  }

  static Stream<Held> held(Known known) {
    return known.ips().stream().map(ip -> new Held(ip, known.mac()));
  }

  /** The address of a virtual port, with the MAC address of the VM that has it now. */
  private static Stream<Held> shared(LogicalSwitchPort port, LogicalSwitchPort vm) {
    return addresses(vm)
        .limit(1)
        .flatMap(known -> VirtualPort.address(port).stream().map(ip -> new Held(ip, known.mac())));
  }

  boolean has(Address address) {
    return held.stream().anyMatch(one -> one.ip().equals(address));
  }

  /** The same port with an address that its row may lack. */
  PortEnd with(Held more) {
    return new PortEnd(
        port, Stream.concat(held.stream(), Stream.of(more)).distinct().toList(), carrier);
  }

  String name() {
    return port.getName();
  }

  /** The interface through which the port's VM sends. */
  PortBinding binding(Snapshot snapshot) throws Obstacle {
    if (port.hasEnabled() && !port.getEnabled()) {
      throw new Obstacle(name() + " is disabled (enabled: false)");
    }
    var claims = PortClaims.of(port, snapshot);
    return claims
        .holder()
        .map(row -> row.as(PortBinding.class))
        .orElseThrow(() -> new Obstacle(unbound(snapshot, claims)));
  }

  private String unbound(Snapshot snapshot, PortClaims claims) {
    var unbound = name() + " is not bound to a host: ";
    if (!claims.accepted().isEmpty()) {
      return unbound
          + "Open vSwitch on %s cannot use its interface %s"
              .formatted(host(snapshot, claims.accepted()), interfaceName(claims.accepted()));
    }
    var requested = PortClaims.requested(port);
    if (!claims.refused().isEmpty() && !requested.hasVersion(claims.refused().get(0))) {
      return unbound
          + "%s has its interface %s, but external_ids:iface-id-ver is not %s"
              .formatted(
                  host(snapshot, claims.refused()),
                  interfaceName(claims.refused()),
                  requested.version());
    }
    if (!claims.refused().isEmpty()) {
      return unbound
          + "%s has its interface %s, but options:requested-chassis allows only %s"
              .formatted(
                  host(snapshot, claims.refused()),
                  interfaceName(claims.refused()),
                  String.join(", ", requested.chassis()));
    }
    return VirtualPort.is(port) && carrier.isEmpty()
        ? unbound
            + "no VM has announced its address %s (virtual-parents: %s)"
                .formatted(
                    port.getOptionsOrDefault(VirtualPort.ADDRESS, ""),
                    String.join(", ", VirtualPort.parents(port)))
        : unbound + "no interface has iface-id " + carrier;
  }

  private static String interfaceName(List<Row> claims) {
    return claims.get(0).as(PortBinding.class).getInterface();
  }

  private static String host(Snapshot snapshot, List<Row> claims) {
    var chassis = UUID.fromString(claims.get(0).as(PortBinding.class).getChassis());
    return snapshot.get(Chassis.class, chassis).map(Chassis::getName).orElse("a host");
  }

  UUID logicalSwitch() {
    return UUID.fromString(port.getLogicalSwitch());
  }

  /** The interface's VLAN tag for this port; 0 without one. */
  int tag() {
    return port.getParentName().isEmpty() ? 0 : port.getTag();
  }
}
