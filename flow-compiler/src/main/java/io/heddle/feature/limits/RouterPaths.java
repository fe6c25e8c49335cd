package io.heddle.feature.limits;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.limits.LongestPath.Path;
import io.heddle.framework.pipeline.Bounds;
import io.heddle.framework.topology.ConnectedDatapaths;
import io.heddle.framework.topology.Nodes;
import io.heddle.framework.topology.Nodes.Node;
import io.heddle.framework.topology.Nodes.RouterNode;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Segments;
import io.heddle.framework.topology.Segments.CarryingPorts;
import io.heddle.framework.topology.Segments.PeerOf;
import io.heddle.framework.topology.Topology.AnyLacks;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.model.net.DatapathCapability;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * Limits how many routers one packet may pass, and finds paths that exceed the limits. A link
 * between two switches costs a packet as much as a router.
 */
public final class RouterPaths {
  /** Routers and links that one packet may pass: one more would exceed {@link Bounds#DEPTH}. */
  public static final int STEPS = Bounds.DEPTH - 1;

  /**
   * Router ports with {@code gateway_mtu} that one packet may pass in the Linux kernel's datapath.
   * Two levels of {@link Bounds#NESTING} remain for the tunnel's length check and for the meter of
   * the answer.
   */
  public static final int CHECKS = Bounds.NESTING - 2;

  /** Routers with those of their ports that have an MTU of their own. */
  private static final Relation<Node, UUID> CHECKING =
      Relation.toSubjects(
          "CHECKING",
          Routing.ports(port -> port.mtu().isPresent()),
          (uuid, network) ->
              network
                  .ask(new RouterPortOf(uuid))
                  .map(port -> network.ask(new RouterNode(port.router())))
                  .stream());

  /** These routers, by the first of the nodes that they are connected with. */
  private static final Relation<Node, Node> CHECKING_IN =
      new Relation<>("CHECKING_IN", Domain.keys(CHECKING), RouterPaths::inPart);

  /**
   * The nodes that lead a path from one step to the next, by the first connected node: switches
   * with several routers or a link, and routers with a peer. An ordinary tenant adds none, so it
   * causes no search.
   */
  private static final Relation<Node, Node> JUNCTIONS = Relation.union("JUNCTIONS");

  /** The first routers of the networks with such nodes. No path in another network is long. */
  static final Domain<UUID> FIRST_ROUTERS =
      Domain.pairs(
          JUNCTIONS, (first, node) -> Optional.of(first.uuid()).filter(any -> !first.isSwitch()));

  static final List<Relation<?, ?>> RELATIONS =
      List.of(
          CHECKING,
          CHECKING_IN,
          JUNCTIONS.part(
              new Relation<>(
                  "SHARED_SWITCHES",
                  Nodes.SHARED_SWITCHES,
                  (uuid, network) -> {
                    var node = network.ask(new Nodes.SwitchNode(uuid));
                    return network.related(Nodes.SWITCH_LINKS, node).size() > 1
                        ? inPart(node, network)
                        : List.of();
                  })),
          JUNCTIONS.part(
              new Relation<>(
                  "SWITCHES_WITH_LINKS",
                  Domain.keys(Segments.LINKS_OF),
                  (uuid, network) -> inPart(network.ask(new Nodes.SwitchNode(uuid)), network))),
          JUNCTIONS.part(
              new Relation<>(
                  "ROUTERS_WITH_PEERS", Domain.keys(Nodes.ROUTER_LINKS), RouterPaths::inPart)));

  private RouterPaths() {}

  /**
   * A path that is too long.
   *
   * @param steps counted routers and links on it, at most
   * @param from the first of them: a router, or an end of a link
   * @param to the last of them
   */
  public record TooLong(int steps, UUID from, UUID to) {}

  /** The path to report. Only the oldest of connected routers has it, so it is reported once. */
  public record TooLongAtRouter(UUID router) implements Query<Optional<TooLong>> {
    @Override
    public Optional<TooLong> answer(Reads network) {
      return tooLongAt(network.ask(new RouterNode(router)), TooLongFrom::new, network);
    }
  }

