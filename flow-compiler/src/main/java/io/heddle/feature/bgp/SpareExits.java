package io.heddle.feature.bgp;

import io.heddle.engine.Reads;
import io.heddle.feature.gateway.Gateways;
import io.heddle.feature.l3.LearnedRoutes;
import io.heddle.feature.nat.Translations;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.model.net.AddressText;
import io.heddle.v1.LearnedNextHops;
import io.heddle.v1.LearnedRoute;
import io.heddle.v1.Nat;
import io.heddle.v1.StaticRoute;
import java.util.Collections;
import java.util.Optional;
import java.util.UUID;

/** The exits that a router with BGP can do without while their hosts are drained. */
public final class SpareExits {
  private SpareExits() {}

  /** Whether exits on other hosts carry all traffic of a port, in both directions. */
  public static boolean contain(RouterPort port, Reads network) {
    var router = port.router();
    if (network.ask(new DynamicRouters.DynamicOf(router)).isEmpty()
        || !network.ask(new DynamicRouters.IsExit(port.uuid()))) {
      return false;
    }
    var others =
        network.ask(new DynamicRouters.EntrancesOf(router)).stream()
            .filter(entrance -> !network.ask(new Gateways.Drained(entrance.chassis())))
            .map(entrance -> entrance.port().name())
            .toList();
    return !others.isEmpty()
        && network.index(Nat.class, "routers", router.toString()).stream()
            .noneMatch(
                nat ->
                    network
                        .ask(new Translations.GatewayPortOf(nat, router))
                        .equals(Optional.of(port.uuid())))
        && network
            .values(StaticRoute.class, "logical_router", router.toString())
            .noneMatch(route -> leavesBy(route, port))
        && network.index(LearnedNextHops.class, "logical_router", router.toString()).stream()
            .filter(hops -> !isOnlyAKey(hops, network))
            .flatMap(hops -> network.get(LearnedNextHops.class, hops).stream())
            .map(hops -> LearnedRoutes.ports(hops, network))
            .noneMatch(ports -> ports.contains(port.name()) && Collections.disjoint(ports, others));
  }

  /** Whether the row only names an IPv6 next hop in tunnels, and no route has it. */
  private static boolean isOnlyAKey(UUID hops, Reads network) {
    var addresses = network.get(LearnedNextHops.class, hops).orElseThrow().getPortsMap().keySet();
    return addresses.size() == 1
        && addresses.iterator().next().contains(":")
        && network.index(LearnedRoute.class, "nexthops", hops.toString()).isEmpty();
  }

  private static boolean leavesBy(StaticRoute route, RouterPort port) {
    return route.getOutputPort().equals(port.name())
        || AddressText.address(route.getNexthop())
            .filter(hop -> port.networks().stream().anyMatch(own -> own.masked().contains(hop)))
            .isPresent();
  }
}
