package io.heddle.framework.topology;

import io.heddle.engine.Facts;
import io.heddle.engine.Partition;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.topology.Addressing.Claim;
import io.heddle.framework.topology.Nodes.Node;
import io.heddle.framework.topology.Nodes.SwitchNode;
import io.heddle.framework.topology.Routing.RouterPortBehind;
import io.heddle.framework.topology.Topology.Behind;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.links.SpanningTree;
import io.heddle.framework.topology.links.SpanningTree.Branch;
import io.heddle.model.net.SwitchPeer;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Queries about segments, shared by several features. A segment consists of switches that are
 * linked by pairs of ports of type "switch". A switch without links is a segment by itself.
 */
public final class Segments {
  private Segments() {}

  /** The configuration of a switch port as one end of a link to another switch. */
  public sealed interface Link {
    /** The port is not a link, or is disabled. */
    record None() implements Link {}

    /** The port should be a link, but its configuration or that of its peer is wrong. */
    record Broken(UUID port, String why) implements Link {}

    /**
     * The port is a link with a working other end.
     *
     * @param created revision that created the newer end
     */
    record To(UUID port, Node here, UUID peer, Node there, long created) implements Link {}
  }

  public record LinkOf(UUID port) implements Query<Link> {
    /** Shared by most ports. */
    private static final Link NONE = new Link.None();

    @Override
    public Link answer(Reads network) {
      var own = network.ask(new PortOf(port)).orElseThrow();
      if (own.behind() != Behind.SWITCH || !own.enabled()) {
        return NONE;
      }
      var name = SwitchPeer.of(network.get(LogicalSwitchPort.class, port).orElseThrow());
      if (name.isEmpty()) {
        return new Link.Broken(port, "has no peer; set options:peer");
      }
      var peer = network.index(LogicalSwitchPort.class, "name", name).stream().findFirst();
      return peer.isEmpty()
          ? new Link.Broken(
              port,
              "its peer " + name + " does not exist; create it or set options:peer to another")
          : link(own, network.ask(new PortOf(peer.get())).orElseThrow(), network);
    }

    private static Link link(Port own, Port peer, Reads network) {
      var named = SwitchPeer.of(network.get(LogicalSwitchPort.class, peer.uuid()).orElseThrow());
      var fault = fault(own, peer, named);
      if (fault.isPresent()) {
        return new Link.Broken(own.uuid(), fault.get());
      }
      return new Link.To(
          own.uuid(),
          network.ask(new SwitchNode(own.logicalSwitch())),
          peer.uuid(),
          network.ask(new SwitchNode(peer.logicalSwitch())),
          Math.max(own.created(), peer.created()));
    }

    private static Optional<String> fault(Port own, Port peer, String named) {
      if (peer.uuid().equals(own.uuid())) {
        return Optional.of("is its own peer; set the port of another switch");
      }
      var its = "its peer " + peer.name();
      if (peer.behind() != Behind.SWITCH) {
        return Optional.of(its + " is not of type switch; set its type to switch");
      }
      if (!named.equals(own.name())) {
        return Optional.of(its + " does not name it as peer; set options:peer there, too");
      }
      return peer.enabled() ? Optional.empty() : Optional.of(its + " is disabled; enable it");
    }
  }

  private static final Facts<UUID, Link> LINKS = new Facts<>(Topology.SWITCH_ENDS, LinkOf::new);

  /** Enabled ports of type "switch", each mapped to itself. */
  public static final Relation<UUID, UUID> ENDS =
      ofLinks(
          "ENDS",
          link -> {
            if (link instanceof Link.Broken broken) {
              return Stream.of(new Pair<>(broken.port(), broken.port()));
            }
            return to(link).map(to -> new Pair<>(to.port(), to.port()));
          });

  /** Ports of a switch with working links, including links that would close a loop. */
  public static final Relation<UUID, UUID> LINKS_OF =
      ofLinks("LINKS_OF", link -> to(link).map(to -> new Pair<>(to.here().uuid(), to.port())));

  static final Relation<Node, Node> LINKED =
      ofLinks("LINKED", link -> to(link).map(to -> new Pair<>(to.here(), to.there())));

  static final List<Relation<?, ?>> RELATIONS = List.of(ENDS, LINKS_OF, LINKED);

