package io.heddle.northbound.resource.network;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.draft.Dependents;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.rule.Consent;
import io.heddle.northbound.resource.rule.Party;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Port;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.topology.Network;
import io.heddle.northbound.resource.topology.Router;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.NetworkResource;
import io.heddle.v1.NetworkRoute;
import io.heddle.v1.StaticRoute;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The static routes whose next hops are in a network. */
public final class Routes {
  /** The key of external_ids with the next hop as the user wrote it. */
  private static final String VIA = "heddle-via";

  private Routes() {}

  private record OfRouter(List<Stored<StaticRoute>> routes) {}

  /** The routes of all networks of a router. */
  static List<Stored<StaticRoute>> ofRouter(String uuid, Rows rows) {
    return rows.where(StaticRoute.class, "logical_router", uuid).stream()
        .filter(route -> !route.id(VIA).isEmpty())
        .toList();
  }

  static List<Stored<StaticRoute>> stored(String network, Rows rows) {
    return ofRouter(router(network, rows), rows).stream()
        .filter(route -> route.id(Mark.NETWORK).equals(network))
        .toList();
  }

  private static String router(String network, Rows rows) {
    return rows.first(LogicalRouterPort.getDefaultInstance(), Mark.NETWORK, network)
        .row()
        .getLogicalRouter();
  }

  static List<NetworkRoute> read(String network, Rows rows) {
    return stored(network, rows).stream()
        .map(Routes::describe)
        .sorted(Comparator.comparing(NetworkRoute::getTo).thenComparing(NetworkRoute::getVia))
        .toList();
  }

  private static NetworkRoute describe(Stored<StaticRoute> route) {
    return NetworkRoute.newBuilder().setTo(route.row().getIpPrefix()).setVia(route.id(VIA)).build();
  }

  static void write(NetworkResource wanted, Network network, Draft draft) {
    var rows = draft.rows();
    var name = network.name();
    var router = router(name, rows);
    var unused = new ArrayList<Stored<StaticRoute>>();
    Stream.of(router(name, draft.base()), router)
        .distinct()
        .flatMap(uuid -> ofRouter(uuid, rows).stream())
        .filter(route -> route.id(Mark.NETWORK).equals(name))
        .forEach(unused::add);
    var asked =
        wanted.getRoutesCount() == 0 && !draft.rights().exact()
            ? read(name, draft.base())
            : wanted.getRoutesList();
    var routes =
        asked.equals(List.of(NetworkRoute.getDefaultInstance()))
            ? List.<NetworkRoute>of()
            : asked.stream().map(Routes::canonical).distinct().toList();
    for (var route : routes) {
      draft.requireUpgrade();
      var routerName = network.neededRouter();
      var old =
          Stored.first(
              unused.stream()
                  .filter(
                      one ->
                          describe(one).equals(route)
                              && one.row().getLogicalRouter().equals(router))
                  .toList(),
              StaticRoute.getDefaultInstance());
      unused.remove(old);
      draft.save(
          old,
          old.row().toBuilder()
              .setLogicalRouter(router)
              .setIpPrefix(route.getTo())
              .setNexthop(nextHop(route, network, rows).toString())
              .putExternalIds(Mark.NETWORK.key(), name)
              .putExternalIds(VIA, route.getVia()));
      if (!old.exists()) {
        // A route diverts the packets of all networks of the router.
        Consent.checkSwitches(Mark.NETWORK, () -> Router.read(rows, routerName).networks(), draft);
        Consent.checkPorts(List.of(route.getVia()), draft);
      }
    }
    unused.forEach(draft::delete);
  }

  private static NetworkRoute canonical(NetworkRoute route) {
    var via = route.getVia().strip();
    if (route.getTo().isBlank() || via.isEmpty()) {
      throw CommandFailure.invalid(
          "routes: each needs a subnet and a next hop, such as {to: 172.16.0.0/16, via: vpn1}");
    }
    return NetworkRoute.newBuilder()
        .setTo(Addresses.subnet(route.getTo().strip()).toString())
        .setVia(AddressText.canonical(via).orElse(via))
        .build();
  }

  private static Address nextHop(NetworkRoute route, Network network, Rows rows) {
    boolean ipv6 = route.getTo().contains(":");
    var port =
        Optional.of(route.getVia())
            .filter(via -> AddressText.address(via).isEmpty())
            .map(via -> Port.read(rows, via));
    var hop = port.map(own -> own.address(ipv6)).orElseGet(() -> Addresses.parse(route.getVia()));
    if (hop.isIpv6() != ipv6
        || !network.book(rows).fits(hop)
        || port.filter(own -> !own.network().equals(network.name())).isPresent()) {
      throw CommandFailure.refused(
          "the next hop %s of the route to %s is no port or %s address of a VM in network %s"
              .formatted(route.getVia(), route.getTo(), Addresses.version(ipv6), network.name()));
    }
    return hop;
  }

  /** Refuses routes that would hide a subnet of the router, or compete with its uplink. */
  static void check(Router router, Rows rows) {
    var routes =
        rows.cached(
                OfRouter.class, router.uuid(), () -> new OfRouter(ofRouter(router.uuid(), rows)))
            .routes;
    for (var to :
        Addresses.subnets(routes.stream().map(route -> route.row().getIpPrefix()).toList())
            .toList()) {
      for (var port : router.ports()) {
        for (var subnet : Addresses.subnets(port.getNetworksList()).toList()) {
          if (subnet.contains(to)) {
            throw CommandFailure.refused(
                "the route to %s would hide addresses of the router's subnet %s"
                    .formatted(to, subnet));
          } else if (to.length() == 0
              && to.isIpv6() == subnet.isIpv6()
              && !Mark.UPLINK.in(port).isEmpty()) {
            throw CommandFailure.refused(
                "router %s has its default route through uplink %s; remove the route to %s"
                    .formatted(router.name(), router.uplinkName(), to));
          }
        }
      }
    }
  }

  /** Keeps the routes through a port right, after it has changed or has been deleted. */
  public static void follow(String port, String network, Draft draft) {
    draft.later(
        Phase.IMPLIED,
        () -> {
          // Simultaneous additions of ports must not conflict over the routes.
          var rows = draft.rows().unrecorded();
          for (var route : stored(network, rows)) {
            if (route.id(VIA).equals(port)) {
              if (Party.ports(Mark.PORT, port, rows).isEmpty()) {
                Dependents.refuse(
                    "port " + port + " is the next hop of routes",
                    Stream.of(route.row().getIpPrefix()),
                    "remove them from network " + network + " first");
              }
              draft.saveShared(
                  route,
                  route.row().toBuilder()
                      .setNexthop(
                          nextHop(describe(route), Network.read(rows, network), rows).toString()));
            }
          }
        });
  }
}
