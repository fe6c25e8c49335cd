package io.heddle.model.ovn.southbound;

import com.google.protobuf.Message;
import io.heddle.model.gateway.AnnouncedAddresses;
import io.heddle.model.gateway.AnnouncedAddresses.Resident;
import io.heddle.model.gateway.AnnouncingPorts;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.gateway.ServedMachines;
import io.heddle.model.host.PortClaims;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.host.VirtualPort;
import io.heddle.model.net.Address;
import io.heddle.model.net.SwitchPeer;
import io.heddle.model.relation.Datum;
import io.heddle.model.replay.OldRule;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.Encap;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.HaChassis;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.LostGateway;
import io.heddle.v1.Nat;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Ports of switches, with their current chassis. */
final class SwitchPortTable implements RowDerivation {
  private static final Set<String> ON_EACH_HOST = Set.of("localport", ProviderPort.LOCALNET);

  @Override
  public String table() {
    return RouterPortTable.TABLE;
  }

  @Override
  public List<Class<? extends Message>> kinds() {
    return List.of(LogicalSwitchPort.class);
  }

  /** Hides ports without a switch, which exist only because a network function refers to them. */
  @Override
  public boolean shows(Row row, Snapshot snapshot) {
    return !row.as(LogicalSwitchPort.class).getLogicalSwitch().isEmpty();
  }

  @Override
  public Optional<Datum> get(String column, Row row, Snapshot snapshot) {
    var port = row.as(LogicalSwitchPort.class);
    return switch (column) {
      case "logical_port" -> SouthboundData.text(port.getName());
      case "type" -> SouthboundData.text(type(port, snapshot));
      case "options" -> SouthboundData.pairs(options(port, snapshot));
      case "datapath" -> SouthboundData.row(UUID.fromString(port.getLogicalSwitch()));
      case "tunnel_key" -> SouthboundData.number(port.getTunnelKey());
      case "parent_port" ->
          port.hasParentName() ? SouthboundData.text(port.getParentName()) : Optional.empty();
      case "tag" -> port.hasTag() ? SouthboundData.number(port.getTag()) : Optional.empty();
      case "chassis" -> chassis(port, snapshot).flatMap(SouthboundData::row);
      case "additional_chassis" ->
          SouthboundData.rows(PortLocations.bound(port, snapshot).stream().skip(1).toList());
      case "requested_chassis" ->
          PortLocations.requested(port, snapshot).flatMap(SouthboundData::row);
      case "requested_additional_chassis" ->
          SouthboundData.rows(PortLocations.requestedAdditionally(port, snapshot));
      case "virtual_parent" -> virtualParent(port, snapshot).flatMap(SouthboundData::text);
      case "ha_chassis_group" ->
          ServedMachines.is(port) && port.hasHaChassisGroup()
              ? SouthboundData.row(UUID.fromString(port.getHaChassisGroup()))
              : Optional.empty();
      case "mac" -> SouthboundData.texts(port.getAddressesList());
      case "nat_addresses" -> SouthboundData.texts(natAddresses(port, snapshot));
      case "port_security" -> SouthboundData.texts(port.getPortSecurityList());
      case "up" -> SouthboundData.truth(up(port, snapshot));
      case "external_ids" -> SouthboundData.pairs(port.getExternalIdsMap());
      default -> Optional.empty();
    };
  }

  /** Returns the peer port if the port connects to another switch or a router. */
  private static Optional<String> peer(LogicalSwitchPort port) {
    return switch (port.getType()) {
      case "router" -> Optional.of(port.getOptionsOrDefault("router-port", ""));
      case "switch" -> Optional.of(SwitchPeer.of(port));
      default -> Optional.empty();
    };
  }

  private static String type(LogicalSwitchPort port, Snapshot snapshot) {
    if (peer(port).isEmpty()) {
      return port.getType();
    }
    return gateway(port, snapshot).isPresent() ? RouterPortTable.GATEWAY : RouterPortTable.PATCH;
  }

  /** Returns the name of the only chassis of the router to which a port leads, if it has one. */
  private static Optional<String> gateway(LogicalSwitchPort port, Snapshot snapshot) {
    return AnnouncedAddresses.end(port)
        .flatMap(name -> snapshot.rowByName(LogicalRouterPort.class, name))
        .map(row -> UUID.fromString(row.as(LogicalRouterPort.class).getLogicalRouter()))
        .flatMap(router -> GatewayChoice.ofRouter(router, snapshot));
  }

  private static Map<String, String> options(LogicalSwitchPort port, Snapshot snapshot) {
    if (peer(port).isEmpty()) {
      var own = new TreeMap<>(port.getOptionsMap());
      PortLocations.activated(port, snapshot)
          .ifPresent(chassis -> own.put("additional-chassis-activated", chassis));
      return own;
    }
    var options = new TreeMap<>(Map.of("peer", peer(port).get()));
    gateway(port, snapshot)
        .ifPresent(chassis -> options.put(RouterPortTable.GATEWAY_CHASSIS, chassis));
    return options;
  }

  /** As in OVN, a port that is on no chassis has no virtual parent either. */
  private static Optional<String> virtualParent(LogicalSwitchPort port, Snapshot snapshot) {
    return VirtualPort.is(port) && holder(port, snapshot).isPresent()
        ? VirtualPort.holder(port, snapshot).map(Row::name)
        : Optional.empty();
  }

