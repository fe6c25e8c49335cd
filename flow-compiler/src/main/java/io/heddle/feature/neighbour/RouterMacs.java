package io.heddle.feature.neighbour;

import io.heddle.feature.neighbour.Links.Link;
import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.framework.rule.Templates;
import io.heddle.framework.topology.Presence;
import io.heddle.model.gateway.AnnouncedAddresses;
import io.heddle.model.gateway.FloatingIps;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.gateway.RouterClaims;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.runtime.Threshold;
import io.heddle.v1.ChassisTemplateVar;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The MAC addresses by which the routers of a switch answer for their addresses. Beyond {@link
 * Presence#KNOWN_ROUTERS}, hosts have no fixed flows for these, and the controller resolves them
 * from the rows. A forged reply must not divert the packets between two tenants.
 */
final class RouterMacs {
  private final Address address;
  private final UUID logicalSwitch;
  private final AllRows snapshot;

  private RouterMacs(Address address, UUID logicalSwitch, AllRows snapshot) {
    this.address = address;
    this.logicalSwitch = logicalSwitch;
    this.snapshot = snapshot;
  }

  /** Whether a router in such a switch has the address, and not at this MAC address. */
  static boolean contradict(Neighbour neighbour, long mac, AllRows snapshot) {
    return snapshot
        .shared(RouterMacs::crowdedSwitch, neighbour.routerPort())
        .map(in -> new RouterMacs(neighbour.ip(), in, snapshot).all())
        .filter(macs -> !macs.isEmpty() && !macs.contains(mac))
        .isPresent();
  }

  /**
   * The MAC address at which a router in such a switch has the address. A routed provider network
   * carries no reply from that router, but only that of a proxy, or none.
   */
  static Optional<Long> of(Neighbour neighbour, AllRows snapshot) {
    return snapshot
        .shared(RouterMacs::crowdedSwitch, neighbour.routerPort())
        .flatMap(in -> new RouterMacs(neighbour.ip(), in, snapshot).current());
  }

  private Optional<Long> current() {
    var claims = RouterClaims.of(logicalSwitch, address, snapshot);
    if (claims.isEmpty()) {
      return all().stream().sorted().findFirst();
    }
    var link = snapshot.get(LogicalSwitchPort.class, claims.getFirst().port()).orElseThrow();
    var port =
        snapshot
            .byName(LogicalRouterPort.class, AnnouncedAddresses.end(link).orElseThrow())
            .orElseThrow();
    boolean central =
        GatewayChoice.ofRouter(UUID.fromString(port.getLogicalRouter()), snapshot).isPresent();
    var floating =
        snapshot.rows(Nat.class, DerivedIndexes.ADDRESS, address.toString()).stream()
            .filter(nat -> nat.as(Nat.class).getRoutersList().contains(port.getLogicalRouter()))
            .filter(nat -> !central && !FloatingIps.isAtGateway(nat, link, snapshot))
            .min(Row.OLDEST_FIRST)
            .map(nat -> nat.as(Nat.class).getExternalMac());
    return Optional.of(PortAddresses.macBits(floating.orElse(port.getMac())));
  }

  private static Optional<UUID> crowdedSwitch(String routerPort, AllRows rows) {
    return Links.named(rows, routerPort)
        .map(Link::logicalSwitch)
        .filter(in -> rows.shared(RouterMacs::hasManyRouters, in));
  }

  private static boolean hasManyRouters(UUID logicalSwitch, AllRows rows) {
    return SwitchPorts.ofType(logicalSwitch.toString(), "router", rows).size()
        > Threshold.KNOWN_ROUTERS.of(Presence.KNOWN_ROUTERS);
  }

  /** Those of the router with the oldest claim, or else of the routers with such a template. */
  private Set<Long> all() {
    var macs = new HashSet<Long>();
    var claims = RouterClaims.of(logicalSwitch, address, snapshot);
    claims.stream()
        .filter(held -> held.port().equals(claims.get(0).port()))
        .forEach(held -> macs.add(held.mac()));
    for (var uuid :
        snapshot.index(LoadBalancer.class, DerivedIndexes.ADDRESS, DerivedIndexes.VARIABLE)) {
      if (claims.isEmpty()) {
        ofTemplate(uuid).filter(link -> hasVip(uuid, link)).forEach(link -> macs.add(link.mac()));
      }
    }
    return macs;
  }

  /** The links that answer for the VIPs of a template. */
  private Stream<Link> ofTemplate(UUID uuid) {
    var row = snapshot.get(LoadBalancer.class, uuid).orElseThrow();
    if (!row.getOptionsOrDefault("neighbor_responder", "").equals("all")) {
      return Stream.empty();
    }
    return RouterClaims.routersOf(uuid, snapshot)
        .flatMap(
            router ->
                snapshot.streamRows(LogicalRouterPort.class, "logical_router", router.toString()))
        .filter(port -> RouterClaims.link(port.uuid(), snapshot).isPresent())
        .flatMap(port -> Links.named(snapshot, port.name()).stream())
        .filter(link -> link.logicalSwitch().equals(logicalSwitch));
  }

  /** Whether the address is a VIP of a template on one of the link's gateways. */
  private boolean hasVip(UUID template, Link link) {
    var row = snapshot.get(LoadBalancer.class, template).orElseThrow();
    return snapshot.index(LogicalRouterPort.class, "name", link.name()).stream()
        .map(
            port ->
                GatewayChoice.of(
                    port, snapshot.get(LogicalRouterPort.class, port).orElseThrow(), snapshot))
        .flatMap(choice -> choice.candidates().stream())
        .flatMap(chassis -> snapshot.index(ChassisTemplateVar.class, "chassis", chassis).stream())
        .map(uuid -> snapshot.get(ChassisTemplateVar.class, uuid).orElseThrow().getVariablesMap())
        .flatMap(
            variables ->
                row.getVipsMap().keySet().stream()
                    .flatMap(vip -> Templates.value(row, vip, variables).stream()))
        .flatMap(vip -> AddressText.address(AddressText.withoutPort(vip)).stream())
        .anyMatch(address::equals);
  }
}
