package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.network.Cause.Role;
import io.heddle.analysis.reach.network.HostRoutes.Next;
import io.heddle.analysis.reach.network.PhysicalSegment.KnownOutside;
import io.heddle.analysis.reach.network.RouterWalk.Path;
import io.heddle.analysis.reach.network.SwitchModel.Link;
import io.heddle.analysis.reach.network.Walk.Mode;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.topology.Nodes;
import io.heddle.framework.topology.Routing;
import io.heddle.model.net.Address;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/** Follows packets that have entered a switch by one port. */
public final class SwitchWalk {
  final Walk walk;
  private final Reads network;
  final PortClass from;
  final UUID logicalSwitch;
  final SwitchModel model;
  final Crossing crossing;
  final Delivery delivery;

  SwitchWalk(Walk walk, PortClass from) {
    this.walk = walk;
    this.network = walk.network;
    this.from = from;
    this.logicalSwitch = from.logicalSwitch();
    this.model = SwitchModel.of(from, network);
    this.crossing = new Crossing(logicalSwitch, network);
    this.delivery = new Delivery(walk, from);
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
    if (walk.mode == Mode.ANY_WAY) {
      var direct = balancedAgain(toAnyMac(parts(receivers), scope), scope);
      return new Ways(direct, direct);
    }
    return from.type() == PortClass.Type.VM ? ofVm(receivers, scope) : ofOutside(receivers, scope);
  }

  private List<Part> parts(Party party) {
    return party.parts(logicalSwitch, network);
  }

  private Passage toAnyMac(List<Part> receivers, PacketSet scope) {
    var onward = new ArrayList<>(leave(scope));
    onward.addAll(
        new SegmentWalk(this).across(scope, (beyond, rest) -> beyond.toAnyMac(beyond.vms(), rest)));
    for (var link : model.links()) {
      onward.add(entering(link, scope));
      if (!receivers.isEmpty()) {
        onward.add(linkLocal(link, receivers, scope));
      }
    }
    var local = delivery.deliver(receivers, Optional.empty(), false, scope);
    return walk.any(List.of(local, walk.any(onward, scope)), scope);
  }

  private Passage entering(Link link, PacketSet scope) {
    return walk.noted(
        toRouter(link, scope, Path.NEW),
        Role.ENTERS,
        Cause.row(LogicalRouterPort.class, link.router().uuid()),
        "gets it");
  }

  /** A machine outside may have routes to any router, but reaches a VM of the switch directly. */
  private Ways ofOutside(Party receivers, PacketSet scope) {
    var onward = new ArrayList<>(leave(scope));
    var links =
        walk.mode == Mode.USUAL_WAY
            ? network.ask(new Lookalikes.LinksFrom(from, walk.target))
            : model.links();
    for (var link : links) {
      onward.add(
          walk.mode == Mode.CONVERSATION
              ? walk.pass(
                  scope,
                  new KnownOutside(link, HeaderField.DESTINATION).condition(network),
                  rest -> entering(link, rest))
              : entering(link, scope));
    }
    var routed = walk.any(onward, scope);
    var near =
        walk.space.union(
            vms().stream()
                .map(part -> network.ask(new PartAddresses.Received(part, walk.mode, true)).own())
                .toList());
    var far =
        walk.explains && scope.within(near)
            ? walk.nothing()
            : routed.and(Estimate.exactly(near.not()));
    var local = delivery.deliver(parts(receivers), Optional.empty(), false, scope);
    return new Ways(
        balancedAgain(walk.any(List.of(local, far), scope), scope), balancedAgain(routed, scope));
  }

