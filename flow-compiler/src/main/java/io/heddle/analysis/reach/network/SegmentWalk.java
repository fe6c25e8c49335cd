package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.network.Cause.Role;
import io.heddle.analysis.reach.network.RouterWalk.Path;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Reads;
import io.heddle.model.net.Address;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;

/** Follows packets across a physical network, from one switch into the others there. */
final class SegmentWalk {
  private final SwitchWalk in;
  private final Walk walk;
  private final Reads network;
  private final PortClass from;
  private final UUID logicalSwitch;
  private final SwitchModel model;

  SegmentWalk(SwitchWalk in) {
    this.in = in;
    this.walk = in.walk;
    this.network = walk.network;
    this.from = in.from;
    this.logicalSwitch = in.logicalSwitch;
    this.model = in.model;
  }

  /** The packets that cross a physical network to the owner of their next hop's address. */
  List<Passage> to(Optional<Address> via, PacketSet scope, Path path) {
    if (model.shared().isEmpty()) {
      return List.of();
    }
    var field = HeaderField.DESTINATION;
    var here =
        Neighbours.ofHop(
            network.ask(new PhysicalSegment.TakenIn(logicalSwitch, field)), field, via);
    return across(
        scope.minus(here.sure()),
        (beyond, rest) -> {
          var there = network.ask(new PhysicalSegment.TakenIn(beyond.logicalSwitch, field));
          var vms = beyond.vms();
          if (vms.isEmpty()
              && !rest.overlaps(Neighbours.ofHop(there, field, via).possible())
              && beyond.model.patches().isEmpty()
              && !beyond.model.balances()) {
            return walk.nothing();
          }
          var contested =
              Estimate.exactly(PhysicalSegment.taken(beyond.from, field, network).contested());
          var ways =
              walk.any(
                  List.of(
                      beyond.delivery.deliver(vms, via, true, rest),
                      beyond.onward(via, rest, path)),
                  rest);
          var only =
              Estimate.exactly(walk.space.all())
                  .doubting(Neighbours.ofHop(contested, field, via).possible());
          var row = Cause.row(LogicalSwitch.class, beyond.logicalSwitch);
          return walk.pass(
                  rest,
                  Condition.of(
                      only,
                      row,
                      "",
                      "shares an address with another switch of its physical network",
                      network),
                  any -> ways)
              .and(here.not());
        });
  }

  /**
   * The packets that enter other switches of the same physical networks.
   *
   * @param next continues there, after the ACLs for frames that enter
   */
  List<Passage> across(PacketSet scope, BiFunction<SwitchWalk, PacketSet, Passage> next) {
    var ways = new ArrayList<Passage>();
    for (var exit : model.shared()) {
      if (exit.equals(from) || scope.isEmpty()) {
        continue;
      }
      if (from.type().isOutside()) {
        ways.add(
            walk.pass(
                scope,
                in.crossing.leaving(from, exit),
                rest -> in.unknown(rest, exit, "joins two physical networks")));
        continue;
      }
      ways.add(
          in.delivery.through(
              Part.all(exit),
              scope,
              rest ->
                  walk.any(
                      PhysicalSegment.joined(exit, network).stream()
                          .filter(other -> !other.port().logicalSwitch().equals(logicalSwitch))
                          .map(
                              other ->
                                  new SegmentWalk(new SwitchWalk(walk, other.port()))
                                      .arrived(other.plain(), rest, next))
                          .toList(),
                      rest)));
    }
    return ways;
  }

  /** The packets that another switch has sent into the physical network of this walk's port. */
  private Passage arrived(
      boolean plain, PacketSet scope, BiFunction<SwitchWalk, PacketSet, Passage> next) {
    var services = model.balances() ? network.ask(model.services()).selected() : walk.space.none();
    var ways = new ArrayList<Passage>();
    var direct = in.entered(scope, rest -> next.apply(in, rest));
    ways.add(direct.withSure(direct.sure().minus(services)));
    ways.add(in.unknown(scope.and(services), from, "may pass it to a service of its switch"));
    if (new Party.Outside().parts(logicalSwitch, network).size() > 1) {
      ways.add(
          in.unknown(scope, from, "is one of several ports of its switch into physical networks"));
    }
    var all = walk.any(ways, scope);
    if (plain || !scope.overlaps(all.possible())) {
      return all.and(Estimate.exactly(scope));
    }
    var row = Cause.row(LogicalSwitchPort.class, from.port(network));
    var tagged =
        new Passage(walk.space.none(), walk.space.none(), all.possible().and(scope), all.trail());
    return walk.explains
        ? tagged.then(
            Cause.of(
                Role.DOUBTS,
                row,
                "may get it from another VLAN, depending on its tags (vlan-passthru, ethtype)",
                network))
        : tagged;
  }
}
