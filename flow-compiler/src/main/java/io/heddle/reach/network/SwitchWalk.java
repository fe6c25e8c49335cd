package io.heddle.reach.network;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.flow.IpAddress;
import io.heddle.reach.network.Cause.Role;
import io.heddle.reach.network.RouterWalk.Path;
import io.heddle.reach.network.SwitchModel.Link;
import io.heddle.reach.sets.Estimate;
import io.heddle.reach.sets.HeaderField;
import io.heddle.reach.sets.PacketSet;
import io.heddle.topology.Addressing;
import io.heddle.topology.Nodes;
import io.heddle.topology.Routing;
import io.heddle.topology.Topology;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/** Follows packets that have entered a switch by one port. */
public final class SwitchWalk {
  private final Walk walk;
  private final Reads network;
  private final PortClass from;
  private final UUID logicalSwitch;
  private final SwitchModel model;
  private final Crossing crossing;

  SwitchWalk(Walk walk, PortClass from) {
    this.walk = walk;
    this.network = walk.network;
    this.from = from;
    this.logicalSwitch = from.logicalSwitch();
    this.model = SwitchModel.of(from, network);
    this.crossing = new Crossing(logicalSwitch, network);
  }

  /**
   * What becomes of the packets of a sender that have passed its ACLs.
   *
   * @param direct for packets that it has addressed itself
   * @param balanced for packets to which a service has given their destination
   */
  public record Ways(Passage direct, Passage balanced) {}

  /**
   * @param receivers the ports of the target that count within the sender's switch
   */
  public record WaysOf(PortClass from, Party target, Party receivers, Mode mode)
      implements Query<Ways> {
    @Override
    public Ways answer(Reads network) {
      var walk = Walk.ofAll(target, mode, network);
      return new SwitchWalk(walk, from).ways(receivers, walk.space.all());
    }
  }

  Ways ways(Party receivers, PacketSet scope) {
    var space = walk.space;
    var local = deliver(receivers, Optional.empty(), false, scope);
    var own = new ArrayList<PacketSet>();
    for (var part : walk.target.parts(logicalSwitch, network)) {
      if (walk.mode != Mode.ANY_WAY && part.of().type() == PortClass.Type.VM) {
        own.add(network.ask(new PartAddresses.Received(part, walk.mode, true)).own());
      }
    }
    var onward = new ArrayList<>(leave(scope));
    for (var link : model.links()) {
      var rest = toRouter(link, scope, Path.NEW);
      onward.add(
          walk.noted(
              rest,
              Role.ENTERS,
              Cause.row(LogicalRouterPort.class, link.router().uuid()),
              "gets it"));
      if (walk.mode == Mode.ANY_WAY && walk.target.switches(network).contains(logicalSwitch)) {
        onward.add(linkLocal(link, receivers, scope));
      }
    }
    var routed = walk.any(onward, scope);
    var near = space.union(own);
    var far =
        walk.explains && scope.within(near)
            ? walk.nothing()
            : routed.and(Estimate.exactly(near.not()));
    var direct = balancedAgain(walk.any(List.of(local, far), scope), scope);
    return new Ways(direct, walk.mode == Mode.ANY_WAY ? direct : balancedAgain(routed, scope));
  }

  /** A router sends packets for link-local addresses back into their switch. */
  private Passage linkLocal(Link link, Party receivers, PacketSet scope) {
    var packets =
        scope.and(walk.space.subnets(HeaderField.DESTINATION, List.of(Packets.LINK_LOCAL)));
    var back = new SwitchWalk(walk, link.port());
    var rest =
        walk.pass(
            packets,
            crossing.leaving(from, link.port()),
            some ->
                back.entered(
                    some, passed -> back.deliver(receivers, Optional.empty(), true, passed)));
    return rest.possible().isEmpty()
        ? walk.nothing()
        : walk.noted(
            Passage.astray(rest.possible().and(packets)),
            Role.DOUBTS,
            Cause.row(LogicalRouterPort.class, link.router().uuid()),
            "may send it back into its switch");
  }

