package io.heddle.feature.acl;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.acl.Filters.Filter;
import io.heddle.feature.gateway.Gateways.Place;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Register;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.UplinkBands;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.rule.RuleSet;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.Routing.RouterPortBehind;
import io.heddle.framework.topology.Segments.Linked;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.Port;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Accepts replies and ICMP errors that leave a switch by a port without a zone, such as that of a
 * router. The port of the VM that sent them knows their connection, and its rules have accepted
 * them. As in OVN, this ({@link Flag#ANSWER}) does not hold for a gateway on another chassis.
 * Tunnels carry it only to ports that OVN passes on the sender's chassis.
 */
final class Answers {
  /** Priority above those of all rules and of flows for connections. */
  private static final int ACCEPTED = 64_950;

  private static final String CHECKED =
      "accepted, because it belongs to a connection of the port that sent it";

  private Answers() {}

  static void emit(Emission.Sink out) {
    // All other ports on other chassis have a zone.
    out.flow(
        new Layer.Pipeline(),
        Flow.of(Table.UPLINK, UplinkBands.OTHERS, Match.ALL, Action.clear(Flag.ANSWER)).proceed());
  }

  /** Whether replies to a router keep their flag on the way to another chassis. */
  static boolean followsTunnels(Port toRouter, Reads network) {
    return place(toRouter, network).filter(Place::routesIntoNetwork).isPresent();
  }

  /** Clears the flag where a gateway passes the replies of its own VMs to an earlier gateway. */
  static void emitStandbys(Port toRouter, Reads network, Emission.Sink out) {
    var gateways = place(toRouter, network).map(place -> place.chassis(network)).orElse(List.of());
    if (gateways.size() < 2) {
      return;
    }
    var frames = Match.of(Field.DATAPATH, toRouter.datapath()).and(Field.OUTPORT, toRouter.key());
    for (int own = 1; own < gateways.size(); own++) {
      if (network.ask(new HasPorts(new Site(toRouter.logicalSwitch(), gateways.get(own))))) {
        for (var earlier : gateways.subList(0, own)) {
          var there = frames.and(Field.CHASSIS, network.ask(new ChassisKey(earlier)));
          out.flow(
              new Layer.Host(gateways.get(own)),
              Flow.of(
                      Table.UPLINK,
                      UplinkBands.FROM_STANDBYS.top(),
                      there,
                      Action.clear(Flag.ANSWER),
                      Action.clear(Flag.FROM_STANDBY))
                  .proceed());
        }
      }
    }
  }

  private record HasPorts(Site site) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return !network.related(BoundPorts.PORTS_AT, site).isEmpty();
    }
  }

  private static Optional<Place> place(Port toRouter, Reads network) {
    return network
        .ask(new RouterPortBehind(toRouter.uuid()))
        .map(port -> network.ask(new PlaceOf(port.uuid())));
  }

  /** As in OVN, load balancers alone exempt no reply from the rules. */
  static boolean areAccepted(Filter filter) {
    return filter.usual()
        || filter.traits().contains(Filters.Trait.STATEFUL)
        || (filter.tiers(RuleSet.LEAVING) == 0 && !filter.drops());
  }

  /** Lets tunnels carry the flag of packets to a port. */
  static Flow sent(Match here, int outport) {
    return Flow.of(Table.UPLINK, UplinkBands.MARKED_REPLIES, here.and(Field.OUTPORT, outport))
        .proceed();
  }

  static void emitAccepted(Match here, Layer layer, Emission.Sink out) {
    var answer = Flag.ANSWER.bit();
    var leaving = here.and(Field.FLAGS, answer, answer.or(Register.ZONE.bits()));
    out.flow(
        layer,
        Tables.passed(Flow.of(Tables.first(true), ACCEPTED, leaving), true),
        Decision.without(CHECKED));
  }

  static void emitSwitch(
      UUID logicalSwitch, Match here, Layer layer, Reads network, Emission.Sink out) {
    if (network.ask(new Linked(logicalSwitch))) {
      // The other chassis may find the address behind a link.
      out.flow(layer, sent(here, ReservedPorts.SOMEWHERE));
    }
  }
}
