package io.heddle.model.allocation;

import io.heddle.model.net.Address;
import io.heddle.model.net.PortSecurity;
import io.heddle.model.net.Prefix;
import io.heddle.model.replay.OldRule;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.model.schema.Uuids;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives a router port without networks the first addresses of its switch's subnets, if these are
 * from a {@link SubnetPool}. The port loses them when the switch loses the subnet or the port is no
 * longer connected to the switch. While another port has such an address, the router port waits.
 */
public final class GatewayNetworks {
  private final PendingTransaction draft;
  private final UsedAddresses before;
  private final boolean servesWaiting;
  private final boolean rollsBack;

  /** Switch ports in the draft that connect to a router port, by its name. */
  private final Map<String, Set<UUID>> connected = new HashMap<>();

  /** What router ports in this draft got. */
  private final Set<Gateway> given = new HashSet<>();

  /** The static addresses in the draft by switch, for the few switches that need them. */
  private final Map<UUID, Set<Address>> taken = new HashMap<>();

  /** The first address of a switch's subnet, with its prefix length. */
  private record Gateway(UUID logicalSwitch, String network) {
    Address address() {
      return Prefix.of(network).address();
    }
  }

  public GatewayNetworks(PendingTransaction draft, UsedAddresses before) {
    this.draft = draft;
    this.before = before;
    this.servesWaiting = !draft.rules().has(OldRule.NO_WAITING_GATEWAYS);
    this.rollsBack = draft.places().stream().anyMatch(draft::restores);
  }

  public void settle() {
    var names = affected();
    var order = new ArrayList<>(names.keySet());
    if (servesWaiting) {
      order.sort(Comparator.comparing(name -> held(name).isEmpty()));
    }
    order.forEach(name -> settle(name, names.get(name)));
  }

  /** Returns the names of router ports whose networks may change, with the rows that cause it. */
  private Map<String, RowIdentity> affected() {
    var names = new LinkedHashMap<String, RowIdentity>();
    for (var place : draft.places()) {
      var old = draft.old(place);
      var now = draft.row(place);
      if (place.kind().equals(UsedAddresses.ROUTER_PORTS)) {
        now.ifPresent(row -> names.putIfAbsent(row.name(), place));
      } else if (place.kind().equals(UsedAddresses.PORTS)) {
        old.flatMap(GatewayNetworks::end).ifPresent(name -> names.putIfAbsent(name, place));
        now.flatMap(GatewayNetworks::end)
            .ifPresent(
                name -> {
                  names.putIfAbsent(name, place);
                  connected.computeIfAbsent(name, n -> new HashSet<>()).add(place.uuid());
                });
      } else if (place.kind().equals(UsedAddresses.SWITCHES)
          && !gateways(place.uuid(), old).equals(gateways(place.uuid(), now))) {
        ends(place.uuid()).forEach(name -> names.putIfAbsent(name, place));
      }
    }
    if (servesWaiting) {
      released()
          .forEach((owner, cause) -> ends(owner).forEach(name -> names.putIfAbsent(name, cause)));
    }
    return names;
  }

  /** Returns the switches in which a changed row had a first address, with that row. */
  private Map<UUID, RowIdentity> released() {
    var switches = new LinkedHashMap<UUID, RowIdentity>();
    for (var place : draft.places()) {
      oldPorts(place)
          .filter(this::hadGateway)
          .forEach(port -> switches.putIfAbsent(owner(port).orElseThrow(), place));
    }
    return switches;
  }

  /** Returns the switch ports that had their addresses from a row. */
  private Stream<Row> oldPorts(RowIdentity place) {
    if (place.kind().equals(UsedAddresses.ROUTER_PORTS)) {
      return draft.old(place).stream()
          .flatMap(row -> before.switchPorts(row.name()).stream().sorted())
          .flatMap(uuid -> draft.old(new RowIdentity(UsedAddresses.PORTS, uuid)).stream());
    }
    return place.kind().equals(UsedAddresses.PORTS) ? draft.old(place).stream() : Stream.empty();
  }

  private boolean hadGateway(Row port) {
    return owner(port).stream()
        .flatMap(owner -> gatewaysBefore(owner).stream())
        .anyMatch(
            gateway -> addresses(port, this::oldRouterPort).anyMatch(gateway.address()::equals));
  }

  /** Returns the static IP addresses of a switch port. Its row may be invalid, or unchecked. */
  private static Stream<Address> addresses(Row port, UsedAddresses.RouterPorts routerPorts) {
    var own =
        port.as(LogicalSwitchPort.class).getAddressesList().stream()
            .flatMap(text -> PortSecurity.words(text).stream());
    var networks =
        end(port).flatMap(routerPorts::named).stream().flatMap(r -> networks(r).stream());
    return Stream.concat(own, networks)
        .flatMap(text -> Prefix.parse(text).stream())
        .map(prefix -> prefix.address());
  }

  private Stream<Row> ports(UUID logicalSwitch) {
    var key = new IndexKey(UsedAddresses.PORTS, "logical_switch", logicalSwitch.toString());
    return draft.index(key).stream().flatMap(port -> draft.row(UsedAddresses.PORTS, port).stream());
  }

