package io.heddle.feature.announcement;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.heddle.framework.flow.IpAddress;
import io.heddle.framework.topology.Addressing;
import io.heddle.model.gateway.AnnouncedAddresses;
import io.heddle.model.gateway.AnnouncedAddresses.Resident;
import io.heddle.model.gateway.AnnouncementPeriod;
import io.heddle.model.gateway.AnnouncingPorts;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.gateway.PhysicalNetworks;
import io.heddle.model.host.PortClaims;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The announcements that follow from the rows, by the switch port of the VM or the one that leads
 * to the router. For one thread at a time.
 */
final class AnnouncedPorts {
  /** What changed with some commits. */
  record Difference(Set<Announcement> begun, Set<Announcement> ended) {}

  /**
   * What a switch port announces.
   *
   * @param vms names of VMs' ports whose chassis announce some of it
   * @param uplinks the uplinks that it depends on
   */
  private record Entry(Set<Announcement> announcements, Set<String> vms, Set<Uplink> uplinks) {
    static final Entry NONE = new Entry(Set.of(), Set.of(), Set.of());
  }

  /** The connection of one chassis, or of any, to the physical network of a switch. */
  private record Uplink(String logicalSwitch, Optional<UUID> chassis) {
    static Uplink any(String logicalSwitch) {
      return new Uplink(logicalSwitch, Optional.empty());
    }
  }

  /** The option of a router or a switch port that ends its announcements. */
  private static final String DISABLED = "disable_garp_rarp";

  private final Map<UUID, Entry> byPort = new HashMap<>();
  private final Map<String, Set<UUID>> byVm = new HashMap<>();

  private final SetMultimap<Uplink, UUID> byUplink = HashMultimap.create();
  private final SetMultimap<UUID, Announcement> byChassis = LinkedHashMultimap.create();
  private Snapshot snapshot = Snapshot.empty();

  void begin(Snapshot from) {
    snapshot = from;
    from.index(LogicalSwitchPort.class, "type", "router").forEach(this::update);
    AnnouncedVms.all(from).forEach(this::update);
  }

  Snapshot snapshot() {
    return snapshot;
  }

  Stream<Announcement> of(UUID chassis) {
    return byChassis.get(chassis).stream();
  }

  Difference follow(Snapshot after, List<Change> changes) {
    var announcing = new AnnouncingPorts(snapshot, after);
    snapshot = after;
    var ports =
        changes.stream()
            .flatMap(
                change ->
                    Stream.of(
                            announcing.affected(change),
                            bound(change),
                            AnnouncedVms.connected(change, after),
                            prolonged(change),
                            announcing.ofGateways(toggled(change)))
                        .flatMap(some -> some))
            .collect(Collectors.toSet());
    var before = announcements(ports);
    ports.forEach(this::update);
    var now = announcements(ports);
    var ended = new HashSet<>(before);
    ended.removeAll(now);
    now.removeAll(before);
    return new Difference(now, ended);
  }

