package io.heddle.analysis.reach.network;

import com.google.common.collect.Sets;
import io.heddle.analysis.reach.network.Cause.Role;
import io.heddle.analysis.reach.network.Rewrites.Origin;
import io.heddle.analysis.reach.network.Walk.Mode;
import io.heddle.analysis.reach.sets.AnalysisLimits;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.topology.Nodes;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.model.net.Address;
import io.heddle.model.schema.RowIdentity;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Follows packets through a router: translations of the destination, routes, policies, and those of
 * the source.
 */
final class RouterWalk {
  /**
   * The place where packets enter a router. Ports that treat packets alike share it.
   *
   * @param gate the port, if a distributed router translates there
   * @param back where replies have to go; only for conversations
   */
  record Entrance(RouterExits.Of exits, Optional<UUID> gate, Optional<Back> back) {
    /**
     * @param previous the port of the switch that packets come from; empty for a peer
     */
    static Entrance at(RouterPort port, Optional<PortClass> previous, Walk walk) {
      var model = walk.network.ask(new RouterModel.Of(port.router()));
      return new Entrance(
          RouterExits.Of.at(port, Direction.REQUEST, walk.network),
          Optional.of(port.uuid()).filter(uuid -> !model.central() && model.gates().contains(uuid)),
          Optional.of(new Back(port.uuid(), previous.map(PortClass::anonymous)))
              .filter(any -> walk.mode == Mode.CONVERSATION));
    }

    UUID router() {
      return exits.router();
    }
  }

  record Back(UUID port, Optional<PortClass> previous) {}

  /**
   * The way so far.
   *
   * @param visited the places that packets have passed since their last translation. A packet that
   *     returns to one of them is in a loop
   */
  record Path(Set<Object> visited, int routers) {
    static final Path NEW = new Path(Set.of(), 0);

    Path with(Object place) {
      return new Path(Sets.union(visited, Set.of(place)).immutableCopy(), routers + 1);
    }

    Path after(Origin translation) {
      return translation == Origin.NOTHING ? this : new Path(Set.of(), routers);
    }
  }

  /** Marks a path on which all gateway ports are tried already. */
  private record Detour(UUID router) {}

  private final Walk walk;
  private final Reads network;
  private final Entrance entrance;
  private final RouterModel model;
  private final RowIdentity row;

  private RouterWalk(Walk walk, Entrance entrance) {
    this.walk = walk;
    this.network = walk.network;
    this.entrance = entrance;
    this.model = network.ask(new RouterModel.Of(entrance.router()));
    this.row = Cause.row(LogicalRouter.class, entrance.router());
  }

  /** The result for all packets at the first router of their path. */
  private record First(Entrance entrance, Party target, Mode mode) implements Query<Passage> {
    @Override
    public Passage answer(Reads network) {
      var walk = Walk.ofAll(target, mode, network);
      return new RouterWalk(walk, entrance).enter(walk.space.all(), Path.NEW);
    }
  }

  static Passage enter(
      Walk walk, RouterPort port, Optional<PortClass> previous, PacketSet scope, Path path) {
    var entrance = Entrance.at(port, previous, walk);
    var rest =
        path.routers() == 0 && !walk.explains
            ? walk.network.ask(new First(entrance, walk.target, walk.mode))
            : new RouterWalk(walk, entrance).enter(scope, path);
    return unlessIdle(walk, port, rest);
  }

  private static Passage unlessIdle(Walk walk, RouterPort port, Passage rest) {
    return walk.network.ask(new RouterModel.Of(port.router())).idle().contains(port.uuid())
        ? walk.noted(
            rest.withSure(walk.space.none()),
            Role.DOUBTS,
            Cause.row(LogicalRouterPort.class, port.uuid()),
            "has no gateway chassis")
        : rest;
  }

  private Passage enter(PacketSet scope, Path path) {
    if (path.visited().contains(entrance)) {
      return walk.noted(walk.nothing(), Role.DROPS, row, "gets it again, in a loop");
    }
    if (path.routers() >= AnalysisLimits.ROUTERS_ON_PATH || !walk.mayEnterRouter()) {
      return unknown(scope, "is beyond the limit of routers on paths");
    }
    var here = path.with(entrance);
    if (entrance.gate().isEmpty() && (!model.central() || model.gates().isEmpty())) {
      return forward(scope, Origin.NOTHING, here);
    }
    var table = network.ask(new NatRewrites.Destinations(entrance.router(), entrance.gate()));
    return RewriteWalk.through(
        walk, table, scope, (rest, origin) -> forward(rest, origin, here.after(origin)));
  }

  private Passage unknown(PacketSet scope, String verb) {
    return walk.unknown(scope, new Nodes.RouterNode(entrance.router()), row, verb);
  }