  private static Optional<UUID> chassis(LogicalSwitchPort port, Snapshot snapshot) {
    if (ON_EACH_HOST.contains(port.getType()) && !snapshot.rules().has(OldRule.BOUND_LOCAL_PORTS)) {
      return Optional.empty();
    } else if (ServedMachines.is(port)) {
      return ServedMachines.chassis(port, snapshot)
          .filter(chassis -> ChassisTable.isShown(chassis.toString(), snapshot));
    }
    var gateway = gateway(port, snapshot);
    return gateway.isPresent()
        ? ChassisTable.shown(gateway.get(), snapshot)
        : PortLocations.bound(port, snapshot).stream().findFirst().or(() -> holder(port, snapshot));
  }

  /** Returns the chassis with the port's interface, if the table of chassis contains it. */
  static Optional<UUID> holder(LogicalSwitchPort port, Snapshot snapshot) {
    return PortClaims.of(port, snapshot)
        .holder()
        .map(claim -> claim.as(PortBinding.class).getChassis())
        .filter(chassis -> ChassisTable.isShown(chassis, snapshot))
        .map(UUID::fromString);
  }

  /** Whether the port is up because a chassis has it. */
  private static boolean up(LogicalSwitchPort port, Snapshot snapshot) {
    return peer(port).isPresent()
        ? gateway(port, snapshot).flatMap(name -> ChassisTable.shown(name, snapshot)).isPresent()
        : port.getUp() && !port.getType().equals(ProviderPort.LOCALNET);
  }

  /** Shows what OVN announces, which has no IPv6 addresses. */
  private static List<String> natAddresses(LogicalSwitchPort port, Snapshot snapshot) {
    return AnnouncedAddresses.of(port, snapshot).stream()
        .filter(one -> one.ips().isEmpty() || one.ips().stream().anyMatch(Address::isIpv4))
        .filter(one -> one.at().filter(Resident.Network.class::isInstance).isEmpty())
        .map(SwitchPortTable::text)
        .toList();
  }

  private static String text(AnnouncedAddresses announced) {
    var words = new ArrayList<>(List.of(announced.mac().toString()));
    announced.ips().stream().filter(Address::isIpv4).map(Address::toString).forEach(words::add);
    announced
        .at()
        .flatMap(SwitchPortTable::port)
        .ifPresent(name -> words.add("is_chassis_resident(\"" + name + "\")"));
    return String.join(" ", words);
  }

  /** Returns the name of the port that is only on the chassis that announces the addresses. */
  private static Optional<String> port(Resident at) {
    if (at instanceof Resident.Gateway gateway) {
      return Optional.of(GatewayPortTable.name(gateway.name()));
    }
    return at instanceof Resident.Vm vm ? Optional.of(vm.name()) : Optional.empty();
  }

  @Override
  public List<Class<? extends Message>> sources() {
    return List.of(
        PortBinding.class,
        Chassis.class,
        Encap.class,
        LogicalSwitchPort.class,
        LogicalRouterPort.class,
        LogicalRouter.class,
        GatewayChassis.class,
        HaChassis.class,
        LostGateway.class,
        LoadBalancer.class,
        LoadBalancerGroup.class,
        Nat.class,
        ClusterVersion.class);
  }

  @Override
  public Stream<UUID> touched(Change change, Snapshot before, Snapshot after) {
    if (change.kind().type() == ClusterVersion.class) {
      return after.rows(LogicalSwitchPort.class).values().stream()
          .filter(row -> ON_EACH_HOST.contains(row.as(LogicalSwitchPort.class).getType()))
          .map(Row::uuid);
    }
    return Stream.concat(
        PortLocations.touched(change, before, after), bound(change, before, after));
  }

  /** Returns the ports whose chassis or announcements may differ. */
  private static Stream<UUID> bound(Change change, Snapshot before, Snapshot after) {
    if (change.kind().type() == LostGateway.class) {
      return ServedMachines.affected(after, change).stream();
    }
    var announcing = new AnnouncingPorts(before, after);
    if (change.kind().type() != Encap.class) {
      return Stream.of(
              moved(change, before, after),
              announcing.affected(change),
              ServedMachines.affected(after, change).stream())
          .flatMap(ports -> ports);
    }
    return ChassisTable.appeared(change, before, after).findAny().isEmpty()
        ? Stream.of()
        : Stream.of(
                moved(change, before, after),
                announcing.ofGateways(GatewayChoice.all(after)),
                ServedMachines.all(after).stream())
            .flatMap(ports -> ports);
  }

  /** Returns the ports whose {@link #holder} may differ because another row than theirs changed. */
  static Stream<UUID> moved(Change change, Snapshot before, Snapshot after) {
    return change.kind().type() == Encap.class
        ? ChassisTable.appeared(change, before, after).flatMap(chassis -> claimed(chassis, after))
        : named(PortClaims.moved(after, change), after);
  }

  private static Stream<UUID> claimed(UUID chassis, Snapshot snapshot) {
    var names =
        snapshot
            .values(PortBinding.class, "chassis", chassis.toString())
            .map(PortBinding::getLogicalPort)
            .collect(Collectors.toSet());
    return named(PortClaims.withDependents(names, snapshot), snapshot);
  }

  private static Stream<UUID> named(Set<String> ports, Snapshot snapshot) {
    var kind = Schema.rows().kind(LogicalSwitchPort.class);
    return ports.stream().flatMap(name -> snapshot.named(kind, name).stream());
  }
}
