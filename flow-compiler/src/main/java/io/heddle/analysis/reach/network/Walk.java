package io.heddle.analysis.reach.network;

import com.google.common.collect.Sets;
import io.heddle.analysis.reach.network.Cause.Role;
import io.heddle.analysis.reach.sets.AnalysisLimits;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.analysis.reach.sets.PacketSpace;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.topology.ConnectedDatapaths;
import io.heddle.framework.topology.Nodes;
import io.heddle.framework.topology.Nodes.Node;
import io.heddle.model.schema.RowIdentity;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * One search for the packets that reach a target. {@link SwitchWalk} and {@link RouterWalk} follow
 * the packets, and each place returns those that get on from there. A scope is the set of packets
 * that can be at a place; results are valid only within it.
 *
 * <p>The same code explains a single packet. Then it records what each row does, and uses no stored
 * results of other walks.
 */
public final class Walk {
  /** What counts as reaching a port. */
  public enum Mode {
    /** The first packet arrives, to whichever MAC address and IP address it is sent. */
    ANY_WAY,
    /** The first packet arrives by the way that a VM takes, with its routes and after ARP. */
    USUAL_WAY,
    /** The same, and the reply returns. */
    CONVERSATION
  }

  public final Reads network;
  final Party target;
  final Mode mode;
  final boolean explains;
  public final PacketSpace space;
  private final AtomicInteger routers;

  private Walk(Reads network, Party target, Mode mode, boolean explains, AtomicInteger routers) {
    this.routers = routers;
    this.network = network;
    this.target = target;
    this.mode = mode;
    this.explains = explains;
    this.space = Packets.space(network);
  }

  public static Walk ofAll(Party target, Mode mode, Reads network) {
    return new Walk(network, target, mode, false, new AtomicInteger());
  }

  public static Walk ofOne(Party target, Mode mode, Reads network) {
    return new Walk(network, target, mode, true, new AtomicInteger());
  }

  /** A part of this walk that is about all packets, and not about their replies. */
  Walk oneWay() {
    return new Walk(
        network, target, mode == Mode.CONVERSATION ? Mode.USUAL_WAY : mode, false, routers);
  }

  /** Counts a router; returns false if the walk has passed too many. */
  boolean mayEnterRouter() {
    return routers.incrementAndGet() <= AnalysisLimits.ROUTERS_ON_ALL_PATHS;
  }

  Passage nothing() {
    return Passage.of(space.none());
  }

  /** Adds a cause to the front of the trail. */
  Passage noted(Passage rest, Supplier<Cause> cause) {
    return explains ? rest.after(cause.get()) : rest;
  }

  Passage noted(Passage rest, Role role, RowIdentity row, String verb) {
    return noted(rest, () -> Cause.of(role, row, verb, network));
  }

  /** Continues with the packets that pass a condition. */
  Passage pass(PacketSet scope, Condition condition, Function<PacketSet, Passage> next) {
    var passing = scope.and(condition.passing().possible());
    var rest = passing.isEmpty() ? nothing() : next.apply(passing).and(condition.passing());
    return noted(rest, () -> condition.cause().apply(scope));
  }

  Passage pass(PacketSet scope, List<Condition> conditions, Function<PacketSet, Passage> next) {
    return conditions.isEmpty()
        ? next.apply(scope)
        : pass(
            scope,
            conditions.get(0),
            rest -> pass(rest, conditions.subList(1, conditions.size()), next));
  }

  /** Requires that replies pass some conditions. */
  Passage replied(Passage rest, PacketSet scope, List<Condition> returning) {
    var result = rest;
    for (var condition : returning) {
      var both = result.replied(condition.passing(), space.none());
      result =
          explains && scope.overlaps(result.onPath())
              ? both.then(condition.cause().apply(scope))
              : both;
    }
    return result;
  }

  /**
   * The packets that get on in any of several ways. The trail is that of the shortest way that
   * works, or else of the one that gets furthest.
   */
  Passage any(List<Passage> ways, PacketSet scope) {
    var trail = List.<Cause>of();
    if (explains) {
      Comparator<Passage> better =
          Comparator.<Passage, Boolean>comparing(way -> scope.overlaps(way.sure()))
              .thenComparing(way -> scope.overlaps(way.possible()))
              .thenComparing(way -> way.trail().size() * (scope.overlaps(way.sure()) ? -1 : 1));
      trail = ways.stream().max(better).map(Passage::trail).orElse(trail);
    }
    return Passage.union(ways, trail, space);
  }

  /**
   * Packets whose way is not known. They may reach the target if any link leads there.
   *
   * @param verb what the row does, and the analysis does not cover
   */
  Passage unknown(PacketSet scope, Query<Node> place, RowIdentity row, String verb) {
    if (scope.isEmpty()) {
      return nothing();
    }
    return isConnected(target, place, network)
        ? noted(Passage.astray(scope), Role.DOUBTS, row, verb)
        : nothing();
  }

  /** Whether any links lead from a switch or router to the ports of a party. */
  public static boolean isConnected(Party party, Query<Node> place, Reads network) {
    var part = network.part(ConnectedDatapaths.CONNECTED, network.ask(place));
    return network.ask(new Connected(party)).contains(part);
  }

  /** The same for a switch, without the ways across physical networks. */
  public static boolean isLinked(Party party, UUID logicalSwitch, Reads network) {
    return network.ask(new Linked(party)).contains(part(logicalSwitch, network));
  }

  public static boolean areLinked(Party one, Party other, Reads network) {
    return !Collections.disjoint(network.ask(new Linked(one)), network.ask(new Linked(other)));
  }

  private record Linked(Party party) implements Query<Set<Node>> {
    @Override
    public Set<Node> answer(Reads network) {
      return party.switches(network).stream()
          .map(in -> part(in, network))
          .collect(Collectors.toUnmodifiableSet());
    }
  }

  /** The sets of connected switches and routers in which a party has ports. */
  private record Connected(Party party) implements Query<Set<Node>> {
    @Override
    public Set<Node> answer(Reads network) {
      var parts = new HashSet<>(network.ask(new Linked(party)));
      var joined = network.ask(new Joined());
      for (int known = -1; known != parts.size(); ) {
        known = parts.size();
        joined.stream()
            .filter(some -> !Collections.disjoint(some, parts))
            .toList()
            .forEach(parts::addAll);
      }
      return parts;
    }
  }

  /** For each physical network that joins switches, the connected sets of these switches. */
  private record Joined() implements Query<Set<Set<Node>>> {
    @Override
    public Set<Set<Node>> answer(Reads network) {
      var lists = Sets.<List<PhysicalSegment.Joined>>newIdentityHashSet();
      new Party.Outside()
          .parts(network)
          .forEach(part -> lists.add(PhysicalSegment.joined(part.of(), network)));
      return lists.stream()
          .map(
              ports ->
                  ports.stream()
                      .map(one -> part(one.port().logicalSwitch(), network))
                      .collect(Collectors.toUnmodifiableSet()))
          .collect(Collectors.toUnmodifiableSet());
    }
  }

  private static Node part(UUID logicalSwitch, Reads network) {
    return network.part(
        ConnectedDatapaths.CONNECTED, network.ask(new Nodes.SwitchNode(logicalSwitch)));
  }
}
