package io.heddle.feature.gateway;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.move;
import static io.heddle.framework.flow.Action.set;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.fabric.NextHopMacs;
import io.heddle.feature.gateway.GatewayPeers.Seat;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.gateway.Passages.Exit;
import io.heddle.feature.neighbour.NeighbourReply;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RoutingTables.ActiveGatewayBands;
import io.heddle.framework.flow.RoutingTables.ToGatewayBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.UplinkBands;
import io.heddle.framework.pipeline.ProviderAddresses;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.ConnectedDatapaths;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.model.net.Address;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Sends packets that leave a router by a gateway port to the active gateway of the port. Only this
 * chassis forwards them. They take the same path as all packets whose next hop another chassis has
 * to find. The active gateway alone replies to hosts of the physical network that ask for the
 * port's addresses.
 */
public final class GatewayPorts implements Feature {
  // Priorities of the flows that choose a gateway. A host may have all three.
  private static final int ON_GATEWAY = 30;
  private static final int IN_ROUTER = 11;
  private static final int IN_SWITCH = 10;

  // Priorities of the flows for frames that enter a router on a gateway with a physical network.
  private static final int FROM_OWN_LINK = 34;
  private static final int FROM_OTHER_LINKS = 33;
  private static final int HAIRPINS = 32;
  private static final int FROM_OWN_PORTS = 31;

  /** Only gateways pass frames on that came by a tunnel. */
  private static final int FROM_TUNNELS = 20;

  @Override
  public List<Relation<?, ?>> exports() {
    return Relation.all(Passages.RELATIONS, LocalRouting.RELATIONS);
  }

