package io.heddle.feature.neighbour;

import com.google.protobuf.Message;
import inet.ipaddr.IPAddress;
import io.heddle.feature.neighbour.Links.Link;
import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.framework.rule.Templates;
import io.heddle.framework.topology.Presence;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.runtime.Threshold;
import io.heddle.v1.ChassisTemplateVar;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.Nat;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The MAC addresses by which the routers of a switch answer for their addresses. Beyond {@link
 * Presence#KNOWN_ROUTERS}, hosts have no fixed flows for these and ask, so a forged reply would
 * divert the packets between two tenants.
 */
final class RouterMacs {

  private static final String LOAD_BALANCER = "load_balancer";

  private final IPAddress address;
  private final UUID logicalSwitch;
  private final AllRows snapshot;

  private RouterMacs(IPAddress address, UUID logicalSwitch, AllRows snapshot) {
    this.address = address;
    this.logicalSwitch = logicalSwitch;
    this.snapshot = snapshot;
  }

  /** Whether a router in such a switch has the address, and not at this MAC address. */
  static boolean contradict(Neighbour neighbour, long mac, AllRows snapshot) {
    return snapshot
        .shared(RouterMacs::crowdedSwitch, neighbour.routerPort())
        .map(in -> new RouterMacs(Links.address(neighbour.ip()), in, snapshot).all())
        .filter(macs -> !macs.isEmpty() && !macs.contains(mac))
        .isPresent();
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

  private Set<Long> all() {
    var macs = new HashSet<Long>();
    inSwitch(withAddress(LogicalRouterPort.class)).forEach(link -> macs.add(link.mac()));
    ofRouters(withAddress(LogicalRouter.class))
        .filter(this::isNear)
        .forEach(link -> macs.add(link.mac()));
    withAddress(LoadBalancer.class).flatMap(this::ofBalancer).forEach(link -> macs.add(link.mac()));
    for (var uuid :
        snapshot.index(LoadBalancer.class, DerivedIndexes.ADDRESS, DerivedIndexes.VARIABLE)) {
      ofBalancer(uuid).filter(link -> hasVip(uuid, link)).forEach(link -> macs.add(link.mac()));
    }
    for (var uuid : withAddress(Nat.class).toList()) {
      var nat = snapshot.get(Nat.class, uuid).orElseThrow();
      var ofRouters = ofRouters(nat.getRoutersList().stream().map(UUID::fromString)).toList();
      ofRouters.forEach(link -> macs.add(link.mac()));
      if (!ofRouters.isEmpty() && !nat.getExternalMac().isEmpty()) {
        macs.add(PortAddresses.macBits(nat.getExternalMac()));
      }
    }
    return macs;
  }

  private Stream<UUID> withAddress(Class<? extends Message> type) {
    return snapshot.index(type, DerivedIndexes.ADDRESS, address.toCanonicalString()).stream();
  }

  /** The links that answer for the address if it is a VIP. Otherwise a machine may have it. */
  private Stream<Link> ofBalancer(UUID uuid) {
    var row = snapshot.get(LoadBalancer.class, uuid).orElseThrow();
    var responder = row.getOptionsOrDefault("neighbor_responder", "");
    boolean near = !responder.equals("none") && !Templates.is(row);
    var direct = snapshot.index(LogicalRouter.class, LOAD_BALANCER, uuid.toString()).stream();
    var byGroups =
        snapshot.index(LoadBalancerGroup.class, LOAD_BALANCER, uuid.toString()).stream()
            .flatMap(
                group ->
                    snapshot
                        .index(LogicalRouter.class, "load_balancer_group", group.toString())
                        .stream());
    return ofRouters(Stream.concat(direct, byGroups))
        .filter(link -> responder.equals("all") || (near && isNear(link)));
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
        .flatMap(vip -> AddressText.ip(AddressText.withoutPort(vip)).stream())
        .anyMatch(address::equals);
  }

  private boolean isNear(Link link) {
    return link.networks().stream().anyMatch(network -> network.contains(address));
  }

  private Stream<Link> ofRouters(Stream<UUID> routers) {
    return inSwitch(
        routers.flatMap(
            router ->
                snapshot
                    .index(LogicalRouterPort.class, "logical_router", router.toString())
                    .stream()));
  }

  /** The links of those router ports that lead into the switch. */
  private Stream<Link> inSwitch(Stream<UUID> routerPorts) {
    return routerPorts
        .flatMap(uuid -> snapshot.row(LogicalRouterPort.class, uuid).stream())
        .flatMap(row -> Links.named(snapshot, row.name()).stream())
        .filter(link -> link.logicalSwitch().equals(logicalSwitch));
  }
}