  private Set<Announcement> announcements(Set<UUID> ports) {
    return ports.stream()
        .flatMap(port -> byPort.getOrDefault(port, Entry.NONE).announcements().stream())
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** The ports with announcements of a chassis that got another period for them. */
  private Stream<UUID> prolonged(Change change) {
    if (change.kind().type() != Chassis.class
        || period(change.before()).equals(period(change.after()))) {
      return Stream.of();
    }
    return of(change.uuid()).map(Announcement::switchPort);
  }

  private static Optional<Duration> period(Optional<Row> chassis) {
    return chassis.flatMap(row -> AnnouncementPeriod.of(row.as(Chassis.class)));
  }

  /** The ports of a router whose announcements were disabled or enabled. */
  private Set<UUID> toggled(Change change) {
    return change.kind().type() == LogicalRouter.class
            && isDisabled(change.before()) != isDisabled(change.after())
        ? snapshot.index(LogicalRouterPort.class, "logical_router", change.uuid().toString())
        : Set.of();
  }

  private static boolean isDisabled(Optional<Row> router) {
    return router
        .filter(row -> isDisabled(row.as(LogicalRouter.class).getOptionsMap()))
        .isPresent();
  }

  private static boolean isDisabled(Map<String, String> options) {
    return "true".equalsIgnoreCase(options.get(DISABLED));
  }

  /** The router that a switch port leads to. */
  private Optional<Row> router(LogicalSwitchPort port) {
    return routerPort(port)
        .flatMap(uuid -> snapshot.get(LogicalRouterPort.class, uuid))
        .flatMap(end -> snapshot.row(LogicalRouter.class, UUID.fromString(end.getLogicalRouter())));
  }

  private Optional<UUID> routerPort(LogicalSwitchPort port) {
    return AnnouncedAddresses.end(port).stream()
        .flatMap(name -> snapshot.named(Schema.rows().kind(LogicalRouterPort.class), name).stream())
        .findFirst();
  }

  /** Ports that depend on the chassis that have another port, or on their own row. */
  private Stream<UUID> bound(Change change) {
    var type = change.kind().type();
    var moved =
        PortClaims.moved(snapshot, change).stream().flatMap(port -> depending(port, change));
    return type == LogicalSwitchPort.class
        ? Stream.of(Stream.of(change.uuid()), moved, ofVms(change)).flatMap(ports -> ports)
        : moved;
  }

  /** Ports that announce something where this port is. */
  private Stream<UUID> depending(String port, Change change) {
    return Stream.of(
            snapshot.index(LogicalSwitchPort.class, "name", port).stream(),
            byVm.getOrDefault(port, Set.of()).stream(),
            named(port)
                .filter(ProviderPort::is)
                .map(found -> behindUplinks(found.getLogicalSwitch(), change))
                .orElse(Stream.of()))
        .flatMap(ports -> ports);
  }

  /** A host that joins a provider network does not concern the routers of other gateways. */
  private Stream<UUID> behindUplinks(String logicalSwitch, Change change) {
    if (change.kind().type() != PortBinding.class) {
      return AnnouncingPorts.toRouters(logicalSwitch, snapshot);
    }
    var own =
        change
            .sides()
            .map(row -> UUID.fromString(row.as(PortBinding.class).getChassis()))
            .map(chassis -> new Uplink(logicalSwitch, Optional.of(chassis)));
    return Stream.concat(own, Stream.of(Uplink.any(logicalSwitch)))
        .flatMap(uplink -> byUplink.get(uplink).stream());
  }

  private Stream<UUID> ofVms(Change change) {
    return change.sides().flatMap(row -> byVm.getOrDefault(row.name(), Set.of()).stream());
  }

  private Optional<LogicalSwitchPort> named(String port) {
    return snapshot.byName(LogicalSwitchPort.class, port);
  }

  private void update(UUID switchPort) {
    var before = Optional.ofNullable(byPort.remove(switchPort)).orElse(Entry.NONE);
    before.vms().forEach(vm -> byVm.get(vm).remove(switchPort));
    before.uplinks().forEach(uplink -> byUplink.remove(uplink, switchPort));
    before.announcements().forEach(one -> byChassis.remove(one.chassis(), one));
    snapshot
        .get(LogicalSwitchPort.class, switchPort)
        .filter(row -> !row.hasEnabled() || row.getEnabled())
        .filter(row -> !isDisabled(row.getOptionsMap()) && !isDisabled(router(row)))
        .ifPresent(row -> add(switchPort, row));
    var now = byPort.getOrDefault(switchPort, Entry.NONE);
    now.uplinks().forEach(uplink -> byUplink.put(uplink, switchPort));
    now.announcements().forEach(one -> byChassis.put(one.chassis(), one));
  }

  private void add(UUID switchPort, LogicalSwitchPort port) {
    if (port.getType().isEmpty()) {
      AnnouncedVms.of(switchPort, port, snapshot)
          .ifPresent(one -> byPort.put(switchPort, new Entry(Set.of(one), Set.of(), Set.of())));
      return;
    }
    var announced = AnnouncedAddresses.of(port, snapshot);
    if (announced.isEmpty()) {
      return;
    }
    var uplinks = new HashSet<Uplink>();
    var all = new HashSet<Announcement>();
    var vms = new HashSet<String>();
    for (var one : announced) {
      if (one.at().orElse(null) instanceof Resident.Vm vm) {
        vms.add(vm.name());
        byVm.computeIfAbsent(vm.name(), name -> new HashSet<>()).add(switchPort);
      }
      boolean designated = one.at().orElse(null) instanceof Resident.Network;
      if (designated) {
        uplinks.add(Uplink.any(port.getLogicalSwitch()));
      }
      boolean lasting =
          designated && PhysicalNetworks.chassis(port.getLogicalSwitch(), snapshot).size() > 1;
      one.at()
          .flatMap(at -> place(at, one.mac().low(), port, uplinks))
          .filter(place -> isConnected(place.chassis(), port, uplinks))
          .ifPresent(place -> at(place, switchPort, one.ips(), lasting).forEach(all::add));
    }
    byPort.put(switchPort, new Entry(Set.copyOf(all), Set.copyOf(vms), Set.copyOf(uplinks)));
  }

  /** Whether a chassis has the physical network of the port's switch. Notes that uplink. */
  private boolean isConnected(UUID chassis, LogicalSwitchPort port, Set<Uplink> uplinks) {
    uplinks.add(new Uplink(port.getLogicalSwitch(), Optional.of(chassis)));
    return PhysicalNetworks.connects(chassis, port.getLogicalSwitch(), snapshot);
  }

  /** A chassis, and the MAC address that it announces. */
  private record Place(UUID chassis, long mac) {}

  /** As in OVN, a MAC address without an IPv4 address is also announced by itself. */
  private Stream<Announcement> at(
      Place place, UUID switchPort, List<Address> ips, boolean lasting) {
    var period =
        Stream.concat(
                period(snapshot.row(Chassis.class, place.chassis())).stream(),
                Stream.of(AnnouncementSchedule.PERIOD).filter(usual -> lasting))
            .min(Comparator.naturalOrder());
    var alone =
        Stream.of(Optional.<IpAddress>empty())
            .filter(none -> ips.stream().noneMatch(Address::isIpv4));
    return Stream.concat(ips.stream().map(Addressing::ip).map(Optional::of), alone)
        .map(ip -> new Announcement(place.chassis(), switchPort, false, place.mac(), ip, period));
  }

  private Optional<Place> place(
      Resident at, long mac, LogicalSwitchPort port, Set<Uplink> uplinks) {
    if (at instanceof Resident.Vm vm) {
      return named(vm.name()).flatMap(found -> ofVm(found, mac, port, uplinks));
    }
    return chassis(at).map(chassis -> new Place(chassis, mac));
  }

  private Optional<UUID> chassis(Resident at) {
    if (at instanceof Resident.Router router) {
      return snapshot.index(Chassis.class, "name", router.chassis()).stream().findFirst();
    } else if (at instanceof Resident.Gateway gateway) {
      return snapshot
          .get(LogicalRouterPort.class, gateway.routerPort())
          .flatMap(end -> gateway(gateway.routerPort(), end));
    }
    return PhysicalNetworks.designated(((Resident.Network) at).logicalSwitch(), snapshot);
  }

  private Optional<UUID> gateway(UUID routerPort, LogicalRouterPort row) {
    return GatewayChoice.of(routerPort, row, snapshot).active(snapshot);
  }

  /** Where the address of a VM is translated: by its chassis or, if that cannot, by the gateway. */
  private Optional<Place> ofVm(
      LogicalSwitchPort vm, long mac, LogicalSwitchPort port, Set<Uplink> uplinks) {
    var chassis =
        PortClaims.of(vm, snapshot)
            .holder()
            .map(claim -> UUID.fromString(claim.as(PortBinding.class).getChassis()));
    if (chassis.isEmpty()) {
      return Optional.empty();
    }
    uplinks.add(Uplink.any(vm.getLogicalSwitch()));
    boolean itself =
        isConnected(chassis.get(), port, uplinks)
            && PhysicalNetworks.routes(chassis.get(), vm.getLogicalSwitch(), port, snapshot);
    return itself ? Optional.of(new Place(chassis.get(), mac)) : ofGateway(port);
  }

  private Optional<Place> ofGateway(LogicalSwitchPort port) {
    return routerPort(port)
        .flatMap(
            uuid ->
                snapshot.get(LogicalRouterPort.class, uuid).flatMap(row -> ofGateway(uuid, row)));
  }

  private Optional<Place> ofGateway(UUID routerPort, LogicalRouterPort row) {
    return AddressText.mac(row.getMac())
        .flatMap(mac -> gateway(routerPort, row).map(chassis -> new Place(chassis, mac.low())));
  }
}