  @Override
  public List<Relation<?, ?>> relations() {
    return GatewayPeers.RELATIONS;
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.fixed(GatewayPorts::emitDeparture),
        Rule.forEach(Domain.keys(Passages.SWITCHES_BY_GATEWAY), GatewayPorts::emitGateway),
        Rule.forEach(Domain.rows(LogicalRouterPort.class), GatewayPorts::emit),
        Rule.forEach(Domain.keys(Passages.ANY_CHOICE), (once, network, out) -> emitChoice(out)),
        Rule.forEach(Domain.keys(Passages.DESIGNATED), DesignatedGateways::report),
        Rule.forEach(Domain.keys(Passages.CHOICES_IN), GatewayPorts::emitSwitch),
        Rule.forEach(Domain.keys(Passages.CHOICES), GatewayPorts::emitList));
  }

  private static void emitChoice(Emission.Sink out) {
    var layer = new Layer.Pipeline();
    out.flow(layer, Flow.of(Table.GATEWAY_LIST, 1, Match.ALL, load(Field.GATEWAY_LIST, 0)));
    var none = Match.of(Field.GATEWAY_LIST, 0);
    out.flow(layer, Flow.of(Table.GATEWAY_CHOICE, 1, none).then(Table.NEIGHBOUR));
    var tunnelled = Match.ALL.and(Flag.FROM_TUNNEL, true);
    out.flow(layer, Flow.of(Table.GATEWAY_ENTRANCE, FROM_TUNNELS, tunnelled).then(Stage.DELIVERY));
    // By a tunnel, since the physical network may be where the frame came from.
    var passed = Match.ALL.and(Flag.FROM_STANDBY, true);
    out.flow(
        layer,
        Flow.of(Table.UPLINK, UplinkBands.FROM_STANDBYS, passed, clear(Flag.FROM_STANDBY))
            .proceed());
    // Hosts use the first gateway until they can watch several.
    var unknown = ActiveGateway.unknown(Match.ALL);
    var toFirst = List.of(clear(Flag.FROM_STANDBY), move(Field.FIRST_GATEWAY, Field.CHASSIS));
    out.flow(layer, Flow.of(Table.UPLINK, UplinkBands.FIRST_GATEWAY, unknown, toFirst).proceed());
  }

  private static void emitDeparture(Emission.Sink out) {
    // Other packets skip the tables for gateways, because look-ups are limited (Bounds.LOOKUPS).
    // They may have left another router by a gateway port before.
    out.flow(
        new Layer.Pipeline(),
        Flow.of(
                Table.ACTIVE_GATEWAY,
                ActiveGatewayBands.NO_GATEWAY,
                Match.ALL,
                Action.clear(Flag.BY_GATEWAY))
            .then(Table.NEIGHBOUR));
    for (var family : Family.values()) {
      var leaving = family.of(Match.ALL.and(Flag.BY_GATEWAY, true));
      out.flow(
          new Layer.Pipeline(),
          Flow.of(
                  Table.TO_GATEWAY,
                  ToGatewayBands.GATEWAY_ELSEWHERE,
                  leaving,
                  NextHopMacs.search(family))
              .then(Stage.TRANSMISSION));
    }
  }

  private static void emitGateway(UUID gateway, Reads network, Emission.Sink out) {
    var own =
        Match.of(Field.CHASSIS, network.ask(new ChassisKey(gateway))).and(Flag.BY_GATEWAY, true);
    out.flow(
        new Layer.Host(gateway),
        Flow.of(Table.TO_GATEWAY, ToGatewayBands.GATEWAY_HERE, own).proceed());
  }

  private static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var place = network.ask(new PlaceOf(uuid));
    var port = network.ask(new RouterPortOf(uuid));
    if (place.everywhere() || port.isEmpty()) {
      return;
    }
    GatewayFaults.report(port.get(), place, network, out);
    if (place.isGateway() || !place.list().isEmpty(network)) {
      network
          .ask(new Passages.ExitOf(uuid))
          .filter(Exit::ownsMac)
          .ifPresent(exit -> emit(exit, network, out));
    }
  }

  private static void emit(Exit exit, Reads network, Emission.Sink out) {
    var leaving =
        Match.of(Field.DATAPATH, exit.at().datapath()).and(Field.ETH_SRC, exit.port().mac());
    var domain = exit.passage().inside();
    var list = exit.list();
    if (list.isEmpty(network)) {
      // Only packets that the chassis of their VM translates can leave.
      out.flow(domain, chosen(leaving, 0));
      out.flow(
          domain,
          Flow.of(Table.TO_GATEWAY, ToGatewayBands.NO_GATEWAY, leaving),
          Decision.of(exit.port().uuid(), "has no gateway"));
    } else if (list.isChoice()) {
      out.flow(domain, Flow.of(Table.GATEWAY_LIST, 10, leaving, list.select(network)));
    } else {
      out.flow(domain, chosen(leaving, network.ask(new ChassisKey(list.chassis(network).get(0)))));
    }
    var layer = new Layer.Gateways(exit.port().uuid());
    for (int uplink : list.uplinks(network)) {
      emitReplies(exit.port(), exit.at(), uplink, layer, network, out);
      if (list.isChoice()) {
        out.flow(layer, SharedPorts.claimed(exit, uplink, network));
      }
    }
    if (list.isChoice() && network.ask(new HostsVms(list))) {
      list.chassis(network)
          .forEach(gateway -> out.flow(new Layer.Host(gateway), hairpin(exit, gateway, network)));
    }
  }

  /** Whether one of these gateways has VMs of its own. Others need no flows for their frames. */
  private record HostsVms(GatewayList list) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return list.chassis(network).stream()
          .anyMatch(gateway -> !network.related(BoundPorts.SWITCHES_OF, gateway).isEmpty());
    }
  }

  /**
   * A frame that has left a router on its active gateway returns into that router there, even if
   * the gateway is cut off. In the physical network it would move the router's MAC address.
   */
  private static Flow hairpin(Exit exit, UUID gateway, Reads network) {
    var frames =
        fromHere(exit.list().packets(network))
            .and(Field.INPORT, exit.at().key())
            .and(Field.OUTPORT, exit.at().key())
            .and(Field.CHASSIS, network.ask(new ChassisKey(gateway)));
    return Flow.of(Table.GATEWAY_ENTRANCE, HAIRPINS, frames).then(Stage.EGRESS);
  }

  /**
   * Leaves out packets that a router has got by tunnel: hosts use a new gateway before its sessions
   * are up. The flag also excludes localports.
   */
  private static Match fromHere(Match frames) {
    return frames.and(Field.TUNNEL_ID, 0).and(Flag.FROM_TUNNEL, false);
  }

  private static Flow chosen(Match leaving, int gateway) {
    var actions = List.of(load(Field.CHASSIS, gateway), set(Flag.BY_GATEWAY));
    return Flow.of(Table.ACTIVE_GATEWAY, ActiveGatewayBands.ONE_GATEWAY, leaving, actions)
        .proceed();
  }

  private static void emitSwitch(UUID logicalSwitch, Reads network, Emission.Sink out) {
    var here = Match.of(Field.DATAPATH, network.ask(new DatapathKey(logicalSwitch)));

    out.flow(
        new Layer.Choice(logicalSwitch, List.of()),
        Flow.of(
                Table.ACTIVE_GATEWAY,
                ActiveGatewayBands.SEVERAL_GATEWAYS,
                here,
                GatewayList.OF_SENDER)
            .then(Table.GATEWAY_CHOICE));
  }

  /** Chooses the gateway for packets that leave the routers, and for frames that enter them. */
  private static void emitList(GatewayList list, Reads network, Emission.Sink out) {
    var gateways = list.chassis(network);
    if (gateways.isEmpty()) {
      return;
    }
    var packets = list.packets(network);
    var active = ActiveGateway.of(gateways, network);
    var to = list.logicalSwitch().orElseThrow();
    out.flow(list.layer(), leaving(IN_ROUTER, packets, active));
    out.flow(list.layer(), entering(IN_ROUTER, packets, active));
    out.flow(
        Presence.aboutRouters(to, ConnectedDatapaths.ofFrames(to, network), network),
        entering(IN_SWITCH, packets, active));
    for (int own = 0; own < gateways.size(); own++) {
      var layer = new Layer.Host(gateways.get(own));
      out.flow(layer, leaving(ON_GATEWAY, packets, active(own, list, network)));
      out.flow(layer, onGateway(ON_GATEWAY, packets, List.of(), own, gateways, network));
    }
    if (!Remotes.among(gateways, network)) {
      network
          .ask(new GatewayPeers.SeatsOf(list))
          .forEach(seat -> emitEntrance(seat, list, network, out));
    }
  }

  /** Separates the frames that enter routers on a gateway by their origin. */
  private static void emitEntrance(Seat seat, GatewayList list, Reads network, Emission.Sink out) {
    var gateways = list.chassis(network);
    int own = gateways.indexOf(seat.chassis());
    var layer = seat.layer();
    if (network.ask(new HostsVms(list))) {
      var local = passOn(own, gateways, network);
      local.addAll(ReplacedGateways.elsewhereIfReplaced(seat, network));
      out.flow(layer, entering(FROM_OWN_PORTS, fromHere(seat.packets()), local));
    }
    // An earlier gateway that works in the physical network has got these frames there.
    var lent = passOn(own, gateways, network);
    lent.addAll(ReplacedGateways.elsewhereIfOverLink(seat.sessions(seat.earlier(), network), seat));
    out.flow(
        layer, entering(FROM_OTHER_LINKS, seat.packets().and(BorrowedUplinks.SENT_ALREADY), lent));
    var passed = seat.packets().and(Field.INPORT, seat.uplink().key());
    var proof =
        seat.lenders(network).isEmpty()
            ? List.<Action>of()
            : List.of(BorrowedUplinks.prove(seat, network));
    out.flow(layer, onGateway(FROM_OTHER_LINKS, passed, proof, own, gateways, network));
    var direct = seat.packets().and(Field.IN_PORT, seat.uplink().ofport());
    out.flow(layer, onGateway(FROM_OWN_LINK, direct, List.of(), own, gateways, network));
  }

  private static Flow onGateway(
      int priority, Match frames, List<Action> first, int own, List<UUID> gateways, Reads network) {
    var actions = new ArrayList<>(first);
    if (own == 0) {
      actions.add(clear(Flag.FROM_TUNNEL));
      return Flow.of(Table.GATEWAY_ENTRANCE, priority, frames, actions).then(Stage.EGRESS);
    }
    actions.addAll(passOn(own, gateways, network));
    return entering(priority, frames, actions);
  }

  /** Chooses an earlier gateway that answers by tunnel, or else this one. */
  private static List<Action> passOn(int own, List<UUID> gateways, Reads network) {
    var actions = new ArrayList<>(List.of(clear(Flag.FROM_TUNNEL), set(Flag.FROM_STANDBY)));
    if (own > 0) {
      // The frame may go back to the chassis that it came from.
      actions.add(Action.mayReturn());
    }
    actions.addAll(ActiveGateway.at(own, gateways, network));
    return new ArrayList<>(own == 0 ? actions : ActiveGateway.orFirst(actions, gateways, network));
  }

  private static Flow leaving(int priority, Match packets, List<Action> active) {
    var actions = new ArrayList<>(active);
    actions.add(set(Flag.BY_GATEWAY));
    return Flow.of(Table.GATEWAY_CHOICE, priority, packets, actions).then(Table.TO_GATEWAY);
  }

  private static Flow entering(int priority, Match frames, List<Action> active) {
    return Flow.of(Table.GATEWAY_ENTRANCE, priority, frames, active).then(Stage.TRANSMISSION);
  }

  private static List<Action> active(int own, GatewayList list, Reads network) {
    var gateways = list.chassis(network);
    var place =
        network.ask(new GatewayPeers.SeatsOf(list)).stream()
            .filter(seat -> seat.chassis().equals(gateways.get(own)))
            .findFirst();
    var actions =
        new ArrayList<>(
            place
                .filter(seat -> own > 0)
                .map(seat -> ActiveGateway.at(own, gateways, seat, network))
                .orElseGet(() -> ActiveGateway.at(own, gateways, network)));
    boolean mayWait =
        own < gateways.size() - 1 || place.filter(seat -> seat.mayWait(network)).isPresent();
    if (mayWait && !Remotes.among(gateways, network)) {
      actions.addAll(ReplacedGateways.nobodyWhileWaiting());
    }
    return ActiveGateway.orFirst(actions, gateways, network);
  }

  /** Replies to hosts of the physical network; for an address of several ports, only the oldest. */
  private static void emitReplies(
      RouterPort port, Port at, int uplink, Layer layer, Reads network, Emission.Sink out) {
    var reply = new NeighbourReply(at.datapath(), at.key(), port.mac(), true);
    port.addresses().ips().stream()
        .distinct()
        .filter((Address ip) -> owns(at, ip, network))
        .forEach((Address ip) -> out.flow(layer, reply.toNetwork(ip, uplink)));
  }

  private static boolean owns(Port at, Address ip, Reads network) {
    var address = new Addressing.SwitchAddress(at.logicalSwitch(), ip);
    return Addressing.owner(network, Addressing.PORTS_WITH_IP, address)
            .filter(first -> first.equals(at) || Addressing.isReserved(first, at, network))
            .isPresent()
        && ProviderAddresses.rival(at, ip, network).isEmpty();
  }
}