  private Ways ofVm(Party receivers, PacketSet scope) {
    var field = HeaderField.DESTINATION;
    var routes =
        network.ask(
            new HostRoutes.Of(logicalSwitch, Direction.REQUEST, walk.mode == Mode.CONVERSATION));
    var neighbours = network.ask(new Neighbours.Of(logicalSwitch, field));
    var onLink = routes.to(Next.DIRECT);
    var direct = new ArrayList<>(leave(scope));
    var balanced = new ArrayList<>(direct);
    var outside = parts(receivers).stream().filter(part -> part.of().type().isOutside()).toList();
    var vms = parts(receivers).stream().filter(part -> !outside.contains(part)).toList();
    take(
        routes,
        onLink,
        scope,
        direct,
        rest -> delivery.deliver(vms, Optional.empty(), false, rest));
    take(
        routes,
        onLink.or(routes.to(Next.OUTSIDE)),
        scope,
        direct,
        rest -> delivery.deliver(outside, Optional.empty(), false, rest));
    take(
        routes,
        onLink,
        scope,
        direct,
        rest -> walk.any(new SegmentWalk(this).to(Optional.empty(), rest, Path.NEW), rest));
    for (var link : model.links()) {
      var routed = entering(link, scope);
      var gateway = routes.to(Next.of(link.port()));
      // Without DHCP, a VM may also use a router that it is not assumed to.
      var any =
          network
              .ask(new HostRoutes.Of(logicalSwitch, Direction.REQUEST, false))
              .to(Next.of(link.port()));
      var held = onLink.and(neighbours.byLink().get(link.port()));
      take(routes, gateway.or(any.doubted()).or(held), scope, direct, rest -> routed);
      // The VM has chosen its next hop for the address of the service, not for that of the back
      // end.
      var used = gateway.sure().withSome(field);
      var others = routes.toRouters(Optional.of(link.port())).possible().withSome(field);
      var chosen =
          new Estimate(
              walk.mode == Mode.CONVERSATION ? used.minus(others) : used, walk.space.all());
      take(routes, chosen, scope, balanced, rest -> routed);
    }
    if (walk.mode == Mode.CONVERSATION) {
      take(routes, Estimate.atMost(routes.elsewhere()), scope, direct, Passage::astray);
      // Without DHCP, a VM may have routes to the addresses behind a port that lists none.
      var open =
          vms.stream().filter(part -> network.ask(new PartAddresses.Unlisted(part))).toList();
      take(
          routes,
          Estimate.atMost(routes.leased().not()),
          scope,
          direct,
          rest -> delivery.deliver(open, Optional.empty(), false, rest));
    }
    if (walk.explains) {
      var none = routes.condition(Estimate.exactly(walk.space.none()), logicalSwitch, network);
      direct.add(0, walk.pass(scope, none, rest -> walk.nothing()));
    }
    return new Ways(
        balancedAgain(walk.any(direct, scope), scope),
        balancedAgain(walk.any(balanced, scope), scope));
  }

  /** Adds a way for the packets that VMs send there. */
  private void take(
      HostRoutes routes,
      Estimate packets,
      PacketSet scope,
      List<Passage> ways,
      Function<PacketSet, Passage> next) {
    if (scope.overlaps(packets.possible())) {
      ways.add(walk.pass(scope, routes.condition(packets, logicalSwitch, network), next));
    }
  }

  /** The VMs of the target in this switch. */
  List<Part> vms() {
    return parts(walk.target).stream()
        .filter(part -> part.of().type() == PortClass.Type.VM)
        .toList();
  }