  /** Returns the names of the router ports of a switch, the oldest connection first. */
  private Stream<String> ends(UUID logicalSwitch) {
    return ports(logicalSwitch)
        .filter(port -> end(port).isPresent())
        .sorted(ChangedPlans.OLDEST_FIRST)
        .map(port -> end(port).orElseThrow());
  }

  private Optional<Row> routerPort(String name) {
    return draft.index(new IndexKey(UsedAddresses.ROUTER_PORTS, "name", name)).stream()
        .flatMap(uuid -> draft.row(UsedAddresses.ROUTER_PORTS, uuid).stream())
        .findFirst();
  }

  private Optional<Row> oldRouterPort(String name) {
    return draft.validOld(UsedAddresses.ROUTER_PORTS, name);
  }

  private static List<String> networks(Row routerPort) {
    return routerPort.as(LogicalRouterPort.class).getNetworksList();
  }

  /** Returns the first addresses that a router port had. It goes before the ports that wait. */
  private Set<Gateway> held(String routerPort) {
    var networks = oldRouterPort(routerPort).map(GatewayNetworks::networks).orElse(List.of());
    var held = gatewaysBefore(routerPort);
    held.removeIf(gateway -> !networks.contains(gateway.network()));
    return held;
  }

  private static Optional<String> end(Row port) {
    return UsedAddresses.end(port.as(LogicalSwitchPort.class));
  }

  private void settle(String name, RowIdentity cause) {
    var row = routerPort(name);
    if (row.isEmpty()) {
      return;
    }
    var port = row.get().as(LogicalRouterPort.class);
    var old = gatewaysBefore(name);
    var now = gateways(name);
    if (old.isEmpty() && now.isEmpty()) {
      return;
    }
    var networks = new ArrayList<>(port.getNetworksList());
    networks.removeIf(network -> isOf(old, network) && !isOf(now, network));
    if (networks.isEmpty()) {
      now.stream()
          .filter(
              gateway ->
                  servesWaiting ? mayGet(name, gateway) : old.contains(gateway) || wasFree(gateway))
          .filter(given::add)
          .forEach(gateway -> networks.add(gateway.network()));
    }
    if (!networks.equals(port.getNetworksList())) {
      draft.touch(new RowIdentity(UsedAddresses.ROUTER_PORTS, row.get().uuid()), cause);
      var value = port.toBuilder().clearNetworks().addAllNetworks(networks).build();
      draft.write(UsedAddresses.ROUTER_PORTS, row.get().uuid(), value);
    }
  }

  private static boolean isOf(Set<Gateway> gateways, String network) {
    return gateways.stream().anyMatch(gateway -> gateway.network().equals(network));
  }

  /**
   * A client cannot take the address from a router port by giving it to another port in the same
   * draft. A rollback can, because the other port had it first.
   */
  private boolean mayGet(String routerPort, Gateway gateway) {
    return (!rollsBack && (wasFree(gateway) || held(routerPort).contains(gateway)))
        || isFree(gateway);
  }

  private boolean wasFree(Gateway gateway) {
    return before.users(gateway.logicalSwitch(), gateway.address()).fixed() == 0;
  }

  private boolean isFree(Gateway gateway) {
    return !taken
        .computeIfAbsent(
            gateway.logicalSwitch(),
            owner ->
                ports(owner)
                    .flatMap(port -> addresses(port, this::routerPort))
                    .collect(Collectors.toSet()))
        .contains(gateway.address());
  }

  private List<Gateway> gatewaysBefore(UUID logicalSwitch) {
    return gateways(
        logicalSwitch, draft.old(new RowIdentity(UsedAddresses.SWITCHES, logicalSwitch)));
  }

  private Set<Gateway> gatewaysBefore(String routerPort) {
    var gateways = new LinkedHashSet<Gateway>();
    for (var uuid : new TreeSet<>(before.switchPorts(routerPort))) {
      draft
          .old(new RowIdentity(UsedAddresses.PORTS, uuid))
          .flatMap(GatewayNetworks::owner)
          .ifPresent(owner -> gateways.addAll(gatewaysBefore(owner)));
    }
    return gateways;
  }

  private Set<Gateway> gateways(String routerPort) {
    var ports = new TreeSet<>(before.switchPorts(routerPort));
    ports.addAll(connected.getOrDefault(routerPort, Set.of()));
    var gateways = new LinkedHashSet<Gateway>();
    for (var uuid : ports) {
      draft
          .row(UsedAddresses.PORTS, uuid)
          .filter(row -> end(row).equals(Optional.of(routerPort)))
          .flatMap(GatewayNetworks::owner)
          .ifPresent(
              owner -> gateways.addAll(gateways(owner, draft.row(UsedAddresses.SWITCHES, owner))));
    }
    return gateways;
  }

  /** Empty if the draft names a switch that does not exist; it will be refused. */
  private static Optional<UUID> owner(Row port) {
    return Uuids.parse(port.as(LogicalSwitchPort.class).getLogicalSwitch());
  }

  private static List<Gateway> gateways(UUID logicalSwitch, Optional<Row> row) {
    var config = SubnetAllocation.config(row);
    var gateways = new ArrayList<Gateway>();
    for (var pool : SubnetPool.of(config, (key, why) -> {})) {
      pool.block(config)
          .ifPresent(block -> gateways.add(new Gateway(logicalSwitch, pool.gateway(block))));
    }
    return gateways;
  }
}