  /**
   * Follows the packets that a router sends into the switch.
   *
   * @param via their next hop; empty if it is their destination
   */
  Passage fromRouter(Optional<IpAddress> via, PacketSet scope, Path path) {
    var delivered =
        walk.explains
            ? entered(scope, rest -> deliver(walk.target, via, true, rest))
            : network.ask(new Delivered(from, via, walk.target, walk.mode));
    var routerPort = network.ask(new Routing.RouterPortBehind(from.port(network))).orElseThrow();
    boolean gate =
        network.ask(new RouterModel.Of(routerPort.router())).gates().contains(routerPort.uuid());
    if (!gate && !network.ask(new SwitchModel.LeadsOn(logicalSwitch))) {
      return delivered;
    }
    return balancedAgain(
        walk.any(List.of(delivered, entered(scope, rest -> onward(via, rest, path))), scope),
        scope);
  }

  /** The packets from a router that arrive at the ports of a party. */
  private record Delivered(PortClass link, Optional<IpAddress> via, Party target, Mode mode)
      implements Query<Passage> {
    @Override
    public Passage answer(Reads network) {
      var walk = Walk.ofAll(target, mode, network);
      var in = new SwitchWalk(walk, link);
      return in.entered(walk.space.all(), rest -> in.deliver(target, via, true, rest));
    }
  }

  private Passage entered(PacketSet scope, Function<PacketSet, Passage> next) {
    return walk.pass(
        scope, crossing.entering(from), rest -> walk.pass(rest, crossing.balanced(from), next));
  }

  private Passage onward(Optional<IpAddress> via, PacketSet scope, Path path) {
    var ways = new ArrayList<>(leave(scope));
    var field = HeaderField.DESTINATION;
    var neighbours = network.ask(new Neighbours.Of(logicalSwitch, field));
    for (var link : model.links()) {
      var held = Neighbours.ofHop(neighbours.byLink().get(link.port()), field, via);
      if (scope.overlaps(held.possible())) {
        var row = Cause.row(LogicalRouterPort.class, link.router().uuid());
        var gets = Condition.of(held, row, "", "may or may not be its next hop", network);
        ways.add(walk.pass(scope, gets, rest -> toRouter(link, rest, path)));
      }
    }
    return walk.any(ways, scope);
  }

  private Passage toRouter(Link link, PacketSet scope, Path path) {
    var rest =
        walk.pass(
            scope,
            crossing.leaving(from, link.port()),
            some ->
                walk.replied(
                    RouterWalk.enter(walk, link.router(), Optional.of(from), some, path),
                    some,
                    () -> crossing.replies(from, link.port())));
    return link.clear()
        ? rest
        : walk.noted(
            rest.withSure(walk.space.none()),
            Role.DOUBTS,
            Cause.row(LogicalRouterPort.class, link.router().uuid()),
            "shares an address with another port");
  }

  /** The packets that may get into other switches. */
  private List<Passage> leave(PacketSet scope) {
    var ways = new ArrayList<Passage>();
    for (var exit : model.unknown()) {
      var row = Cause.row(LogicalSwitchPort.class, exit.port(network));
      Function<PacketSet, Passage> beyond =
          rest ->
              exit.type() == PortClass.Type.PATCH
                  ? walk.unknown(
                      rest, new Nodes.SwitchNode(logicalSwitch), row, "links two switches")
                  : walk.noted(
                      Passage.astray(rest),
                      Role.DOUBTS,
                      row,
                      "shares its physical network with another switch");
      if (!exit.equals(from)) {
        ways.add(walk.pass(scope, crossing.leaving(from, exit), beyond));
      }
    }
    return ways;
  }

  private Passage balancedAgain(Passage rest, PacketSet scope) {
    if (!model.balancesAgain() || from.type() == PortClass.Type.UPLINK) {
      return rest;
    }
    var services = network.ask(model.services()).selected();
    var row = Cause.row(LogicalSwitch.class, logicalSwitch);
    var again =
        walk.unknown(
            scope.and(services),
            new Nodes.SwitchNode(logicalSwitch),
            row,
            "may pass it to a service on another host");
    return walk.any(List.of(rest.withSure(rest.sure().minus(services)), again), scope);
  }

