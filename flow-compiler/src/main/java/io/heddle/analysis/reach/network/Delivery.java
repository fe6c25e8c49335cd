package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.network.Cause.Role;
import io.heddle.analysis.reach.network.PhysicalSegment.KnownOutside;
import io.heddle.analysis.reach.network.Walk.Mode;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Reads;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Topology;
import io.heddle.model.net.Address;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/** The last step of packets that have entered a switch by one port: out of another one. */
final class Delivery {
  private final Walk walk;
  private final Reads network;
  private final PortClass from;
  private final UUID logicalSwitch;
  private final Crossing crossing;

  Delivery(Walk walk, PortClass from) {
    this.walk = walk;
    this.network = walk.network;
    this.from = from;
    this.logicalSwitch = from.logicalSwitch();
    this.crossing = new Crossing(logicalSwitch, network);
  }

  /**
   * Continues with the packets that leave by some ports, and whose replies get back to this
   * switch's entrance if the walk is about conversations.
   */
  Passage through(Part to, PacketSet scope, Function<PacketSet, Passage> next) {
    var conditions = new ArrayList<Condition>();
    if (walk.mode != Mode.ANY_WAY) {
      conditions.addAll(
          new ArpExchange(logicalSwitch, network).answered(from, to, HeaderField.DESTINATION));
    }
    conditions.add(crossing.leaving(from, to.of()));
    return walk.pass(scope, conditions, rest -> returned(to.of(), next.apply(rest), rest));
  }

  private Passage returned(PortClass server, Passage rest, PacketSet scope) {
    if (walk.mode != Mode.CONVERSATION || rest.onPath().isEmpty()) {
      return rest;
    }
    var arp = new ArpExchange(logicalSwitch, network);
    var conditions = new ArrayList<>(arp.asking(server));
    conditions.addAll(arp.answered(server, Part.all(from), HeaderField.SOURCE));
    conditions.add(crossing.replies(from, server));
    var sent = rest;
    if (server.type() == PortClass.Type.VM) {
      var routes = network.ask(new HostRoutes.Of(logicalSwitch, Direction.REPLY, true));
      conditions.addAll(routes.served(server, network));
      sent = sentBack(routes, PartAddresses.relayed(server, network), rest, scope);
    } else if (server.type().isOutside()) {
      SwitchModel.of(from, network).links().stream()
          .filter(link -> link.port().equals(from))
          .forEach(
              link ->
                  conditions.add(new KnownOutside(link, HeaderField.SOURCE).condition(network)));
    }
    return walk.replied(sent, scope, conditions);
  }

  /** A VM sends a reply by its own routes, wherever the request came from. */
  private Passage sentBack(HostRoutes routes, PacketSet relayed, Passage rest, PacketSet scope) {
    var field = HeaderField.SOURCE;
    var direct = routes.to(HostRoutes.Next.DIRECT);
    var neighbours = network.ask(new Neighbours.Of(logicalSwitch, field));
    PacketSet back;
    var past = walk.space.none();
    if (from.type() == PortClass.Type.LINK) {
      // After a service of the switch, a request passes the router and its reply does not.
      var rules = network.ask(new SwitchRules.Of(logicalSwitch));
      var near =
          SwitchModel.of(from, network).balances() && (rules.stateful() || !rules.namesSenders())
              ? network
                  .ask(new PhysicalSegment.TakenIn(logicalSwitch, field))
                  .sure()
                  .minus(neighbours.routers().possible())
              : walk.space.none();
      past = direct.possible().and(near);
      back =
          routes
              .to(HostRoutes.Next.of(from))
              .sure()
              .or(direct.sure().and(neighbours.byLink().get(from).sure().or(near)));
    } else {
      back =
          from.type().isOutside()
              ? direct.sure().or(routes.to(HostRoutes.Next.OUTSIDE).sure())
              : direct.sure();
    }
    back = back.or(relayed);
    var astray =
        direct.possible().or(routes.toRouters(Optional.empty()).possible()).or(routes.elsewhere());
    var both = rest.replied(Estimate.exactly(back), astray.minus(back).or(past));
    return walk.explains && scope.overlaps(rest.onPath())
        ? both.then(
            routes
                .condition(new Estimate(back, astray), logicalSwitch, network)
                .cause()
                .apply(scope))
        : both;
  }

  /**
   * The packets that arrive at ports of this switch.
   *
   * @param via the next hop that a router has chosen
   */
  Passage deliver(List<Part> receivers, Optional<Address> via, boolean routed, PacketSet scope) {
    var ways = new ArrayList<Passage>();
    for (var part : receivers) {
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
      var gets = addresses.condition(part, HeaderField.DESTINATION, network);
      ways.add(
          through(part, scope, rest -> walk.pass(rest, gets, any -> Passage.of(walk.space.all()))));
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
  private Passage forwarded(Address via, PacketSet scope) {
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

  private Optional<Topology.Port> owner(Address ip) {
    return Addressing.owner(
        network, Addressing.PORTS_WITH_IP, new Addressing.SwitchAddress(logicalSwitch, ip));
  }

  /** The packets that some ports receive if a router sends them to a next hop. */
  private PartAddresses atHop(Part part, Address via) {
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
      free =
          free.minus(
              Neighbours.ofHop(
                  PhysicalSegment.taken(part.of(), field, network).addresses(),
                  field,
                  Optional.of(via)));
      var passing = free.and(space.subnets(field, ports.get(0).permitted()));
      return new PartAddresses(
          space.none(), ports.get(0).doubt().isEmpty() ? passing : passing.doubted());
    }
    // A VM may answer when the router asks for an address that no port has.
    boolean claims = walk.mode == Mode.ANY_WAY && !free.possible().isEmpty();
    return neighbours.unclear().has(field, via)
            || ports.stream()
                .anyMatch(port -> port.open() || port.has(via) || (claims && port.permits(via)))
        ? maybe
        : none;
  }
}
