package io.heddle.feature.neighbour;

import io.heddle.feature.neighbour.Links.Link;
import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.model.net.AddressText;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.StaticRoute;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Next hops of routes with symmetric replies, whose MAC addresses routers have to know before they
 * send a packet there. Connections remember only the MAC address that they came from.
 */
public final class MonitoredNextHops {
  /** The option of NB_Global that enables this. */
  public static final String OPTION = "ecmp_nexthop_monitor_enable";

  private MonitoredNextHops() {}

  /** Passes on each next hop with its router. */
  static void forEach(Snapshot snapshot, Links links, BiConsumer<UUID, Neighbour> each) {
    if (snapshot.rows(NbGlobal.class).values().stream()
        .noneMatch(row -> isTrue(row.as(NbGlobal.class).getOptionsOrDefault(OPTION, "")))) {
      return;
    }
    for (var row : snapshot.rows(StaticRoute.class).values()) {
      var route = row.as(StaticRoute.class);
      if (isTrue(route.getOptionsOrDefault("ecmp_symmetric_reply", ""))) {
        exits(route, snapshot, links)
            .forEach(
                link -> each.accept(link.router(), Neighbour.of(link.name(), route.getNexthop())));
      }
    }
  }

  private static List<Link> exits(StaticRoute route, Snapshot snapshot, Links links) {
    return AddressText.ip(route.getNexthop()).stream()
        .flatMap(
            ip ->
                links(route, snapshot, links)
                    .filter(
                        link ->
                            route.getOutputPort().isEmpty()
                                ? link.networks().stream().anyMatch(own -> own.contains(ip))
                                : link.name().equals(route.getOutputPort())))
        .toList();
  }

  private static Stream<Link> links(StaticRoute route, Snapshot snapshot, Links links) {
    return snapshot
        .values(LogicalRouterPort.class, "logical_router", route.getLogicalRouter())
        .flatMap(port -> links.named(snapshot, port.getName()).stream());
  }

  private static boolean isTrue(String value) {
    return value.equalsIgnoreCase("true");
  }
}
