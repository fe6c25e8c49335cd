package io.heddle.feature.l3;

import inet.ipaddr.IPAddressString;
import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.flow.Family;
import io.heddle.framework.pipeline.MixedHops;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.DisabledPortOf;
import io.heddle.framework.topology.Routing.PortTowards;
import io.heddle.framework.topology.Routing.RouteTable;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortNamed;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.v1.StaticRoute;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Queries about static routes, shared by several features. */
public final class Routes {
  private Routes() {}

  /** The packets that a route applies to. Routes with the same key share these packets. */
  public record Key(RouteTable table, boolean bySource, Address network, int length) {
    /** The key of routes that discard packets, but have an invalid prefix. */
    private static Key unknown(RouteTable table) {
      return new Key(table, false, Address.ip(new byte[Integer.BYTES]), -1);
    }

    public boolean isUnknown() {
      return length < 0;
    }
  }

  /** What happens to a route's packets. */
  public sealed interface Hop {
    /**
     * They leave through a port.
     *
     * @param key the route's key, or that of one of a policy's next hops
     * @param nexthop address of another router; empty if packets go directly to their destination
     * @param disabled whether the port is disabled
     */
    record Out(int key, RouterPort port, Optional<Address> nexthop, boolean disabled)
        implements Hop {
      /** Empty if the port is not one of the router's. */
      static Optional<Out> by(
          UUID port, UUID router, int key, Optional<Address> nexthop, Reads network) {
        return network
            .ask(new RouterPortOf(port))
            .map(to -> new Out(key, to, nexthop, false))
            .or(
                () ->
                    network
                        .ask(new DisabledPortOf(port))
                        .map(to -> new Out(key, to, nexthop, true)))
            .filter(out -> out.port().router().equals(router));
      }

      /**
       * Whether the packets are dropped, unless a policy reroutes them: the port is disabled, or
       * the next hop is the port itself.
       */
      boolean deadEnd() {
        return disabled
            || port.addresses().ips().stream().anyMatch(own -> nexthop.equals(Optional.of(own)));
      }

      /** The next hop of packets of one version, if it is an IPv6 address. */
      Optional<HopIpv6> ipv6(Family packets) {
        return nexthop
            .filter(ip -> ip.isIpv6() && !deadEnd())
            .map(ip -> new HopIpv6(port.uuid(), ip, packets));
      }

      /** The next hop in its switch, if its version is not that of the packets. */
      Stream<Pair<MixedHops.Place, Address>> mixed(Family packets, Reads network) {
        return nexthop.filter(ip -> Family.of(ip) != packets && !deadEnd()).stream()
            .flatMap(
                ip ->
                    Routing.switchBehind(port.uuid(), network).stream()
                        .flatMap(in -> MixedHops.pairs(in, ip)));
      }
    }

    /** They are dropped. */
    record Discard() implements Hop {}

    /** Other routes apply, because the next hop is down. */
    record Down() implements Hop {}

    /** The route is invalid. */
    record Nowhere(String why) implements Hop {}
  }

  /** All routes for the same packets. */
  public static final Relation<Key, UUID> ROUTES = byKey("ROUTES", Domain.rows(StaticRoute.class));

  private static final Domain<UUID> WITH_IPV6 =
      Domain.rows(
          StaticRoute.class,
          row -> row.getNexthop().contains(":") || row.getIpPrefix().contains(":"));

  static Relation<Key, UUID> byKey(String name, Domain<UUID> routes) {
    return new Relation<>(
        name,
        routes,
        (uuid, network) ->
            keys(network.get(StaticRoute.class, uuid).orElseThrow())
                .map(key -> new Pair<>(key, uuid))
                .toList());
  }

  private static Stream<Key> keys(StaticRoute row) {
    return Stream.concat(
        Stream.of(key(row)), SharedRows.routers(row).stream().map(router -> key(row, router)));
  }

  /** The packets that a row is about in its first router. */
  public static Key key(StaticRoute row) {
    return key(row, UUID.fromString(row.getLogicalRouter()));
  }

  private static Key key(StaticRoute row, UUID router) {
    var table = new RouteTable(router, row.getRouteTable());
    return Prefix.parse(row.getIpPrefix())
        .map(prefix -> key(row, table, prefix))
        .orElseGet(() -> Key.unknown(table));
  }

  private static Key key(StaticRoute row, RouteTable table, Prefix prefix) {
    var ip = prefix.address().network(prefix.length());
    return new Key(table, row.getPolicy().equals("src-ip"), ip, prefix.length());
  }

  /**
   * Returns whether a route displaces the others of its {@link Key}: ovn-ic has learned it for a
   * network that a router of another zone is in. A watched route never does.
   */
  private static boolean isConnected(UUID route, Reads network) {
    var row = network.get(StaticRoute.class, route).orElseThrow();
    return row.getOptionsOrDefault("origin", "").equals("connected")
        && !row.hasBfd()
        && network.ask(new HopOf(route)) instanceof Hop.Out;
  }

  /** Returns a router's routes without those that are displaced, sorted. */
  public static List<UUID> of(UUID router, Reads network) {
    return Stream.concat(
            network.index(StaticRoute.class, "logical_router", router.toString()).stream(),
            SharedRows.routes(router, network).stream())
        .collect(
            Collectors.groupingBy(
                uuid -> key(network.get(StaticRoute.class, uuid).orElseThrow(), router)))
        .values()
        .stream()
        .flatMap(routes -> preferred(routes, network).stream())
        .sorted()
        .toList();
  }

