package io.heddle.model.gateway;

import io.heddle.model.bgp.RoutingOptions;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.schema.RowSource;
import io.heddle.v1.Bfd;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.StaticRoute;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The {@code Bfd} rows at ports of routers with {@code options:dynamic-routing}. They run without a
 * route that names them, and BGP avoids the neighbours and exits that they find down.
 */
public final class WatchedExits {
  /** Sessions that do not run have another status, or none. */
  private static final Set<String> FAILED = Set.of("down", "init");

  private WatchedExits() {}

  /** Whether the session's router takes part in BGP. */
  public static boolean includes(Bfd session, RowSource rows) {
    return rows.values(LogicalRouterPort.class, "name", session.getLogicalPort())
        .flatMap(
            port ->
                rows.row(LogicalRouter.class, UUID.fromString(port.getLogicalRouter())).stream())
        .anyMatch(router -> RoutingOptions.of(router.as(LogicalRouter.class)).isPresent());
  }

  /** The neighbours of the router port with this name that do not answer. */
  public static Set<Address> lostNeighbours(String routerPort, RowSource rows) {
    return rows.values(Bfd.class, "logical_port", routerPort)
        .filter(session -> FAILED.contains(session.getStatus()))
        .flatMap(session -> AddressText.address(session.getDstIp()).stream())
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Whether the router port with this name watches routers of the data centre, and none answers.
   */
  public static boolean isCutOff(String routerPort, RowSource rows) {
    var states =
        rows.index(Bfd.class, "logical_port", routerPort).stream()
            .filter(session -> leadsOut(session.toString(), rows))
            .flatMap(session -> rows.row(Bfd.class, session).stream())
            .map(session -> session.as(Bfd.class).getStatus())
            .toList();
    return !states.contains("up") && states.stream().anyMatch(FAILED::contains);
  }

  /**
   * The names of the ports that watch each neighbour of a router, sorted. A leaf sends one next hop
   * for all its hosts, so learned routes can leave by each of these ports. Only ports that have a
   * gateway and learn routes count. A port stays while its session is down, because its gateway
   * needs the flows for the next hop before other hosts use it again.
   */
  public static Map<Address, Set<String>> portsByNeighbour(UUID router, RowSource rows) {
    var options =
        rows.row(LogicalRouter.class, router)
            .flatMap(row -> RoutingOptions.of(row.as(LogicalRouter.class)));
    var ports = new HashMap<Address, Set<String>>();
    for (var uuid : rows.index(LogicalRouterPort.class, "logical_router", router.toString())) {
      var port = rows.row(LogicalRouterPort.class, uuid).orElseThrow().as(LogicalRouterPort.class);
      rows.values(Bfd.class, "logical_port", port.getName())
          .filter(
              session -> session.getStatus().equals("up") || FAILED.contains(session.getStatus()))
          .filter(session -> options.isPresent() && isLearningExit(uuid, port, options.get(), rows))
          .flatMap(session -> AddressText.address(session.getDstIp()).stream())
          .forEach(to -> ports.computeIfAbsent(to, same -> new TreeSet<>()).add(port.getName()));
    }
    return ports;
  }

  private static boolean isLearningExit(
      UUID uuid, LogicalRouterPort port, RoutingOptions options, RowSource rows) {
    return (!port.hasEnabled() || port.getEnabled())
        && options.at(port).learns()
        && GatewayChoice.of(uuid, port, rows).isOfPort();
  }

  /** The next hop of only some networks or of a policy says nothing about the way out. */
  private static boolean leadsOut(String session, RowSource rows) {
    var routes = rows.values(StaticRoute.class, "bfd", session).toList();
    return routes.stream().anyMatch(route -> route.getIpPrefix().endsWith("/0"))
        || (routes.isEmpty()
            && rows.index(LogicalRouterPolicy.class, "bfd_sessions", session).isEmpty());
  }
}