  /**
   * The packets that arrive at ports of this switch.
   *
   * @param via the next hop that a router has chosen
   */
  private Passage deliver(
      Party receivers, Optional<IpAddress> via, boolean routed, PacketSet scope) {
    var ways = new ArrayList<Passage>();
    for (var part : receivers.parts(logicalSwitch, network)) {
      var addresses =
          via.isEmpty()
              ? network.ask(new PartAddresses.Received(part, walk.mode, routed))
              : atHop(part, via.get());
      if (!scope.overlaps(
          walk.explains
              ? addresses.own().or(addresses.passing().possible())
              : addresses.passing().possible())) {
        continue;
      }
      var conditions =
          List.of(
              crossing.leaving(from, part.of()),
              addresses.condition(part, HeaderField.DESTINATION, network));
      var arrived = walk.pass(scope, conditions, rest -> Passage.of(walk.space.all()));
      ways.add(walk.replied(arrived, scope, () -> crossing.replies(from, part.of())));
    }
    via.filter(any -> walk.mode == Mode.CONVERSATION)
        .ifPresent(ip -> ways.add(forwarded(ip, scope)));
    if (ways.isEmpty() && routed) {
      ways.add(
          walk.noted(
              walk.nothing(),
              Role.DROPS,
              Cause.row(LogicalSwitch.class, logicalSwitch),
              "has no port of the target for it"));
    }
    return walk.any(ways, scope);
  }

  /** A VM that is a next hop may pass packets on. */
  private Passage forwarded(IpAddress via, PacketSet scope) {
    var field = HeaderField.DESTINATION;
    var owner = owner(via);
    if (owner.filter(port -> !port.router()).isPresent()) {
      return walk.noted(
          Passage.astray(scope),
          Role.DOUBTS,
          Cause.row(LogicalSwitchPort.class, owner.get().uuid()),
          "is its next hop, and may pass it on");
    }
    return owner.isEmpty()
            && network.ask(new Neighbours.Of(logicalSwitch, field)).unclear().has(field, via)
        ? walk.noted(
            Passage.astray(scope),
            Role.DOUBTS,
            Cause.row(LogicalSwitch.class, logicalSwitch),
            "has its next hop, which may pass it on")
        : walk.nothing();
  }

  private Optional<Topology.Port> owner(IpAddress ip) {
    return Addressing.owner(
        network, Addressing.PORTS_WITH_IP, new Addressing.Address(logicalSwitch, ip));
  }

  /** The packets that some ports receive if a router sends them to a next hop. */
  private PartAddresses atHop(Part part, IpAddress via) {
    var space = walk.space;
    var field = HeaderField.DESTINATION;
    var any = network.ask(new PartAddresses.Received(part, walk.mode, false));
    var owner = owner(via);
    var neighbours = network.ask(new Neighbours.Of(logicalSwitch, field));
    var none = new PartAddresses(space.none(), Estimate.exactly(space.none()));
    var maybe = new PartAddresses(space.none(), any.passing().doubted());
    if (owner.isPresent()) {
      var port = owner.get();
      if (PortEnd.hasRivals(
          port, network.ask(new Addressing.AddressesOf(port.uuid())).held(), network)) {
        return maybe;
      }
      boolean among =
          PortClass.of(port.uuid(), network).equals(part.of())
              && part.listed().contains(port.uuid()) == part.only();
      return among
          ? network.ask(new PartAddresses.Received(part.one(port.uuid()), walk.mode, false))
          : none;
    }
    var ports = part.ports(network);
    var free =
        Neighbours.ofHop(
            neighbours.routers().not().doubting(neighbours.unclear()), field, Optional.of(via));
    if (part.of().type().isOutside() && ports.get(0).open()) {
      var passing = free.and(space.subnets(field, ports.get(0).permitted()));
      return new PartAddresses(
          space.none(), ports.get(0).doubt().isEmpty() ? passing : passing.doubted());
    }
    return neighbours.unclear().has(field, via) || ports.stream().anyMatch(PortEnd::open)
        ? maybe
        : none;
  }
}
