package io.heddle.feature.multicast;

import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.gateway.ActiveGateway;
import io.heddle.feature.multicast.Relays.Relayed;
import io.heddle.feature.multicast.Relays.Side;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.LocateBands;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Routing.RouterName;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.model.problem.Impact;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Forwards multicast between the switches of routers with {@code mcast_relay}. A switch gives its
 * routers a copy of each packet. They decrement its TTL and copy it to their other switches that
 * have members of its group. That happens on the sender's chassis, also in further routers ({@link
 * RelayChains}). {@link GatewayRelay} has the differences for switches with a physical network.
 */
public final class MulticastRelay implements Feature {
  static final int STANDBY = 130;
  private static final int MESSAGES = 120;
  private static final int EXPIRED = 110;
  private static final int ONE_LINK = 105;
  private static final int GROUP = 100;
  private static final int OTHERS = 90;

  @Override
  public List<Relation<?, ?>> relations() {
    return Relays.RELATIONS;
  }

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.fixed(MulticastRelay::emitExpired),
        Rule.forEach(Domain.keys(Relays.OF_SWITCH), MulticastRelay::emitEntry),
        Rule.forEach(Domain.keys(Relays.OF_ROUTER), MulticastRelay::emitRouter),
        Rule.forEach(Domain.keys(Relays.MEMBERS), MulticastRelay::emitGroup),
        Rule.forEach(
            Domain.keys(Relays.MACHINES),
            (relayed, network, out) -> {
              if (network.related(Relays.MEMBERS, relayed).isEmpty()) {
                emitGroup(relayed, network, out);
              }
            }));
  }

  /** From a switch into its routers, on the chassis of the sender. */
  private static void emitEntry(UUID logicalSwitch, Reads network, Emission.Sink out) {
    var sides =
        network.related(Relays.OF_SWITCH, logicalSwitch).stream().sorted(Side.ORDER).toList();
    if (sides.get(0).physical()) {
      GatewayRelay.emitEntry(sides, network, out);
      return;
    }
    var copies = sides.stream().map(side -> Relays.copy(side, List.of())).toList();
    var sent =
        Match.of(Field.DATAPATH, network.ask(new DatapathKey(logicalSwitch)))
            .and(Flag.FROM_TUNNEL, false);
    out.flow(
        new Layer.Datapath(logicalSwitch),
        Flow.of(Table.MULTICAST, 100, sent, copies).then(Stage.AFTER_LOOKUP));
    sides.stream()
        .mapToLong(Side::mac)
        .distinct()
        .forEach(mac -> emitRelayed(logicalSwitch, mac, network, out));
  }

  /**
   * Copies packets from a router for the members in a switch, but not into linked switches, from
   * where they could return to the router.
   */
  private static void emitRelayed(UUID logicalSwitch, long mac, Reads network, Emission.Sink out) {
    int datapath = network.ask(new DatapathKey(logicalSwitch));
    for (int outport : List.of(ReservedPorts.MEMBERS, ReservedPorts.REPORTS)) {
      var relayed =
          Match.of(Field.DATAPATH, datapath).and(Field.OUTPORT, outport).and(Field.ETH_SRC, mac);
      out.flow(
          Relays.layer(logicalSwitch, network),
          Flow.of(
                  Table.LOCATE,
                  LocateBands.RELAYED,
                  relayed,
                  Action.clone(resubmit(Stage.DELIVERY)),
                  load(Field.CHASSIS, ReservedPorts.EVERYWHERE))
              .then(Stage.TRANSMISSION));
    }
  }

  /** Packets that may not leave their network. Their senders get no error (RFC 1812, 5.3.1). */
  private static void emitExpired(Emission.Sink out) {
    for (var family : Family.values()) {
      for (int ttl : List.of(0, 1)) {
        var expired = family.packets().and(Field.IP_TTL, ttl);
        out.flow(new Layer.Pipeline(), Flow.of(Table.MULTICAST_RELAY, EXPIRED, expired));
      }
    }
  }

  private static void emitRouter(UUID router, Reads network, Emission.Sink out) {
    var layer = network.ask(new RouterDomain(router));
    var sides = network.related(Relays.OF_ROUTER, router).stream().sorted(Side.ORDER).toList();
    sides.forEach(side -> emitExit(side, layer, network, out));
    if (RelayChains.isTooLarge(router, network)) {
      out.problem(
          Impact.DEGRADED,
          "LogicalRouter",
          network.ask(new RouterName(router)),
          "is one of more than "
              + MulticastLimits.CHAINED_ROUTERS
              + " connected routers with options:mcast_relay, the limit, so multicast passes"
              + " only one of them; remove the option from some");
    }
    var flooding = sides.stream().filter(Side::floods).toList();
    if (flooding.isEmpty()) {
      return;
    }
    var here = Match.of(Field.DATAPATH, sides.get(0).datapath());
    var copies = copies(flooding.stream());
    out.flow(layer, Flow.of(Table.MULTICAST_RELAY, ONE_LINK, Groups.LINK_LOCAL.to(here)));
    // Reports are for one link, but these ports get them too.
    Messages.all(here)
        .forEach(match -> out.flow(layer, Flow.of(Table.MULTICAST_RELAY, MESSAGES, match, copies)));
    for (var family : Family.values()) {
      out.flow(layer, Flow.of(Table.MULTICAST_RELAY, OTHERS, family.of(here), forwarded(copies)));
    }
  }

  /** Into the switch of a router's port, unless the packet came from there. */
  private static void emitExit(Side side, Layer layer, Reads network, Emission.Sink out) {
    var leaving = Match.of(Field.DATAPATH, side.datapath()).and(Field.OUTPORT, side.port());
    var back = leaving.and(Field.INPORT, side.port());
    out.flow(layer, Flow.of(Table.MULTICAST_RELAY_OUT, 200, back));
    Messages.all(leaving)
        .forEach(match -> out.flow(layer, into(side, 110, match, ReservedPorts.REPORTS, network)));
    out.flow(layer, into(side, 100, leaving, ReservedPorts.MEMBERS, network));
    if (side.physical()) {
      GatewayRelay.emitExit(side, layer, network, out);
    }
  }

  private static Flow into(Side side, int priority, Match match, int outport, Reads network) {
    var actions = new ArrayList<Action>();
    actions.add(ctClear());
    actions.add(load(Field.ETH_SRC, side.mac()));
    if (outport == ReservedPorts.MEMBERS) {
      RelayChains.after(side, network).forEach(next -> actions.add(Relays.copy(next, List.of())));
    }
    actions.add(load(Field.DATAPATH, side.switchDatapath()));
    actions.add(load(Field.INPORT, side.switchPort()));
    actions.add(load(Field.OUTPORT, outport));
    if (side.physical()) {
      actions.addAll(ActiveGateway.of(side.gateways(), network));
    }
    return Flow.of(Table.MULTICAST_RELAY_OUT, priority, match, actions)
        .then(side.physical() ? Stage.TRANSMISSION : Stage.AFTER_LOOKUP);
  }

  private static void emitGroup(Relayed relayed, Reads network, Emission.Sink out) {
    var members =
        Stream.of(Relays.MEMBERS, Relays.MACHINES)
            .flatMap(some -> network.related(some, relayed).stream());
    var flooding =
        network.related(Relays.OF_ROUTER, relayed.router()).stream().filter(Side::floods);
    var sides = Stream.concat(members, flooding).distinct().sorted(Side.ORDER).toList();
    var here = Match.of(Field.DATAPATH, sides.get(0).datapath());
    var ip = relayed.group();
    out.flow(
        network.ask(new RouterDomain(relayed.router())),
        Flow.of(
            Table.MULTICAST_RELAY,
            GROUP,
            here.andDestination(ip),
            forwarded(copies(sides.stream()))));
  }

  private static List<Action> copies(Stream<Side> sides) {
    return sides
        .map(
            side ->
                Action.clone(load(Field.OUTPORT, side.port()), resubmit(Table.MULTICAST_RELAY_OUT)))
        .toList();
  }

  private static List<Action> forwarded(List<Action> copies) {
    var actions = new ArrayList<>(List.of(Action.decTtl()));
    actions.addAll(copies);
    return actions;
  }
}
