package io.heddle.framework.topology;

import com.google.common.collect.ImmutableSet;
import com.google.protobuf.Message;
import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.flow.Family;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.host.Mtu;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.Row;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Queries about routers and their ports, shared by several features. */
public final class Routing {
  private static final int LINK_LOCAL_PREFIX = 64;

  /** Oldest row first: the oldest wins a conflict. */
  public static final Comparator<Row> FIRST = Row.OLDEST_FIRST;

  private Routing() {}

  /** The row that wins a conflict. A single row is not read, so its changes run no query. */
  public static Optional<UUID> oldest(
      Class<? extends Message> type, Collection<UUID> rivals, Reads network) {
    return rivals.size() == 1
        ? Optional.of(rivals.iterator().next())
        : rivals.stream()
            .flatMap(uuid -> network.row(type, uuid).stream())
            .min(FIRST)
            .map(Row::uuid);
  }

  /** The fields of a router that flows need. */
  public record Router(UUID uuid, int datapath, boolean enabled) {}

  /** Name of a router for people. */
  public record RouterName(UUID uuid) implements Query<String> {
    @Override
    public String answer(Reads network) {
      var name = network.get(LogicalRouter.class, uuid).orElseThrow().getName();
      return name.isEmpty() ? uuid.toString() : name;
    }
  }

  public record RouterOf(UUID uuid) implements Query<Router> {
    @Override
    public Router answer(Reads network) {
      var row = network.get(LogicalRouter.class, uuid).orElseThrow();
      return new Router(uuid, row.getTunnelKey(), !row.hasEnabled() || row.getEnabled());
    }
  }

  /**
   * The fields of a router's port that flows need.
   *
   * @param datapath key of the router
   * @param networks the port's addresses with their networks, without IPv6 link-local ones
   * @param linkLocals its IPv6 link-local addresses with their networks: those in its row, and the
   *     one derived from the MAC address (RFC 4291, appendix A)
   * @param routeTable name of the route table for packets that enter here; empty for the main table
   * @param mtu maximum length of packets that leave through the port, in bytes; empty for no limit
   */
  public record RouterPort(
      UUID uuid,
      String name,
      UUID router,
      int datapath,
      int key,
      long mac,
      List<Prefix> networks,
      List<Prefix> linkLocals,
      String peer,
      String routeTable,
      OptionalInt mtu,
      PortAddresses.Known addresses) {}

  /** A router's port, if both the port and its router are enabled. */
  public record RouterPortOf(UUID uuid) implements Query<Optional<RouterPort>> {
    @Override
    public Optional<RouterPort> answer(Reads network) {
      return network
          .get(LogicalRouterPort.class, uuid)
          .filter(row -> !row.hasEnabled() || row.getEnabled())
          .flatMap(
              row -> {
                var router = network.ask(new RouterOf(UUID.fromString(row.getLogicalRouter())));
                return router.enabled() ? Optional.of(port(uuid, row, router)) : Optional.empty();
              });
    }

    private static RouterPort port(UUID uuid, LogicalRouterPort row, Router router) {
      long mac = PortAddresses.macBits(row.getMac());
      var ofMac = new Prefix(Address.linkLocal(mac), LINK_LOCAL_PREFIX);
      var networks = new ArrayList<Prefix>(1);
      var linkLocals = new ArrayList<Prefix>(1);
      for (var text : row.getNetworksList()) {
        var network = Prefix.of(text);
        (isLinkLocal(network) ? linkLocals : networks).add(network);
      }
      linkLocals.add(ofMac);
      var ips = ImmutableSet.<Address>builder();
      networks.forEach(network -> ips.add(network.address()));
      linkLocals.forEach(network -> ips.add(network.address()));
      return new RouterPort(
          uuid,
          row.getName(),
          router.uuid(),
          router.datapath(),
          row.getTunnelKey(),
          mac,
          List.copyOf(networks),
          List.copyOf(linkLocals),
          row.getPeer(),
          row.getOptionsOrDefault("route_table", ""),
          Mtu.within(row.getOptionsOrDefault("gateway_mtu", ""), Mtu.LEAST_IPV4),
          new PortAddresses.Known(mac, ips.build().asList()));
    }

    /**
     * IPv4 link-local networks are treated like all others: a router can have each of them once.
     */
    private static boolean isLinkLocal(Prefix network) {
      return network.address().hasLinkScope();
    }
  }

  public static final Facts<UUID, Optional<RouterPort>> PORTS =
      new Facts<>(Domain.rows(LogicalRouterPort.class), RouterPortOf::new);

  /** Some of the working ports of routers. */
  public static Domain<UUID> ports(Predicate<RouterPort> are) {
    return Domain.of(PORTS, port -> port.filter(are).map(RouterPort::uuid));
  }