  private static <K, V> Relation<K, V> ofLinks(
      String name, Function<Link, Stream<Pair<K, V>>> pairs) {
    Function<Link, Collection<Pair<K, V>>> all = link -> pairs.apply(link).toList();
    return new Relation<>(name, LINKS, all);
  }

  private static Stream<Link.To> to(Link link) {
    return link instanceof Link.To to ? Stream.of(to) : Stream.empty();
  }

  static final Partition<Node> SEGMENTS = new Partition<>("SEGMENTS", List.of(LINKED));

  /** All switches of a switch's segment, including the switch itself. */
  public record Members(UUID logicalSwitch) implements Query<Set<UUID>> {
    @Override
    public Set<UUID> answer(Reads network) {
      return network.members(SEGMENTS, network.ask(new SwitchNode(logicalSwitch))).stream()
          .map(Node::uuid)
          .collect(Collectors.toUnmodifiableSet());
    }
  }

  /** The spanning tree of a segment, which is identified by its first switch. */
  private record TreeOf(Node first) implements Query<SpanningTree> {
    @Override
    public SpanningTree answer(Reads network) {
      return SpanningTree.of(
          network.members(SEGMENTS, first).stream()
              .flatMap(node -> network.related(LINKS_OF, node.uuid()).stream())
              .flatMap(port -> to(network.ask(new LinkOf(port))))
              .map(
                  to ->
                      new Branch(
                          to.port(), to.here().uuid(), to.peer(), to.there().uuid(), to.created()))
              .toList());
    }
  }

  /** The first switch of a switch's segment, which identifies the segment. */
  public static Node first(UUID logicalSwitch, Reads network) {
    return network.part(SEGMENTS, network.ask(new SwitchNode(logicalSwitch)));
  }

  /**
   * The port at the other end of a link, if the link carries frames, that is, if it is part of the
   * spanning tree.
   */
  public record PeerOf(UUID port) implements Query<Optional<Port>> {
    @Override
    public Optional<Port> answer(Reads network) {
      return to(network.ask(new LinkOf(port)))
          .filter(to -> network.ask(new TreeOf(network.part(SEGMENTS, to.here()))).carries(port))
          .findFirst()
          .flatMap(to -> network.ask(new PortOf(to.peer())));
    }
  }

  /** Ports through which frames leave a switch for its neighbour switches. */
  public record CarryingPorts(UUID logicalSwitch) implements Query<List<Port>> {
    @Override
    public List<Port> answer(Reads network) {
      return network.related(LINKS_OF, logicalSwitch).stream()
          .filter(port -> network.ask(new PeerOf(port)).isPresent())
          .flatMap(port -> network.ask(new PortOf(port)).stream())
          .sorted(Comparator.comparingInt(Port::key))
          .toList();
    }
  }

  /** Whether a switch is linked to others. */
  public record Linked(UUID logicalSwitch) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return !network.related(LINKS_OF, logicalSwitch).isEmpty();
    }
  }

  /** MAC addresses of a segment's routers, each with the switch of the oldest port that has it. */
  private record RouterMacs(Node first) implements Query<Map<Long, UUID>> {
    @Override
    public Map<Long, UUID> answer(Reads network) {
      var oldest = new HashMap<Long, UUID>();
      network.members(SEGMENTS, first).stream()
          .flatMap(node -> network.related(Nodes.ROUTER_PORTS_OF, node.uuid()).stream())
          .map(port -> Claim.of(network.ask(new PortOf(port)).orElseThrow()))
          .sorted()
          .map(Claim::port)
          .forEach(
              port ->
                  network
                      .ask(new RouterPortBehind(port))
                      .ifPresent(
                          behind ->
                              oldest.putIfAbsent(
                                  behind.mac(),
                                  network.ask(new PortOf(port)).orElseThrow().logicalSwitch())));
      return Map.copyOf(oldest);
    }
  }

  /** MAC addresses of routers that are reached through a link's port, in order. */
  public record RouterMacsBehind(UUID port) implements Query<List<Long>> {
    @Override
    public List<Long> answer(Reads network) {
      var own = network.ask(new PortOf(port)).orElseThrow();
      var first = first(own.logicalSwitch(), network);
      var beyond = network.ask(new TreeOf(first)).beyond(port);
      return network.ask(new RouterMacs(first)).entrySet().stream()
          .filter(mac -> beyond.contains(mac.getValue()))
          .map(Map.Entry::getKey)
          .sorted()
          .toList();
    }
  }
}
