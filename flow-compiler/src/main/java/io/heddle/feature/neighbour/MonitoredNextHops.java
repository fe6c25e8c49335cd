package io.heddle.feature.neighbour;

import io.heddle.engine.Domain;
import io.heddle.engine.LiveQuery;
import io.heddle.feature.neighbour.Links.Link;
import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.model.net.AddressText;
import io.heddle.model.schema.AllRows;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.StaticRoute;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Next hops of routes with symmetric replies, whose MAC addresses routers have to know before they
 * send a packet there. Connections remember only the MAC address that they came from.
 */
public final class MonitoredNextHops {
  /** The option of NB_Global that enables this. */
  public static final String OPTION = "ecmp_nexthop_monitor_enable";

  private MonitoredNextHops() {}

  /** The next hops of each such route, with their routers. */
  static LiveQuery<UUID, Map<Neighbour, UUID>> query() {
    return new LiveQuery<>(
        "next hops of ECMP routes",
        Domain.rows(
            StaticRoute.class,
            route -> isTrue(route.getOptionsOrDefault("ecmp_symmetric_reply", ""))),
        (uuid, rows) ->
            rows.get(StaticRoute.class, uuid)
                .filter(route -> rows.shared(MonitoredNextHops::isEnabled))
                .map(route -> of(route, rows)));
  }

  private static boolean isEnabled(AllRows rows) {
    return rows.values(NbGlobal.class).anyMatch(row -> isTrue(row.getOptionsOrDefault(OPTION, "")));
  }

  private static Map<Neighbour, UUID> of(StaticRoute route, AllRows rows) {
    return exits(route, rows).stream()
        .collect(
            Collectors.toMap(link -> Neighbour.of(link.name(), route.getNexthop()), Link::router));
  }

  private static List<Link> exits(StaticRoute route, AllRows snapshot) {
    return AddressText.address(route.getNexthop()).stream()
        .flatMap(
            ip ->
                links(route, snapshot)
                    .filter(
                        link ->
                            route.getOutputPort().isEmpty()
                                ? link.networks().stream().anyMatch(own -> own.contains(ip))
                                : link.name().equals(route.getOutputPort())))
        .toList();
  }

  private static Stream<Link> links(StaticRoute route, AllRows snapshot) {
    return snapshot
        .values(LogicalRouterPort.class, "logical_router", route.getLogicalRouter())
        .flatMap(port -> Links.named(snapshot, port.getName()).stream());
  }

  private static boolean isTrue(String value) {
    return value.equalsIgnoreCase("true");
  }
}
