package io.heddle.framework.topology;

import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.topology.Routing.PeerOf;
import io.heddle.framework.topology.Routing.RouterPortBehind;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/** Switches and routers as nodes of a graph, and the links between them through routers. */
public final class Nodes {
  private Nodes() {}

  /** A switch or router. Routers come first, then older nodes. */
  public record Node(boolean isSwitch, long created, UUID uuid) implements Comparable<Node> {
    private static final Comparator<Node> ORDER =
        Comparator.comparing(Node::isSwitch)
            .thenComparingLong(Node::created)
            .thenComparing(Node::uuid);

    @Override
    public int compareTo(Node other) {
      return ORDER.compare(this, other);
    }
  }

  public record SwitchNode(UUID logicalSwitch) implements Query<Node> {
    @Override
    public Node answer(Reads network) {
      var row = network.row(LogicalSwitch.class, logicalSwitch).orElseThrow();
      return new Node(true, row.created(), logicalSwitch);
    }
  }

  public record RouterNode(UUID router) implements Query<Node> {
    @Override
    public Node answer(Reads network) {
      var row = network.row(LogicalRouter.class, router).orElseThrow();
      return new Node(false, row.created(), router);
    }
  }

  /**
   * Whether packets pass a router's port only on certain chassis: the gateways that rows name, and
   * the hosts that translate or balance there. Other chassis need only one side of the port. That
   * does not hold for routers that forward multicast, which they do on the sender's chassis, nor
   * for a port with the MAC address of another one, whose packets no flow sends to a gateway.
   */
  public record AtGateway(UUID switchPort) implements Query.Inline<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network.ask(new LinkAt(switchPort)).filter(Link::atGateway).isPresent();
    }

    private static boolean holds(Topology.Port at, Routing.RouterPort port, Reads network) {
      return hasGateway(port.uuid(), network)
          && !relays(port.router(), network)
          && Addressing.owns(at, port.mac(), network);
    }

    private static boolean hasGateway(UUID port, Reads network) {
      var row = network.get(LogicalRouterPort.class, port).orElseThrow();
      return GatewayChoice.namesGateways(port, row, network);
    }

    private static boolean relays(UUID router, Reads network) {
      var row = network.get(LogicalRouter.class, router).orElseThrow();
      return row.getOptionsOrDefault("mcast_relay", "").equalsIgnoreCase("true");
    }
  }

  /** A working link between a switch and a router. */
  private record Link(UUID switchPort, Node logicalSwitch, Node router, boolean atGateway) {}

  private record LinkAt(UUID switchPort) implements Query<Optional<Link>> {
    @Override
    public Optional<Link> answer(Reads network) {
      var at = network.ask(new Topology.PortOf(switchPort)).orElseThrow();
      return network
          .ask(new RouterPortBehind(switchPort))
          .map(
              behind ->
                  new Link(
                      switchPort,
                      network.ask(new SwitchNode(at.logicalSwitch())),
                      network.ask(new RouterNode(behind.router())),
                      AtGateway.holds(at, behind, network)));
    }
  }

  private static final Facts<UUID, Optional<Link>> LINKS =
      new Facts<>(Topology.ROUTER_ENDS, LinkAt::new);

  public static final Relation<Node, Node> SWITCH_LINKS =
      ofLinks("SWITCH_LINKS", link -> List.of(new Pair<>(link.logicalSwitch(), link.router())));

  /** Those that packets cross on any chassis. */
  static final Relation<Node, Node> DISTRIBUTED_LINKS =
      ofLinks(
          "DISTRIBUTED_LINKS",
          link ->
              link.atGateway()
                  ? List.of()
                  : List.of(new Pair<>(link.logicalSwitch(), link.router())));

  public static final Relation<Node, Node> ROUTER_LINKS =
      new Relation<>(
          "ROUTER_LINKS", Routing.ports(port -> !port.peer().isEmpty()), Nodes::routerLinks);

  private static <K, V> Relation<K, V> ofLinks(
      String name, Function<Link, List<Pair<K, V>>> pairs) {
    return new Relation<>(name, LINKS, (Optional<Link> link) -> link.map(pairs).orElse(List.of()));
  }

  private static Collection<Pair<Node, Node>> routerLinks(UUID port, Reads network) {
    return network
        .ask(new PeerOf(port))
        .map(
            peer -> {
              var own = network.ask(new RouterPortOf(port)).orElseThrow().router();
              return new Pair<>(
                  network.ask(new RouterNode(own)), network.ask(new RouterNode(peer.router())));
            })
        .stream()
        .toList();
  }

  /** The switch ports that lead to each router. */
  public static final Relation<UUID, UUID> SWITCH_PORTS_OF =
      ofLinks(
          "SWITCH_PORTS_OF", link -> List.of(new Pair<>(link.router().uuid(), link.switchPort())));

  /** Ports of each switch that lead to routers. */
  public static final Relation<UUID, UUID> ROUTER_PORTS_OF =
      ofLinks(
          "ROUTER_PORTS_OF",
          link -> List.of(new Pair<>(link.logicalSwitch().uuid(), link.switchPort())));

  /** Their number, counted up to two, so that further routers concern no reader. */
  static final Relation<UUID, Integer> ROUTER_COUNT =
      new Relation<>(
          "ROUTER_COUNT",
          Domain.keys(ROUTER_PORTS_OF),
          (uuid, network) ->
              List.of(
                  new Pair<>(uuid, Math.min(2, network.related(ROUTER_PORTS_OF, uuid).size()))));

  /** Switches with several ports that lead to routers. */
  public static final Domain<UUID> SHARED_SWITCHES =
      Domain.pairs(ROUTER_COUNT, (uuid, count) -> Optional.of(uuid).filter(any -> count > 1));

  static final List<Relation<?, ?>> RELATIONS =
      List.of(SWITCH_LINKS, DISTRIBUTED_LINKS, ROUTER_LINKS, ROUTER_PORTS_OF, ROUTER_COUNT);

  /** The working router ports that a switch is connected to. */
  public static Stream<Routing.RouterPort> routerPorts(UUID logicalSwitch, Reads network) {
    return network.related(ROUTER_PORTS_OF, logicalSwitch).stream()
        .flatMap(end -> network.ask(new Routing.RouterPortBehind(end)).stream());
  }
}
