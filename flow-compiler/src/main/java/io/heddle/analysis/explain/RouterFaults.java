package io.heddle.analysis.explain;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Bfd;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.StaticRoute;
import java.util.Optional;
import java.util.UUID;

/** Finds rows that keep a router from forwarding packets: disabled ones, and unused routes. */
final class RouterFaults {
  private static final String DISABLED = " is disabled (enabled: false)";

  private final Snapshot snapshot;

  RouterFaults(Snapshot snapshot) {
    this.snapshot = snapshot;
  }

  /** Why a switch port leads to no working router, if it does not. */
  Optional<String> behind(LogicalSwitchPort link) {
    if (link.hasEnabled() && !link.getEnabled()) {
      return Optional.of(link.getName() + DISABLED);
    }
    var name = link.getOptionsOrDefault("router-port", "");
    var port = snapshot.byName(LogicalRouterPort.class, name);
    return port.isEmpty()
        ? Optional.of(
            "%s leads to no router, because there is no router port %s"
                .formatted(link.getName(), name))
        : disabled(port.get());
  }

  /** Why a router does not use one of its ports, if the port or the whole router is disabled. */
  Optional<String> disabled(LogicalRouterPort port) {
    if (port.hasEnabled() && !port.getEnabled()) {
      return Optional.of("router port " + port.getName() + DISABLED);
    }
    return snapshot
        .get(LogicalRouter.class, UUID.fromString(port.getLogicalRouter()))
        .filter(router -> router.hasEnabled() && !router.getEnabled())
        .map(router -> "router " + router.getName() + DISABLED);
  }

  /** Why packets that leave a router by a port arrive nowhere, if they do not. */
  Optional<String> beyond(Row routerPort) {
    var port = routerPort.as(LogicalRouterPort.class);
    if (disabled(port).isPresent()) {
      return disabled(port);
    }
    if (!port.getPeer().isEmpty()) {
      var peer = snapshot.index(LogicalRouterPort.class, "name", port.getPeer());
      return peer.isEmpty()
          ? Optional.of("there is no router port %s, its peer".formatted(port.getPeer()))
          : peer.stream()
              .flatMap(uuid -> snapshot.get(LogicalRouterPort.class, uuid).stream())
              .flatMap(other -> disabled(other).stream())
              .findFirst();
    }
    var links =
        snapshot
            .values(LogicalSwitchPort.class, "type", "router")
            .filter(link -> link.getOptionsOrDefault("router-port", "").equals(port.getName()))
            .toList();
    return links.isEmpty()
        ? Optional.of("no switch port has options:router-port=" + port.getName())
        : links.stream().flatMap(link -> behind(link).stream()).findFirst();
  }

  /**
   * Why a router has no route to an address, if rows exist that seem to contain one.
   *
   * @param ofTable whether the packets use another route table than the main one
   */
  Optional<String> unused(UUID router, boolean ofTable, Address destination) {
    return ofTable ? Optional.empty() : unusedRoute(router, destination);
  }

  private Optional<String> unusedRoute(UUID router, Address destination) {
    return snapshot
        .values(StaticRoute.class, "logical_router", router.toString())
        .filter(route -> !route.getPolicy().equals("src-ip") && route.getRouteTable().isEmpty())
        .filter(route -> has(route.getIpPrefix(), destination))
        .findFirst()
        .map(
            route ->
                "the one to %s%s is not in use, %s"
                    .formatted(
                        route.getIpPrefix(),
                        route.getNexthop().isEmpty() ? "" : " via " + route.getNexthop(),
                        isDown(route)
                            ? "because BFD reports its next hop as down"
                            : "see heddlectl problems"));
  }

  private boolean isDown(StaticRoute route) {
    return route.hasBfd()
        && snapshot
            .get(Bfd.class, UUID.fromString(route.getBfd()))
            .filter(session -> !session.getStatus().equals("up"))
            .isPresent();
  }

  static boolean has(String network, Address address) {
    var ip = AddressText.address(address.toString()).orElseThrow();
    return Prefix.parse(network).filter(prefix -> prefix.contains(ip)).isPresent();
  }
}