  /** A disabled port of an enabled router. */
  public record DisabledPortOf(UUID uuid) implements Query<Optional<RouterPort>> {
    @Override
    public Optional<RouterPort> answer(Reads network) {
      return network
          .get(LogicalRouterPort.class, uuid)
          .filter(row -> row.hasEnabled() && !row.getEnabled())
          .flatMap(
              row ->
                  Optional.of(network.ask(new RouterOf(UUID.fromString(row.getLogicalRouter()))))
                      .filter(Router::enabled)
                      .map(router -> RouterPortOf.port(uuid, row, router)));
    }
  }

  /** The router port with this name, enabled or not. */
  public record RouterPortNamed(String name) implements Query.Inline<Optional<UUID>> {
    @Override
    public Optional<UUID> answer(Reads network) {
      return network.index(LogicalRouterPort.class, "name", name).stream().findFirst();
    }
  }

  /** The configuration of a switch port as one end of a link to a router. */
  public sealed interface Link {
    /** The port is not a link, or is disabled. */
    record None() implements Link {}

    /** The port is not a link, but its addresses include "router". */
    record Misplaced() implements Link {}

    /**
     * The port is a link.
     *
     * @param routerPort name of the other end; empty if not set
     */
    record To(UUID switchPort, String routerPort) implements Link {}

    /** Name of the other end. */
    default Optional<String> end() {
      return this instanceof To to && !to.routerPort().isEmpty()
          ? Optional.of(to.routerPort())
          : Optional.empty();
    }
  }

  public record LinkOf(UUID switchPort) implements Query<Link> {
    /** Shared by most ports. */
    private static final Link NONE = new Link.None();

    @Override
    public Link answer(Reads network) {
      var row = network.get(LogicalSwitchPort.class, switchPort).orElseThrow();
      if (!row.getType().equals("router")) {
        return row.getAddressesList().contains("router") ? new Link.Misplaced() : NONE;
      }
      return !row.hasEnabled() || row.getEnabled()
          ? new Link.To(switchPort, row.getOptionsOrDefault("router-port", ""))
          : NONE;
    }
  }

  /** Enabled switch ports that lead to the router port with this name, normally one. */
  public static final Relation<String, UUID> LEADING_TO =
      new Relation<>(
          "LEADING_TO",
          new Facts<>(Topology.ROUTER_ENDS, LinkOf::new),
          (Link link) ->
              link instanceof Link.To to && to.end().isPresent()
                  ? List.of(new Pair<>(to.routerPort(), to.switchPort()))
                  : List.of());

  /** The switch port at the other end of a router port's link; the oldest if there are several. */
  public record Attachment(String routerPort) implements Query.Inline<Optional<UUID>> {
    @Override
    public Optional<UUID> answer(Reads network) {
      return oldest(LogicalSwitchPort.class, network.related(LEADING_TO, routerPort), network);
    }
  }

  /** The fields of a router port's {@link Attachment}. */
  public static Optional<Topology.Port> attached(String routerPort, Reads network) {
    return network.ask(new Attachment(routerPort)).flatMap(at -> network.ask(new PortOf(at)));
  }

  /** The switch that a router's port leads to. */
  public static Optional<UUID> switchBehind(UUID routerPort, Reads network) {
    return network
        .ask(
            new Attachment(
                network.get(LogicalRouterPort.class, routerPort).orElseThrow().getName()))
        .map(at -> network.ask(new PortOf(at)).orElseThrow().logicalSwitch());
  }

  /** The working router port that a switch port leads to. */
  public record RouterPortBehind(UUID switchPort) implements Query<Optional<RouterPort>> {
    @Override
    public Optional<RouterPort> answer(Reads network) {
      return network
          .ask(new LinkOf(switchPort))
          .end()
          .filter(name -> network.ask(new Attachment(name)).equals(Optional.of(switchPort)))
          .flatMap(name -> network.ask(new RouterPortNamed(name)))
          .flatMap(uuid -> network.ask(new RouterPortOf(uuid)))
          .filter(port -> port.peer().isEmpty());
    }
  }

  /**
   * The working port at the other end of a link between two routers, whose ports must name each
   * other.
   */
  public record PeerOf(UUID routerPort) implements Query.Inline<Optional<RouterPort>> {
    @Override
    public Optional<RouterPort> answer(Reads network) {
      return network
          .ask(new RouterPortOf(routerPort))
          .filter(port -> !port.peer().isEmpty())
          .flatMap(
              port ->
                  network
                      .ask(new RouterPortNamed(port.peer()))
                      .flatMap(uuid -> network.ask(new RouterPortOf(uuid)))
                      .filter(peer -> peer.peer().equals(port.name()))
                      .filter(peer -> !peer.uuid().equals(routerPort)));
    }
  }

  /**
   * The number of a router's route table in registers: the least key of the ports that use the
   * table, or 0 for the main table. A table without a number is unused.
   */
  public record TableNumber(RouteTable table) implements Query.Inline<Optional<Integer>> {
    @Override
    public Optional<Integer> answer(Reads network) {
      return table.name().isEmpty()
          ? Optional.of(0)
          : network.related(TABLE_USERS, table).stream().min(Comparator.naturalOrder());
    }
  }