  private Passage forward(PacketSet scope, Origin origin, Path path) {
    var forwarded =
        network.ask(
            new RouterAddresses.Forwarded(entrance.router(), entrance.gate(), Direction.REQUEST));
    var others =
        Condition.of(
            forwarded, row, "does not forward it", "has its destination as an address", network);
    var ways =
        new ArrayList<>(List.of(walk.pass(scope, others, rest -> route(rest, origin, path))));
    if (!model.central()) {
      new TreeSet<>(model.gates()).forEach(gate -> ways.add(detour(gate, scope, origin, path)));
    }
    return walk.any(ways, scope);
  }

  /**
   * Packets from inside may get to a gateway port without a route, with their own source or one of
   * the router.
   */
  private Passage detour(UUID gate, PacketSet scope, Origin origin, Path path) {
    var packets =
        scope.and(
            network.ask(
                new RouterAddresses.AsSet(entrance.router(), HeaderField.DESTINATION, true)));
    boolean entered = origin == Origin.NOTHING && entrance.gate().equals(Optional.of(gate));
    if (packets.isEmpty() || entered || path.visited().contains(new Detour(entrance.router()))) {
      return walk.nothing();
    }
    var sources =
        network.ask(new RouterAddresses.AsSet(entrance.router(), HeaderField.SOURCE, false));
    var port = network.ask(new RouterPortOf(gate)).orElseThrow();
    var all = walk.oneWay();
    var again = new Path(Set.of(new Detour(entrance.router())), path.routers());
    var rest =
        enter(all, port, Optional.empty(), packets.only(HeaderField.DESTINATION), again).possible();
    var possible =
        packets.and(
            rest.or(rest.after(HeaderField.SOURCE, sources).withSome(HeaderField.SOURCE_PORT)));
    return possible.isEmpty()
        ? walk.nothing()
        : walk.noted(
            Passage.astray(possible), Role.DOUBTS, row, "may pass it to its own gateway port");
  }

  private Passage route(PacketSet scope, Origin origin, Path path) {
    var exits = entrance.exits();
    var ports =
        new LinkedHashSet<>(network.ask(new RouterModel.Towards(entrance.router(), walk.target)));
    if (walk.explains) {
      ports.addAll(network.ask(exits).byPort().keySet());
    } else if (walk.mode == Mode.CONVERSATION) {
      ports.addAll(network.ask(new RouterExits.WithHops(exits)));
    }
    var ways = new ArrayList<Passage>();
    for (var uuid : ports) {
      for (var hop : network.ask(new RouterExits.By(exits, uuid)).entrySet()) {
        if (walk.explains && !scope.overlaps(hop.getValue().possible())) {
          continue;
        }
        var port = network.ask(new RouterPortOf(uuid)).orElseThrow();
        var routed =
            new Condition(
                hop.getValue(),
                packet ->
                    exits.cause(Cause.role(hop.getValue(), packet, Role.CARRIES), packet, network));
        ways.add(
            walk.pass(
                scope,
                routed,
                rest ->
                    replied(leave(port, hop.getKey(), rest, origin, path), port, origin, rest)));
      }
    }
    if (walk.explains && ways.isEmpty()) {
      ways.add(walk.noted(walk.nothing(), () -> exits.cause(Role.DROPS, scope, network)));
    }
    ways.add(
        unknown(
            scope.and(network.ask(new RouterExits.Unknown(exits))),
            "has chains of policies that jump again"));
    return walk.any(ways, scope);
  }

  private Passage leave(
      RouterPort port, Optional<Address> via, PacketSet scope, Origin origin, Path path) {
    if (!model.gates().contains(port.uuid())) {
      return send(port, via, scope, path);
    }
    boolean ofVms =
        entrance.gate().isEmpty()
            && entrance
                .back()
                .flatMap(Back::previous)
                .filter(from -> from.type() == PortClass.Type.VM)
                .isPresent();
    var table = network.ask(new NatRewrites.Sources(port.router(), port.uuid(), origin, ofVms));
    var sent =
        RewriteWalk.through(
            walk, table, scope, (rest, now) -> sendOrReturn(port, via, rest, path.after(now)));
    if (entrance.gate().isEmpty() || !scope.overlaps(table.selected())) {
      return sent;
    }
    // The gateway may have stored the connection as it entered, and then cannot translate it.
    return walk.noted(
        sent.withSure(sent.sure().minus(table.selected())),
        Role.DOUBTS,
        row,
        "may fail to translate it between two gateway ports");
  }

  /** Packets for the external addresses at a gateway port ignore their next hop. */
  private Passage sendOrReturn(RouterPort port, Optional<Address> via, PacketSet scope, Path path) {
    if (via.isEmpty() || !model.diverts()) {
      return send(port, via, scope, path);
    }
    var own = network.ask(new RouterAddresses.Externals(port.router(), port.uuid()));
    var returning = Condition.of(Estimate.exactly(own), row, "", "", network);
    var others = Condition.of(Estimate.exactly(walk.space.all().minus(own)), row, "", "", network);
    var ways = new ArrayList<Passage>();
    if (!walk.explains || scope.overlaps(own)) {
      ways.add(walk.pass(scope, returning, rest -> send(port, Optional.empty(), rest, path)));
    }
    if (!walk.explains || !scope.within(own)) {
      ways.add(walk.pass(scope, others, rest -> send(port, via, rest, path)));
    }
    return walk.any(ways, scope);
  }

