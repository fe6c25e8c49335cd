package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.network.Cause.Role;
import io.heddle.analysis.reach.network.Rewrites.Origin;
import io.heddle.analysis.reach.network.SwitchWalk.Ways;
import io.heddle.analysis.reach.network.SwitchWalk.WaysOf;
import io.heddle.analysis.reach.network.Walk.Mode;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.v1.LogicalSwitch;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Follows packets from the ports that send them: through port security, ACLs and services. */
public final class SenderWalk {
  private SenderWalk() {}

  /**
   * The packets of ports that fare alike after their first ACLs.
   *
   * @param sample the class of some of them
   */
  public record Departure(PortClass sample, PartAddresses packets) {}

  /** What the further way of a class's packets depends on. */
  private record Likeness(PortClass seen, Estimate balanced, Estimate untracked) {}

  /** The departures of a party in one switch. They do not depend on the target. */
  public record Departures(Party party, UUID logicalSwitch, Mode mode, boolean forges)
      implements Query<List<Departure>> {
    @Override
    public List<Departure> answer(Reads network) {
      return network.ask(
          new OfParts(party.parts(logicalSwitch, network), logicalSwitch, mode, forges));
    }
  }

  /** Parties with the same ports in a switch share the answer, as most guards with "any" do. */
  private record OfParts(List<Part> all, UUID logicalSwitch, Mode mode, boolean forges)
      implements Query<List<Departure>> {
    @Override
    public List<Departure> answer(Reads network) {
      var space = Packets.space(network);
      var crossing = new Crossing(logicalSwitch, network);
      var alike = new LinkedHashMap<Likeness, List<Part>>();
      for (var part : all) {
        var likeness =
            new Likeness(
                seen(part.of(), mode, network),
                crossing.balanced(part.of()).passing(),
                crossing.untracked(part.of(), Direction.REQUEST));
        alike.computeIfAbsent(likeness, none -> new ArrayList<>()).add(part);
      }
      var departures = new ArrayList<Departure>();
      for (var parts : alike.values()) {
        var each =
            parts.stream().map(part -> network.ask(new Accepted(part, mode, forges))).toList();
        var own = space.union(each.stream().map(PartAddresses::own).toList());
        var passing = Estimate.union(each.stream().map(PartAddresses::passing).toList(), space);
        departures.add(new Departure(parts.get(0).of(), new PartAddresses(own, passing)));
      }
      return departures;
    }
  }

  /** The packets that some ports send and their first ACLs accept. */
  private record Accepted(Part part, Mode mode, boolean forges) implements Query<PartAddresses> {
    @Override
    public PartAddresses answer(Reads network) {
      var sent = network.ask(new PartAddresses.Sent(part, mode, forges));
      var passing = sent.passing();
      for (var condition : entering(part.of(), mode, network)) {
        passing = passing.and(condition.passing());
      }
      return new PartAddresses(sent.own(), passing);
    }
  }

  /** The first ACLs, and what a VM needs before it sends by its routes. */
  private static List<Condition> entering(PortClass port, Mode mode, Reads network) {
    var in = port.logicalSwitch();
    var conditions = new ArrayList<>(new Crossing(in, network).entering(port));
    if (mode == Mode.ANY_WAY || port.type() != PortClass.Type.VM) {
      return conditions;
    }
    conditions.addAll(new ArpExchange(in, network).asking(port));
    if (mode == Mode.CONVERSATION) {
      conditions.addAll(
          network.ask(new HostRoutes.Of(in, Direction.REQUEST, true)).served(port, network));
    }
    if (SwitchModel.of(port, network).balances()) {
      conditions.add(
          network
              .ask(new HostRoutes.Of(in, Direction.REQUEST, mode == Mode.CONVERSATION))
              .condition(network.ask(new Sendable(in, mode)), in, network));
    }
    return conditions;
  }

  /** A service of the switch gets only the packets for which the VM finds a next hop. */
  private record Sendable(UUID logicalSwitch, Mode mode) implements Query<Estimate> {
    @Override
    public Estimate answer(Reads network) {
      var routes =
          network.ask(
              new HostRoutes.Of(logicalSwitch, Direction.REQUEST, mode == Mode.CONVERSATION));
      var routers =
          network.ask(new Neighbours.Of(logicalSwitch, HeaderField.DESTINATION)).routers();
      var direct = routes.to(HostRoutes.Next.DIRECT);
      var services =
          network.ask(network.ask(new SwitchModel.Of(logicalSwitch)).services()).selected();
      return routes
          .toRouters(Optional.empty())
          .or(
              new Estimate(
                  direct.sure().and(routers.sure()), direct.possible().or(routes.elsewhere())))
          .or(Estimate.exactly(services.not()));
    }
  }

