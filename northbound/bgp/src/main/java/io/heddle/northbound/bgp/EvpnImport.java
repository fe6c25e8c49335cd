package io.heddle.northbound.bgp;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.heddle.model.bgp.Attributes;
import io.heddle.model.bgp.EvpnCommunities;
import io.heddle.model.bgp.EvpnHost;
import io.heddle.model.bgp.EvpnNlri;
import io.heddle.model.bgp.EvpnSwitch;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.bgp.ReceivedRoutes.Received;
import io.heddle.northbound.bgp.wire.Path;
import io.heddle.v1.Chassis;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.Encap;
import io.heddle.v1.EvpnRoute;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides what a received route of EVPN means for the switches. Like FRR, a switch without route
 * targets of its own takes the routes with "ANY-AS:VNI".
 *
 * @param byTarget the switches by their route targets
 * @param byVni those without any, by {@link EvpnCommunities#ofAnyAs}
 * @param switches the switches by their VNIs
 * @param own the addresses of the hosts, whose routes return from route reflectors
 */
record EvpnImport(
    SetMultimap<Long, Importer> byTarget,
    SetMultimap<Long, Importer> byVni,
    Map<Integer, UUID> switches,
    Set<Address> own) {
  /**
   * A switch.
   *
   * @param routerPorts the names of the router ports that learn networks there
   */
  record Importer(UUID uuid, int vni, Set<String> routerPorts) {}

  /**
   * A route's meaning for one switch.
   *
   * @param network what the switch's routers reach through the VTEP; then the row has the VTEP's
   *     own addresses
   */
  record Imported(EvpnRoute row, Optional<Prefix> network, Set<String> routerPorts) {
    Imported(EvpnRoute.Builder row) {
      this(row.build(), Optional.empty(), Set.of());
    }
  }

  static EvpnImport of(Snapshot snapshot) {
    var result =
        new EvpnImport(
            HashMultimap.create(), HashMultimap.create(), new HashMap<>(), new HashSet<>());
    for (var row : snapshot.rows(LogicalSwitch.class).values()) {
      EvpnSwitch.of(row.as(LogicalSwitch.class))
          .ifPresent(
              settings -> {
                var index = settings.targets().isEmpty() ? result.byVni : result.byTarget;
                var ports =
                    settings.isRouted() ? routerPorts(row.uuid(), snapshot) : Set.<String>of();
                var importer = new Importer(row.uuid(), settings.vni(), ports);
                result.switches.merge(
                    settings.vni(), row.uuid(), BinaryOperator.minBy(Comparator.naturalOrder()));
                settings.targets(0).forEach(target -> index.put(target, importer));
              });
    }
    for (var row : snapshot.rows(Encap.class).values()) {
      var encap = row.as(Encap.class);
      snapshot
          .get(Chassis.class, UUID.fromString(encap.getChassis()))
          .filter(chassis -> !RemoteChassis.is(chassis))
          .ifPresent(
              chassis -> {
                AddressText.address(encap.getIp()).ifPresent(result.own::add);
                EvpnHost.of(chassis).addresses().values().forEach(result.own::addAll);
              });
    }
    return result;
  }

  private static Set<String> routerPorts(UUID logicalSwitch, Snapshot snapshot) {
    return snapshot
        .values(LogicalSwitchPort.class, "logical_switch", logicalSwitch.toString())
        .filter(port -> isLink(port) && (!port.hasEnabled() || port.getEnabled()))
        .map(port -> port.getOptionsOrDefault("router-port", ""))
        .collect(Collectors.toSet());
  }

  private static boolean isLink(LogicalSwitchPort port) {
    return port.getType().equals("router");
  }

  /** Whether a change alters which switches take which routes. */
  static boolean changesSwitches(Change change) {
    Function<Row, Optional<EvpnSwitch>> settings =
        row -> EvpnSwitch.of(row.as(LogicalSwitch.class));
    return change.kind().type() == LogicalSwitch.class
        && !change.before().flatMap(settings).equals(change.after().flatMap(settings));
  }

  /**
   * Whether a change may alter the routers of switches, the addresses of hosts, or the fields of
   * rows.
   */
  static boolean changesEnds(Change change) {
    var type = change.kind().type();
    if (type == LogicalSwitchPort.class) {
      return change.sides().anyMatch(row -> isLink(row.as(LogicalSwitchPort.class)));
    }
    return type == Encap.class || type == Chassis.class || type == ClusterVersion.class;
  }

  boolean hasSwitches() {
    return !byTarget.isEmpty() || !byVni.isEmpty();
  }

  boolean hasSwitchesOf(EvpnImport other) {
    return byTarget.equals(other.byTarget) && byVni.equals(other.byVni);
  }

  List<Imported> of(Received route) {
    var nlri = (EvpnNlri) route.nlri();
    return importers(nlri, route.path().attributes())
        .flatMap(importer -> of(nlri, route.path(), importer).stream())
        .toList();
  }

  /** The switch that has the VNI of a VTEP or network, but not its route target or Ethernet tag. */
  Optional<UUID> mismatched(Received route) {
    var nlri = (EvpnNlri) route.nlri();
    var attributes = route.path().attributes();
    var vni =
        nlri instanceof EvpnNlri.Network network
            ? Optional.of(network.vni())
            : attributes.tunnel().map(Attributes.PmsiTunnel::label);
    return vni.filter(
            any ->
                !own.contains(attributes.nextHop())
                    && importers(nlri, attributes).findAny().isEmpty())
        .map(switches::get);
  }

  private Stream<Importer> importers(EvpnNlri nlri, Attributes attributes) {
    return attributes.extendedCommunities().stream()
        .filter(any -> EvpnCommunities.allowsVxlan(attributes))
        .flatMap(
            target ->
                Stream.concat(
                    byTarget.get(target).stream(),
                    EvpnCommunities.ofAnyAs(target).stream()
                        .flatMap(any -> byVni.get(any).stream())))
        .distinct()
        .filter(importer -> nlri.tag() == 0 || nlri.tag() == importer.vni());
  }

  private Optional<Imported> of(EvpnNlri nlri, Path path, Importer importer) {
    var attributes = path.attributes();
    if (nlri instanceof EvpnNlri.Network network) {
      return routed(network.prefix(), network.vni(), attributes, importer)
          .filter(any -> !network.indirect());
    }
    if (nlri instanceof EvpnNlri.Machine machine) {
      if (machine.routedVni().equals(OptionalInt.of(importer.vni()))) {
        return machine
            .ip()
            .flatMap(ip -> routed(Prefix.host(ip), importer.vni(), attributes, importer));
      }
      return row(importer, attributes.nextHop(), machine.vni())
          .filter(row -> isUnicast(machine.mac()))
          .map(
              row ->
                  row.setMac(machine.mac().toString())
                      .setIp(machine.ip().map(Address::toString).orElse(""))
                      .setSequence((int) EvpnCommunities.sequence(attributes))
                      .setSticky(EvpnCommunities.isSticky(attributes))
                      .setLastResort(path.isLastResort()))
          .map(Imported::new);
    }
    return attributes
        .tunnel()
        .filter(tunnel -> tunnel.type() == EvpnNlri.Floods.INGRESS_REPLICATION)
        .flatMap(tunnel -> row(importer, tunnel.endpoint(), tunnel.label()))
        .map(
            row ->
                row.setTagged(nlri.tag() != 0)
                    .setDerivedTarget(
                        EvpnCommunities.derived(attributes, importer.vni()).orElse("")))
        .map(Imported::new);
  }

  private Optional<Imported> routed(
      Prefix network, int vni, Attributes attributes, Importer importer) {
    return EvpnCommunities.routerMac(attributes)
        .filter(
            mac ->
                !importer.routerPorts().isEmpty()
                    && !network.isLinkLocal()
                    && !network.isMulticast())
        .filter(EvpnImport::isUnicast)
        .flatMap(
            mac ->
                row(importer, attributes.nextHop(), vni)
                    .map(row -> row.setMac(mac.toString()).setIp(row.getVtep())))
        .map(row -> new Imported(row.build(), Optional.of(network), importer.routerPorts()));
  }

  /** Empty if the address is not that of another VTEP. */
  private Optional<EvpnRoute.Builder> row(Importer importer, Address nextHop, int vni) {
    boolean mapped = nextHop.isIpv6() && nextHop.high() == 0 && nextHop.low() >>> 32 == 0xffff;
    var vtep = mapped ? Address.ipv4(nextHop.low() & 0xffff_ffffL) : nextHop;
    return AddressText.address(vtep.toString())
        .filter(
            ip ->
                !ip.isZero()
                    && !ip.isMulticast()
                    && !ip.isLoopback()
                    && !ip.isAllOnes()
                    && !own.contains(vtep))
        .map(
            ip ->
                EvpnRoute.newBuilder()
                    .setLogicalSwitch(importer.uuid().toString())
                    .setVtep(vtep.toString())
                    .setVni(vni));
  }

  private static boolean isUnicast(Address mac) {
    return mac.low() != 0 && (mac.low() & PortAddresses.GROUP) == 0;
  }
}