  /** One of a router's own addresses. */
  public record RouterAddress(UUID router, Address ip) {}

  /** A network in which a router has a port. */
  public record RouterNetwork(UUID router, Address ip, int length) {}

  /** Prefix lengths of a router's networks for one IP version. */
  private record Lengths(UUID router, Family family) {}

  /** Working ports with an address, normally one. */
  public static final Relation<RouterAddress, UUID> ROUTER_ADDRESSES =
      ofRouterPorts(
          "ROUTER_ADDRESSES",
          port ->
              port.networks().stream()
                  .map(
                      n -> new Pair<>(new RouterAddress(port.router(), n.address()), port.uuid())));

  /** Working ports in a network, normally one. */
  public static final Relation<RouterNetwork, UUID> ROUTER_NETWORKS =
      ofRouterPorts(
          "ROUTER_NETWORKS",
          port -> port.networks().stream().map(n -> new Pair<>(network(port, n), port.uuid())));

  private static final Relation<Lengths, Integer> PREFIX_LENGTHS =
      ofRouterPorts(
          "PREFIX_LENGTHS",
          port ->
              port.networks().stream()
                  .map(
                      n ->
                          new Pair<>(
                              new Lengths(port.router(), Family.of(n.address())), n.length())));

  public static RouterNetwork network(RouterPort port, Prefix prefix) {
    return new RouterNetwork(port.router(), prefix.network(), prefix.length());
  }

  private static <K, V> Relation<K, V> ofRouterPorts(
      String name, Function<RouterPort, Stream<Pair<K, V>>> pairs) {
    return new Relation<>(
        name,
        PORTS,
        (Optional<RouterPort> port) -> port.map(pairs).map(Stream::toList).orElse(List.of()));
  }

  /** Returns the oldest of several ports that conflict, and reports a problem for the others. */
  public static <K> RouterPort owner(
      Reads network, Relation<K, UUID> relation, K key, Conflicts out) {
    var ports = network.related(relation, key);
    var first = oldest(LogicalRouterPort.class, ports, network).orElseThrow();
    var owner = network.ask(new RouterPortOf(first)).orElseThrow();
    for (var uuid : ports) {
      if (!uuid.equals(first)
          && !(isBorrowed(key, uuid, network) || isBorrowed(key, first, network))
          && !(key instanceof RouterNetwork && together(uuid, first, network))) {
        var name = network.ask(new RouterPortOf(uuid)).orElseThrow().name();
        out.problem(
            "LogicalRouterPort",
            name,
            "has the same network or address as port " + owner.name() + "; set another");
      }
    }
    return owner;
  }

  /**
   * Whether a link to another router has a single address without a network, which it may share
   * with another port. Incus connects its networks in this way.
   */
  private static boolean isBorrowed(Object key, UUID uuid, Reads network) {
    var port = network.ask(new RouterPortOf(uuid)).orElseThrow();
    return !port.peer().isEmpty()
        && port.networks().stream()
            .filter(own -> own.hostBits() == 0)
            .anyMatch(
                own ->
                    key.equals(network(port, own))
                        || key.equals(new RouterAddress(port.router(), own.address())));
  }

  /** Several ports may lead into one network, for instance as gateways on different hosts. */
  private static boolean together(UUID port, UUID other, Reads network) {
    var behind = switchBehind(port, network);
    return behind.isPresent() && behind.equals(switchBehind(other, network));
  }

  /** Whether an address is one of the router's own. */
  public record OwnAddress(UUID router, Address ip) implements Query.Inline<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return !network.related(ROUTER_ADDRESSES, new RouterAddress(router, ip)).isEmpty();
    }
  }

  /** The port whose network contains an address; the longest prefix wins. */
  public record PortTowards(UUID router, Address ip) implements Query<Optional<UUID>> {
    @Override
    public Optional<UUID> answer(Reads network) {
      var lengths =
          new ArrayList<>(network.related(PREFIX_LENGTHS, new Lengths(router, Family.of(ip))));
      lengths.sort(Comparator.reverseOrder());
      for (int length : lengths) {
        var key = new RouterNetwork(router, ip.network(length), length);
        if (!network.related(ROUTER_NETWORKS, key).isEmpty()) {
          return Optional.of(owner(network, ROUTER_NETWORKS, key, Conflicts.IGNORED).uuid());
        }
      }
      return Optional.empty();
    }
  }

  /** A route table of a router; the main table has no name. */
  public record RouteTable(UUID router, String name) {}

  private static final Relation<RouteTable, Integer> TABLE_USERS =
      ofRouterPorts(
          "TABLE_USERS",
          port ->
              port.routeTable().isEmpty()
                  ? Stream.empty()
                  : Stream.of(
                      new Pair<>(new RouteTable(port.router(), port.routeTable()), port.key())));

  static final List<Relation<?, ?>> RELATIONS =
      List.of(LEADING_TO, TABLE_USERS, ROUTER_ADDRESSES, ROUTER_NETWORKS, PREFIX_LENGTHS);
}