  /** A class as far as later ACLs can see it. */
  public static PortClass seen(PortClass ports, Mode mode, Reads network) {
    return mode == Mode.CONVERSATION
            || network.ask(new SwitchRules.Of(ports.logicalSwitch())).namesSenders()
        ? ports
        : ports.anonymous();
  }

  /** The packets of a departure that reach the target. A port may reach itself in its switch. */
  public static Passage of(Departure departure, Walk walk) {
    return balance(walk, departure.sample(), walk.target, walk.space.all())
        .and(departure.packets().passing());
  }

  /** The packets of one port that reach other ports of the target. */
  public static Passage of(UUID port, boolean forges, PacketSet scope, Walk walk) {
    var network = walk.network;
    var part = Part.all(PortClass.of(port, network)).one(port);
    var receivers =
        walk.target.has(port, network) ? new Party.Without(walk.target, Set.of(port)) : walk.target;
    var conditions = new ArrayList<Condition>();
    conditions.add(
        network
            .ask(new PartAddresses.Sent(part, walk.mode, forges))
            .condition(part, HeaderField.SOURCE, network));
    conditions.addAll(entering(part.of(), walk.mode, network));
    return walk.pass(scope, conditions, rest -> balance(walk, part.of(), receivers, rest));
  }

  private static Passage balance(Walk walk, PortClass from, Party receivers, PacketSet scope) {
    var network = walk.network;
    var model = SwitchModel.of(from, network);
    var crossing = new Crossing(from.logicalSwitch(), network);
    var seen = seen(from, walk.mode, network);
    Function<PacketSet, Ways> ways =
        packets ->
            walk.explains
                ? new SwitchWalk(walk, seen).ways(receivers, packets)
                : network.ask(new WaysOf(seen, walk.target, receivers, walk.mode));
    var late = crossing.balanced(from);
    BiFunction<PacketSet, Origin, Passage> next =
        (packets, origin) ->
            walk.pass(
                packets,
                late,
                rest ->
                    origin == Origin.NOTHING
                        ? ways.apply(rest).direct()
                        : ways.apply(rest).balanced());
    if (!model.balances()) {
      return next.apply(scope, Origin.NOTHING);
    }
    var all = walk.space.all();
    var translated =
        walk.explains
            ? RewriteWalk.through(walk, network.ask(model.services()), scope, next)
            : network.ask(
                new Balanced(
                    model.services(),
                    next.apply(all, Origin.NOTHING),
                    next.apply(all, Origin.SERVICE),
                    walk.target,
                    walk.mode));
    var balanced = unlessHairpin(walk, from, translated, scope);
    var untracked = crossing.untracked(from, Direction.REQUEST);
    boolean unclear =
        from.type() == PortClass.Type.UPLINK
            || (walk.mode == Mode.CONVERSATION && crossing.maySkipReplies(from));
    if (!unclear && untracked.possible().isEmpty()) {
      return balanced;
    }
    var services = network.ask(model.services()).selected();
    var skipping = untracked.and(services);
    var outcomes = new ArrayList<Passage>();
    if (!scope.within(skipping.sure())) {
      outcomes.add(balanced.and(skipping.not()));
    }
    if (scope.overlaps(skipping.possible())) {
      outcomes.add(next.apply(scope, Origin.NOTHING).and(skipping));
    }
    var both = walk.any(outcomes, scope);
    var doubtful = unclear ? services : skipping.possible().minus(skipping.sure());
    var result = both.withSure(both.sure().minus(doubtful));
    return walk.explains && scope.overlaps(doubtful)
        ? walk.noted(
            result,
            Role.DOUBTS,
            Cause.row(LogicalSwitch.class, from.logicalSwitch()),
            "may or may not track its connection to a service")
        : result;
  }

  /** A back end's packet for its own address may return to it, whatever its MAC address is. */
  private static Passage unlessHairpin(Walk walk, PortClass from, Passage way, PacketSet scope) {
    if (walk.mode != Mode.ANY_WAY || way.sure().isEmpty()) {
      return way;
    }
    var services = SwitchModel.of(from, walk.network).services();
    var hairpins = walk.network.ask(new ServiceRewrites.Hairpins(services));
    var result = way.withSure(way.sure().minus(hairpins));
    return walk.explains && scope.overlaps(hairpins)
        ? walk.noted(
            result,
            Role.DOUBTS,
            Cause.row(LogicalSwitch.class, from.logicalSwitch()),
            "may send it back to its sender")
        : result;
  }

  /** Switches with the same services and the same ways onward share the answer. */
  private record Balanced(
      ServiceRewrites services, Passage direct, Passage balanced, Party target, Mode mode)
      implements Query<Passage> {
    @Override
    public Passage answer(Reads network) {
      var walk = Walk.ofAll(target, mode, network);
      return RewriteWalk.through(
          walk,
          network.ask(services),
          walk.space.all(),
          (packets, origin) -> origin == Origin.NOTHING ? direct : balanced);
    }
  }
}