  /** Returns the routes of one {@link Key} without those that are displaced. */
  static Collection<UUID> preferred(Collection<UUID> routes, Reads network) {
    if (routes.size() < 2) {
      return routes;
    }
    var connected = routes.stream().filter(route -> isConnected(route, network)).toList();
    return connected.isEmpty() ? routes : connected;
  }

  public record HopOf(UUID route) implements Query<Hop> {
    @Override
    public Hop answer(Reads network) {
      var row = network.get(StaticRoute.class, route).orElseThrow();
      if (row.getNexthop().equals("discard")) {
        return new Hop.Discard();
      }
      var nexthop =
          Optional.of(row.getNexthop())
              .filter(text -> !text.isEmpty())
              .map(text -> Address.ip(new IPAddressString(text).getAddress().getBytes()));
      var hop =
          row.getOutputPort().isEmpty()
              ? towards(row, nexthop, network)
              : by(row, nexthop, network);
      return hop instanceof Hop.Out && down(row, nexthop, network) ? new Hop.Down() : hop;
    }

    private static boolean down(StaticRoute row, Optional<Address> nexthop, Reads network) {
      return Optional.of(row.getBfd())
          .filter(session -> !session.isEmpty())
          .map(session -> network.ask(new SessionState(UUID.fromString(session))))
          .filter(said -> nexthop.equals(Optional.of(said.peer())) && !said.up())
          .isPresent();
    }

    private Hop towards(StaticRoute row, Optional<Address> nexthop, Reads network) {
      if (nexthop.isEmpty()) {
        return new Hop.Nowhere(
            "it has neither a next hop nor an output port; set nexthop or output_port");
      }
      var router = UUID.fromString(row.getLogicalRouter());
      return portTowards(router, nexthop.get(), network)
          .<Hop>flatMap(port -> Hop.Out.by(port, router, row.getRouteKey(), nexthop, network))
          .orElseGet(
              () ->
                  new Hop.Nowhere(
                      nexthop.get().isIpv6LinkLocal()
                          ? "next hop " + row.getNexthop() + " is link-local; set output_port"
                          : "next hop "
                              + row.getNexthop()
                              + " is in no network of the router; set an address in one of them, or output_port"));
    }

    private Hop by(StaticRoute row, Optional<Address> nexthop, Reads network) {
      var router = UUID.fromString(row.getLogicalRouter());
      return network
          .ask(new RouterPortNamed(row.getOutputPort()))
          .<Hop>flatMap(port -> Hop.Out.by(port, router, row.getRouteKey(), nexthop, network))
          .orElseGet(
              () ->
                  new Hop.Nowhere(
                      "the router has no working port "
                          + row.getOutputPort()
                          + "; create or enable it"));
    }
  }

  /** The port whose network contains a next hop; a disabled one only if there is no other. */
  public static Optional<UUID> portTowards(UUID router, Address nexthop, Reads network) {
    return network
        .ask(new PortTowards(router, nexthop))
        .or(() -> DisabledPorts.towards(router, nexthop, network))
        .or(
            () ->
                nexthop.isIpv6LinkLocal()
                    ? LinkLocalHops.port(router, nexthop, network)
                    : Optional.empty());
  }

  /** An IPv6 next hop of a router's port, for packets of one version. */
  public record HopIpv6(UUID routerPort, Address nexthop, Family packets) {}

  /** Keys of the routes with this next hop. */
  public static final Relation<HopIpv6, Integer> HOPS_IPV6 =
      new Relation<>(
          "HOPS_IPV6",
          WITH_IPV6,
          (uuid, network) ->
              network.ask(new HopOf(uuid)) instanceof Hop.Out out
                  ? out.ipv6(family(uuid, network)).map(to -> new Pair<>(to, out.key())).stream()
                      .toList()
                  : List.of());

  static final Relation<MixedHops.Place, Address> MIXED =
      MixedHops.ALL.part(
          new Relation<>(
              "MIXED_ROUTES",
              WITH_IPV6,
              (uuid, network) ->
                  network.ask(new HopOf(uuid)) instanceof Hop.Out out
                      ? out.mixed(family(uuid, network), network).toList()
                      : List.of()));

  /** The version of a route's packets. */
  private static Family family(UUID route, Reads network) {
    return Family.of(key(network.get(StaticRoute.class, route).orElseThrow()).network());
  }

  /** Label of a route for people, such as "r1 10.0.0.0/8 via 10.1.1.1". */
  public static String label(UUID route, Reads network) {
    var row = network.get(StaticRoute.class, route).orElseThrow();
    var text = new StringBuilder();
    text.append(network.ask(new Routing.RouterName(UUID.fromString(row.getLogicalRouter()))));
    text.append(row.getPolicy().equals("src-ip") ? " from " : " ").append(row.getIpPrefix());
    append(" via ", row.getNexthop(), text);
    append(" by ", row.getOutputPort(), text);
    append(" in table ", row.getRouteTable(), text);
    return text.toString();
  }

  private static void append(String before, String value, StringBuilder text) {
    if (!value.isEmpty()) {
      text.append(before).append(value);
    }
  }

  static final List<Relation<?, ?>> RELATIONS =
      Relation.all(DisabledPorts.RELATIONS, List.of(ROUTES, HOPS_IPV6));
}