  /** The same for paths with more length checks than the Linux kernel allows. */
  public record TooManyChecksAt(UUID router) implements Query<Optional<TooLong>> {
    @Override
    public Optional<TooLong> answer(Reads network) {
      // Only the kernel's datapath lacks this capability.
      return network.ask(new AnyLacks(DatapathCapability.ND_EXT))
          ? tooLongAt(network.ask(new RouterNode(router)), TooManyChecksFrom::new, network)
          : Optional.empty();
    }
  }

  /** The same for the oldest of linked switches without a router. */
  public record TooLongAtSwitch(UUID logicalSwitch) implements Query<Optional<TooLong>> {
    @Override
    public Optional<TooLong> answer(Reads network) {
      var node = network.ask(new Nodes.SwitchNode(logicalSwitch));
      return tooLongAt(node, TooLongFrom::new, network);
    }
  }

  private static Optional<TooLong> tooLongAt(
      Node node, Function<Node, Query<Optional<Path>>> search, Reads network) {
    return network.part(ConnectedDatapaths.CONNECTED, node).equals(node)
        ? network
            .ask(search.apply(node))
            .map(path -> new TooLong(path.steps(), path.from().uuid(), path.to().uuid()))
        : Optional.empty();
  }

  private static List<Pair<Node, Node>> inPart(Node node, Reads network) {
    return List.of(new Pair<>(network.part(ConnectedDatapaths.CONNECTED, node), node));
  }

  /** An upper bound on the routers and links of a path. */
  private static int mostSteps(Node first, Reads network) {
    return network.related(JUNCTIONS, first).size() + 1;
  }

  private record TooManyChecksFrom(Node first) implements Query<Optional<Path>> {
    @Override
    public Optional<Path> answer(Reads network) {
      // A packet passes at most two ports of a router.
      if (2 * mostSteps(first, network) <= CHECKS) {
        return Optional.empty();
      }
      var checks = new HashMap<Node, Integer>();
      for (var router : network.related(CHECKING_IN, first)) {
        checks.put(router, Math.min(2, network.related(CHECKING, router).size()));
      }
      ToIntFunction<Node> weights = node -> checks.getOrDefault(node, 0);
      return checks.values().stream().mapToInt(n -> n).sum() <= CHECKS
          ? Optional.empty()
          : Optional.of(LongestPath.in(network.ask(new Graph(first)), first, weights))
              .filter(path -> path.steps() > CHECKS);
    }
  }

  private record TooLongFrom(Node first) implements Query<Optional<Path>> {
    @Override
    public Optional<Path> answer(Reads network) {
      return mostSteps(first, network) <= STEPS
          ? Optional.empty()
          : Optional.of(LongestPath.in(network.ask(new Graph(first)), first))
              .filter(path -> path.steps() > STEPS);
    }
  }

  /** Connected routers, links and switches with their neighbours, without dead-end switches. */
  private record Graph(Node first) implements Query<Map<Node, Set<Node>>> {
    @Override
    public Map<Node, Set<Node>> answer(Reads network) {
      var graph = new HashMap<Node, Set<Node>>();
      for (var node : network.members(ConnectedDatapaths.CONNECTED, first)) {
        var next = new HashSet<Node>();
        if (node.isSwitch()) {
          next.addAll(network.related(Nodes.SWITCH_LINKS, node));
          network.ask(new CarryingPorts(node.uuid())).forEach(p -> next.add(link(p, network)));
        } else {
          next.addAll(network.related(Nodes.ROUTER_LINKS, node));
        }
        if (!node.isSwitch() || next.size() > 1 || node.equals(first)) {
          next.forEach(one -> join(graph, node, one));
        }
      }
      return graph;
    }

    /** A link is a node of its own, identified by the smaller UUID of its ends. */
    private static Node link(Port end, Reads network) {
      var other = network.ask(new PeerOf(end.uuid())).orElseThrow().uuid();
      return new Node(false, 0, end.uuid().compareTo(other) < 0 ? end.uuid() : other);
    }

    private static void join(Map<Node, Set<Node>> graph, Node one, Node other) {
      graph.computeIfAbsent(one, n -> new HashSet<>()).add(other);
      graph.computeIfAbsent(other, n -> new HashSet<>()).add(one);
    }
  }
}