  /** A router sends packets for link-local addresses back into their switch. */
  private Passage linkLocal(Link link, List<Part> receivers, PacketSet scope) {
    var packets =
        scope.and(walk.space.subnets(HeaderField.DESTINATION, List.of(Packets.LINK_LOCAL)));
    var back = new SwitchWalk(walk, link.port());
    var rest =
        walk.pass(
            packets,
            crossing.leaving(from, link.port()),
            some ->
                back.entered(
                    some,
                    passed -> back.delivery.deliver(receivers, Optional.empty(), true, passed)));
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
  Passage fromRouter(Optional<Address> via, PacketSet scope, Path path) {
    var delivered =
        walk.explains
            ? entered(scope, rest -> delivery.deliver(parts(walk.target), via, true, rest))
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
  private record Delivered(PortClass link, Optional<Address> via, Party target, Mode mode)
      implements Query<Passage> {
    @Override
    public Passage answer(Reads network) {
      var walk = Walk.ofAll(target, mode, network);
      var in = new SwitchWalk(walk, link);
      return in.entered(
          walk.space.all(), rest -> in.delivery.deliver(in.parts(target), via, true, rest));
    }
  }

  Passage entered(PacketSet scope, Function<PacketSet, Passage> next) {
    return walk.pass(
        scope, crossing.entering(from), rest -> walk.pass(rest, crossing.balanced(from), next));
  }

  Passage onward(Optional<Address> via, PacketSet scope, Path path) {
    var ways = new ArrayList<>(leave(scope));
    ways.addAll(new SegmentWalk(this).to(via, scope, path));
    var field = HeaderField.DESTINATION;
    var neighbours = network.ask(new Neighbours.Of(logicalSwitch, field));
    for (var link : candidates(neighbours, via, scope, path)) {
      var held = Neighbours.ofHop(neighbours.byLink().get(link.port()), field, via);
      if (scope.overlaps(held.possible())) {
        var row = Cause.row(LogicalRouterPort.class, link.router().uuid());
        var doubt =
            walk.explains && isLearned(link, via, scope)
                ? "may be its next hop by a learned MAC binding"
                : "may or may not be its next hop";
        var gets = Condition.of(held, row, "", doubt, network);
        ways.add(walk.pass(scope, gets, rest -> toRouter(link, rest, path)));
      }
    }
    return walk.any(ways, scope);
  }

  /**
   * The links that may take packets on to the target. A walk from each router of a provider network
   * through each other one would cost the square of their number.
   */
  private List<Link> candidates(
      Neighbours neighbours, Optional<Address> via, PacketSet scope, Path path) {
    var held = Neighbours.ofHop(neighbours.routers(), HeaderField.DESTINATION, via);
    if (!scope.overlaps(held.possible())) {
      return List.of();
    }
    var hop = via.or(() -> walk.explains ? onlyDestination(scope) : Optional.empty());
    if (hop.isPresent()) {
      return network.ask(new LinksWith(logicalSwitch, hop.get()));
    }
    // Only the second router of a path, so that the query cannot ask itself.
    return path.routers() == 1 && !walk.explains && walk.mode != Mode.CONVERSATION
        ? network.ask(new LinksTowards(logicalSwitch, walk.target, walk.mode))
        : model.links();
  }

  private Optional<Address> onlyDestination(PacketSet scope) {
    return Optional.of(scope.first().destination())
        .filter(ip -> scope.within(walk.space.address(HeaderField.DESTINATION, ip)));
  }

  /** The links that may get the packets for a next hop. The walks of all senders share them. */
  private record LinksWith(UUID logicalSwitch, Address hop) implements Query<List<Link>> {
    @Override
    public List<Link> answer(Reads network) {
      var field = HeaderField.DESTINATION;
      var byLink = network.ask(new Neighbours.Of(logicalSwitch, field)).byLink();
      return network.ask(new SwitchModel.Of(logicalSwitch)).links().stream()
          .filter(link -> byLink.get(link.port()).possible().has(field, hop))
          .toList();
    }
  }

  /**
   * The links whose routers may pass a packet for one of their addresses on to the target, as the
   * second router of its path. Without replies, that does not depend on the first one.
   */
  private record LinksTowards(UUID logicalSwitch, Party target, Mode mode)
      implements Query<List<Link>> {
    @Override
    public List<Link> answer(Reads network) {
      var neighbours = network.ask(new Neighbours.Of(logicalSwitch, HeaderField.DESTINATION));
      return network.ask(new SwitchModel.Of(logicalSwitch)).links().stream()
          .filter(link -> leadsOn(link, neighbours.byLink().get(link.port()).possible(), network))
          .toList();
    }

    private boolean leadsOn(Link link, PacketSet held, Reads network) {
      if (mode == Mode.USUAL_WAY && Lookalikes.keeps(link, held, target, network)) {
        return false;
      }
      var walk = Walk.ofAll(target, mode, network);
      var second = new Path(Set.of(), 1);
      return held.overlaps(
          RouterWalk.enter(walk, link.router(), Optional.empty(), held, second).possible());
    }
  }

  private boolean isLearned(Link link, Optional<Address> via, PacketSet packet) {
    return Neighbours.Learned.at(link, network)
        .contains(via.orElseGet(() -> packet.first().destination()));
  }

  private Passage toRouter(Link link, PacketSet scope, Path path) {
    var rest =
        delivery.through(
            Part.all(link.port()),
            scope,
            some -> RouterWalk.enter(walk, link.router(), Optional.of(from), some, path));
    return link.clear()
        ? rest
        : walk.noted(
            rest.withSure(walk.space.none()),
            Role.DOUBTS,
            Cause.row(LogicalRouterPort.class, link.router().uuid()),
            "shares an address with another port");
  }

  /** The packets that may get into linked switches. */
  private List<Passage> leave(PacketSet scope) {
    var ways = new ArrayList<Passage>();
    for (var exit : model.patches()) {
      ways.add(
          walk.pass(
              scope,
              crossing.leaving(from, exit),
              rest -> unknown(rest, exit, "links two switches")));
    }
    return ways;
  }

  Passage unknown(PacketSet scope, PortClass port, String verb) {
    var row = Cause.row(LogicalSwitchPort.class, port.port(network));
    return walk.unknown(scope, new Nodes.SwitchNode(logicalSwitch), row, verb);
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
}