  private Passage send(RouterPort port, Optional<Address> via, PacketSet scope, Path path) {
    if (walk.target instanceof Party.NextHop(var hop)) {
      return unlessIdle(
          walk, port, hop.equals(via) ? Passage.of(walk.space.all()) : walk.nothing());
    }
    var rest =
        network
            .ask(new Routing.PeerOf(port.uuid()))
            .map(peer -> enter(walk, peer, Optional.empty(), scope, path))
            .or(
                () ->
                    network
                        .ask(new RouterModel.LinkOf(port.uuid()))
                        .map(link -> new SwitchWalk(walk, link).fromRouter(via, scope, path)))
            .orElseGet(
                () ->
                    walk.noted(
                        walk.nothing(),
                        Role.DROPS,
                        Cause.row(LogicalRouterPort.class, port.uuid()),
                        "leads nowhere"));
    return unlessIdle(walk, port, rest);
  }

  /** A reply must leave by the port that its request came by. Any other way is not followed. */
  private Passage replied(Passage rest, RouterPort out, Origin origin, PacketSet scope) {
    if (entrance.back().isEmpty() || rest.onPath().isEmpty()) {
      return rest;
    }
    var back = entrance.back().get();
    var exits = RouterExits.Of.at(out, Direction.REPLY, network);
    boolean known =
        model.plainReplies()
            && !(entrance.gate().isPresent() && model.gates().contains(out.uuid()));
    var returning = known ? network.ask(new Returning(exits, back)) : walk.space.none();
    if (origin != Origin.NOTHING) {
      returning = returning.minus(answeredDirectly(out, origin));
    }
    var leaving = known ? network.ask(new Leaving(exits)) : walk.space.all();
    var both =
        rest.replied(
            Estimate.exactly(returning),
            rest.onPath().within(returning) ? walk.space.none() : leaving.minus(returning));
    if (!walk.explains || !scope.overlaps(rest.onPath()) || scope.within(returning)) {
      return both;
    }
    return both.then(
        scope.overlaps(leaving)
            ? Cause.of(
                Role.DOUBTS, row, "may send the reply another way than its request came", network)
            : exits.cause(Role.DROPS, scope, network));
  }

  /**
   * The packets whose replies may stay in the server's switch, so that this router cannot translate
   * them back. {@link Delivery} accepts such replies, because the switch's own services have them.
   */
  private PacketSet answeredDirectly(RouterPort out, Origin origin) {
    var clients = network.ask(new BesideServices(walk.target));
    return model.gates().contains(out.uuid())
        ? clients.and(
            network.ask(new NatRewrites.Sources(out.router(), out.uuid(), origin)).untouched())
        : clients;
  }

  /** The packets from the switches of a party that have services. */
  private record BesideServices(Party servers) implements Query<PacketSet> {
    @Override
    public PacketSet answer(Reads network) {
      return Packets.space(network)
          .union(
              servers.switches(network).stream()
                  .filter(in -> network.ask(new SwitchModel.Of(in)).balances())
                  .map(
                      in -> network.ask(new PhysicalSegment.TakenIn(in, HeaderField.SOURCE)).sure())
                  .toList());
    }
  }

  /** The packets whose replies certainly go back. */
  private record Returning(RouterExits.Of exits, Back back) implements Query<PacketSet> {
    @Override
    public PacketSet answer(Reads network) {
      var parts = new ArrayList<PacketSet>();
      network
          .ask(new RouterExits.By(exits, back.port()))
          .forEach(
              (via, packets) ->
                  parts.add(
                      back.previous()
                          .map(to -> packets.sure().and(Neighbours.returning(to, via, network)))
                          .orElse(packets.sure())));
      var forwarded =
          network.ask(
              new RouterAddresses.Forwarded(exits.router(), Optional.empty(), Direction.REPLY));
      var routed = forwarded.sure();
      var link = network.ask(new RouterModel.LinkOf(back.port())).map(PortClass::anonymous);
      if (link.isPresent()
          && link.equals(back.previous())
          && !network.ask(new RouterModel.Of(exits.router())).central()) {
        routed =
            routed.or(network.ask(new RouterAddresses.Masqueraded(exits.router(), back.port())));
      }
      return Packets.space(network).union(parts).and(routed);
    }
  }

  /** The packets whose replies may go anywhere. */
  private record Leaving(RouterExits.Of exits) implements Query<PacketSet> {
    @Override
    public PacketSet answer(Reads network) {
      return network
          .ask(exits)
          .leaving()
          .or(
              network.ask(
                  new RouterAddresses.AsSet(exits.router(), Direction.REPLY.destination(), false)));
    }
  }
}
